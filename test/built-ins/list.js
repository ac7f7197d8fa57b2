/** Lists the built-ins, as paths such as `Array.prototype.at`, that can be reached from `global`. */
export function listBuiltIns(global) {
  const owners = new Map([
    [global, ''],
    [Object.getPrototypeOf(global.Int8Array), 'TypedArray.'],
    [global.eval('(function* () {}).__proto__.prototype'), 'Generator.prototype.'],
    [global.eval('(async function* () {}).__proto__.prototype'), 'AsyncGenerator.prototype.'],
    [
      global.eval('(async function* () {}).__proto__.prototype.__proto__'),
      'AsyncIterator.prototype.',
    ],
  ]);
  const paths = [];
  for (const [owner, prefix] of owners) {
    for (const key of Reflect.ownKeys(owner)) {
      const { value, get } = Reflect.getOwnPropertyDescriptor(owner, key);
      const isObject = Object(value) === value;
      if (key === 'constructor' || (!isObject && get === undefined)) continue;
      const path = prefix + (key.description?.replace('Symbol.', '@@') ?? key);
      if (key !== 'prototype') paths.push(path);
      if (isObject && !owners.has(value)) owners.set(value, `${path}.`);
    }
  }
  return paths;
}
