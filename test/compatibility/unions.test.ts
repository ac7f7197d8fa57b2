/**
 * A new member of a released union breaks every exhaustive `switch` over it. released-unions.json is
 * what `unionsIn` gave for the API report of the last release; a release may only add whole unions.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { unionsIn, type Unions } from './unions.ts';

const report = readFileSync('test/compatibility/api-report.txt', 'utf8');
const released = JSON.parse(
  readFileSync('test/compatibility/released-unions.json', 'utf8'),
) as Unions;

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
