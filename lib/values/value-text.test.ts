import { expect, test } from '@jest/globals';
import { answerKey, exactKey, looseKey, shownText, stateKey } from './value-text.ts';

class Point {
  x = 1;
  norm = () => this.x;
}
class Money {
  cents = 5;
  toJSON() {
    return '0.05';
  }
}
class Bag {
  buckets = 16;
  *[Symbol.iterator]() {
    yield 1;
  }
  toJSON() {
    return [...this];
  }
}

const shared = [1];

// The columns are the texts of exactKey, answerKey, looseKey and shownText.
test.each([
  [{ b: 1, a: undefined }, ['{"a":undefined,"b":1}', '{"b":1}', '{"b":1}', '{"b":1}']],
  [{ b: 1, a: 2 }, ['{"a":2,"b":1}', '{"a":2,"b":1}', '{"a":2,"b":1}', '{"b":1,"a":2}']],
  [[undefined], ['[undefined]', '[null]', '[null]', '[null]']],
  [new Map([[1, undefined]]), ['Map{1:undefined}', 'Map{1:null}', 'Map{1:null}', 'Map{1:null}']],
  [new Set([2, 1]), ['Set{1,2}', 'Set{1,2}', 'Set{1,2}', 'Set{2,1}']],
  [new Point(), ['Point{"x":1}', 'Point{"x":1}', '{"x":1}', 'Point{"x":1}']],
  [new Money(), ['Money("0.05"){"cents":5}', 'Money("0.05"){"cents":5}', '"0.05"', '"0.05"']],
  [new Bag(), ['Bag([1])', 'Bag([1])', '[1]', '[1]']],
])('each use has its own text for %p', (value, texts) => {
  expect([exactKey, answerKey, looseKey, shownText].map((write) => write(value))).toEqual(texts);
});

test.each([
  [new Map([[1, true]]), 'Map{1:true}'],
  [Object.assign(new Set([1]), { limit: 2 }), 'Set{1,"limit":2}'],
  [Buffer.from([7]), '{"type":"Buffer","data":[7]}'],
  [Int16Array.of(-7), 'Int16Array[-7]'],
  [Uint8Array.of(1, 2).buffer, 'ArrayBuffer[1,2]'],
  [new DataView(Uint8Array.of(1, 2, 3).buffer, 1, 1), 'DataView[2]'],
  [[shared, shared], '[[1],[1]]'],
  [{ a: 1, f() {} }, '{"a":1,"f":<a function>}'],
])('a report shows %p as %s', (value, text) => {
  expect(shownText(value)).toBe(text);
});

test('a report says why an object cannot be read', () => {
  const value = {
    get broken() {
      throw new Error('closed');
    },
  };
  expect(shownText(value)).toBe('<an object that throws when it is read (Error: closed)>');
});

test.each([
  ['a function', () => () => 1],
  ['a symbol', () => Symbol('a')],
  ['a method that is a field', () => new Point()],
  ['a list with a named field', () => Object.assign([1], { offset: 1 })],
  ['a record with a hidden field', () => Object.defineProperty({}, 'a', { value: 1 })],
  ['an instance with a hidden field', () => Object.defineProperty(new Money(), 'a', { value: 1 })],
])('in the state of a model, %s equals only itself', (_, make) => {
  const part = make();
  expect(stateKey([part])).toBe(stateKey([part]));
  expect(stateKey([part])).not.toBe(stateKey([make()]));
});

test('the state of a model keeps undefined, and the order of a collection', () => {
  expect(stateKey({ b: new Set([2, 1]), a: [undefined] }, 'fields')).toBe(
    '{"a":[undefined],"b":Set{2,1}}',
  );
});
