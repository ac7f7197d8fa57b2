import { expect, test } from '@jest/globals';
import { Callers } from './callers.ts';
import { commandOf } from './clients.ts';

const service = {
  remember: (memory = [], _input, output) => [...memory, output],
  nextStates: () => [],
};
const [first, second, foreign] = [commandOf(1, 1), commandOf(1, 2), commandOf(2, 1)];

/** Each operation of these clients is what the client knew when it chose it. */
function callersWith(clock = {}) {
  return new Callers(service, (_asked, _retries, knowledge) => knowledge, {
    nowMs: () => 100,
    isTrusted: true,
    isReadByServers: false,
    ...clock,
  });
}

test('a client chooses each operation once, from its own memory', () => {
  const callers = callersWith();
  callers.remember(first, callers.inputOf(first), 'token');
  const copy = callers.clone();
  callers.remember(first, null, 'after the clone');
  expect([first, second, foreign].map((asked) => copy.inputOf(asked))).toEqual([
    { nowMs: 100 },
    { nowMs: 100, memory: ['token'] },
    { nowMs: 100 },
  ]);
});

test('a log holds a scripted operation only if that identifies its call', () => {
  const callers = callersWith();
  expect(callers.script({ scriptedCall: first, operation: { put: 1 } })).toEqual({ put: 1 });
  expect(callers.script({ scriptedCall: second, operation: { put: 1 } })).toBe(second);
  expect(callers.script({ scriptedCall: foreign, operation: 5 })).toBe(foreign);
  const copy = callers.clone();
  expect([copy.nameOf({ put: 1 }), copy.nameOf({ put: 2 })]).toEqual([first, { put: 2 }]);
  expect(copy.inputOf(foreign)).toBe(5);
});

test.each([
  ['a generated call', {}, second, true],
  ['a call under skewed clocks', { isTrusted: false }, second, false],
  ['a scripted call', {}, first, false],
  ['a scripted call to servers that read the clock', { isReadByServers: true }, first, true],
])('the times of %s', (_, clock, asked, areKnown) => {
  const callers = callersWith(clock);
  callers.script({ scriptedCall: first, operation: {} });
  expect(callers.called(asked)).toEqual(
    areKnown ? { calledMs: 100, answeredMs: Infinity } : undefined,
  );
  expect(callers.clone().lacksTimes).toBe(!areKnown);
});

test('the clock jumps ahead before some operations, and answers see the jumps', () => {
  const callers = callersWith({ jumps: { high: 0, low: 1 } });
  const times = Array.from({ length: 100 }, (_, i) => callers.inputOf(commandOf(1, i + 1)).nowMs);
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  expect(new Set(times).size).toBeGreaterThan(10);
  expect(new Set(times).size).toBeLessThan(50);
  expect(callers.clone().answered({ calledMs: 1 })).toEqual({
    calledMs: 1,
    answeredMs: times.at(-1),
  });
});
