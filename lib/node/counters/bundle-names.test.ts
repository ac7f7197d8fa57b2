import { expect, jest, test } from '@jest/globals';
import { withoutNeedlessNaming } from './bundle-names.ts';

const NAMED = 'var f = /* @__PURE__ */ __name(((n) => 2 * n), "f");';

test('a needless call becomes spaces, and its parentheses stay', () => {
  expect(withoutNeedlessNaming(NAMED)).toBe('var f = /* @__PURE__ */       (((n) => 2 * n)     );');
});

test('a script that cannot be rewritten stays as it is, with a warning', () => {
  const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  const script = `${NAMED} @future`;
  const result = withoutNeedlessNaming(script);
  const { calls } = warn.mock;
  warn.mockRestore();
  expect(result).toBe(script);
  expect(calls).toMatchObject([[expect.any(String), { code: 'RAFT_SIM_NOT_OPTIMISED' }]]);
});

const named = (closure: string, name = 'f'): string =>
  `/* @__PURE__ */ __name(${closure}, "${name}")`;
const ARROW = named('() => 1');

test.each([
  [`f = ${ARROW};`, 'f=(()=>1);'],
  [`var { f = ${ARROW} } = a;`, 'var{f=(()=>1)}=a;'],
  [`a = { f: ${ARROW} };`, 'a={f:(()=>1)};'],
  [`class A { f = ${ARROW}; }`, 'classA{f=(()=>1);}'],
  [`f = ${named(`() => g = ${named('() => 1', 'g')}`)};`, 'f=(()=>g=(()=>1));'],
  [' function f() {} __name(f, "f"); f();', 'functionf(){}f();'],
  // The language would give these closures another name, or none.
  [`var f2 = ${ARROW};`, 'varf2=({f:()=>1}.f);'],
  [`a.f = ${ARROW};`, 'a.f=({f:()=>1}.f);'],
  [`a = { [f]: ${ARROW} };`, 'a={[f]:({f:()=>1}.f)};'],
  [`use(${ARROW});`, 'use(({f:()=>1}.f));'],
  [`a = ${named('function() {}', '$on_2')};`, 'a=({$on_2:function(){}}.$on_2);'],
  [
    `a = ${named('() => 1', 'exactlyTwentyLetters')};`,
    'a=({exactlyTwentyLetters:()=>1}.exactlyTwentyLetters);',
  ],
])('%s keeps its names and its length without the helper', (script, expected) => {
  const result = withoutNeedlessNaming(script);
  expect(result.replaceAll(/\/\*.*?\*\/| /g, '')).toBe(expected);
  expect(result).toHaveLength(script.length);
});

test.each([
  `f = ${named('function g() {}')};`,
  `f = ${named('class {}')};`,
  ...['__proto__', 'a b', '1a', 'moreThanTwentyLetters'].map(
    (name) => `a = ${named('() => 1', name)};`,
  ),
  'a = __name(() => 1, "f");',
  'f = __name(() => 1, name);',
  'f = __name(() => 1);',
  'f = other(() => 1, "f");',
  'function f2() {} __name(f2, "f");',
  'function f() {} __name(g, "f");',
  'function f() {} other(f, "f");',
  'function f() {} var g;',
  '{ __name(f, "f"); }',
  'class A {} __name(A, "A");',
])('%s stays, while the rest of the script is rewritten', (script) => {
  expect(withoutNeedlessNaming(NAMED + script)).toBe(withoutNeedlessNaming(NAMED) + script);
});

test('an ES module is rewritten too', () => {
  expect(withoutNeedlessNaming(`export ${NAMED}`, true)).toBe(
    `export ${withoutNeedlessNaming(NAMED)}`,
  );
});

test('a call stays if a counter is to enclose it, which would cost the closure its name', () => {
  const script = `f ??= ${ARROW};`;
  expect(withoutNeedlessNaming(script, true, new Set([script.indexOf('__name')]))).toBe(script);
});
