/**
 * Programs both read and create the values of released types, so a wider member may break them just as a
 * narrower one does. A new member of a union breaks every exhaustive `switch` over it.
 * released-api-report.txt is the API report of the last release.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { changedMembers } from './members.ts';
import { unionsIn } from './unions.ts';

const report = readFileSync('test/compatibility/api-report.txt', 'utf8');
const releasedReport = readFileSync('test/compatibility/released-api-report.txt', 'utf8');
const released = unionsIn(releasedReport);

/** Each change since the last release, as `changedMembers` lists it, with the reason why no program breaks. */
const HARMLESS = {};

test('no released member has changed without a reason', () => {
  expect(changedMembers(releasedReport, report)).toEqual(Object.keys(HARMLESS));
});

test.each([
  ['ApplyMsg.snapshotValid', 'snapshotValid?: boolean', 'snapshotValid: boolean'],
  ['Shown.leader', 'leader?: PeerId | null | undefined', 'leader?: PeerId | undefined'],
])('a change of %s is noticed in both directions', (path, text, other) => {
  const [declaration] = new RegExp(`^interface ${path.split('.')[0]}(?:_\\d+)? [^]*?^}`, 'm').exec(
    report,
  );
  const [wide, narrow] = [declaration, declaration.replace(text, other)].map(asReport);
  expect(changedMembers(narrow, wide)).toEqual([`${path}: readonly ${text};`]);
  expect(changedMembers(wide, narrow)).toEqual([`${path}: readonly ${other};`]);
});

test.each([
  ['function f(a: 1): 1;', 'function f(a: 1, b: 2): 1;', ['f: function f(a: 1, b: 2): 1;']],
  ['type A = { a: 1 } | { b: 1 };', 'type A = { a: 1 } | { b?: 1 };', ['A[1].b: b?: 1']],
  ['type A = string;', 'type A = string | null;', ['A: type A = string | null;']],
  ['class A { a(): 1; }', 'class A { b(): 1; }', ['A.a: removed']],
  ['interface A {}', 'interface A { a: 1; b?: 1 }', ['A.a: a: 1;']],
  ['type A = 1; type A_2 = 1;', 'type A = 1; type A_2 = 2;', ['A: type A = 1; type A = 2;']],
  ['const a: B;', 'const a: /** Comment. */ B_2; interface C { c: 1 }', []],
])('%s is compared with %s', (before, now, changes) => {
  expect(changedMembers(asReport(before), asReport(now))).toEqual(changes);
});

function asReport(code) {
  return ['```ts', code, '```'].join('\n');
}

function addedIn(text: string): string[] {
  return Object.entries(unionsIn(text)).flatMap(([name, members]) =>
    members
      .filter((each) => released[name]?.includes(each) === false)
      .map((each) => `${name}: ${each}`),
  );
}

test('no released union has a new member', () => {
  expect(addedIn(report)).toEqual([]);
});

test('a new object, list item or literal is noticed', () => {
  const edited = report
    .replace(/^type Effect<.*=/m, "$& { readonly type: 'a' } |")
    .replace('const TIMER_MEANINGS: readonly [', "$&'b', ")
    .replace('type CallOutcome =', "$& 'c' |");
  expect(addedIn(edited)).toEqual(
    expect.arrayContaining(['Effect: a', 'TimerMeaning: b', 'CallOutcome: c']),
  );
});
