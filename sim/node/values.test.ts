import { expect, test } from '@jest/globals';
import { describeFields } from '../peer/complete-peer.ts';
import { commandOf, describeCommand, describeConfiguration } from './clients.ts';
import { isLog, textOf } from './values.ts';
import { LogImage } from './log-image.ts';

test('client commands are shown by name wherever a peer stores them', () => {
  const command = commandOf(3, 9);
  expect(textOf(command)).toBe('c3.9');
  expect(textOf({ log: [{ term: 2, index: 1, data: command, isFinal: true }] })).toBe(
    '{log: [{term: 2, index: 1, data: c3.9, isFinal: true}]}',
  );
  const entries = [
    { term: 2, command },
    { term: 2, kind: 'noop' },
  ];
  expect(describeFields({ type: 'append', entries } as never)).toBe(
    'append entries [t2 c3.9, t2 no-op]',
  );
});

test('other numbers stay numbers', () => {
  for (const number of [0, -1, 0.5, 16_777_216, 20_000_000, 1_700_000_000_000, commandOf(1, 5_000)])
    expect(textOf(number)).toBe(String(number));
});

test('a value is read only as far as it is shown', () => {
  let reads = 0;
  const items = Array.from({ length: 1_000 }, () => ({
    get field() {
      reads++;
      return 'x'.repeat(50);
    },
  }));
  expect(textOf(items)).toHaveLength(203);
  expect(reads).toBeLessThan(10);
  const knot: Record<string, unknown> = {};
  for (let i = 0; i < 30; i++) knot[`again${i}`] = knot;
  expect(textOf(knot).length).toBeLessThan(210);
});

test('an instance with hidden content is shown as its JSON', () => {
  expect(textOf({ at: new Date(0) })).toBe('{at: "1970-01-01T00:00:00.000Z"}');
});

test('a command is described even if it is missing', () => {
  const scripted = { scriptedCall: commandOf(1, 2), operation: 'get' };
  expect([undefined, null, scripted].map(describeCommand)).toEqual([
    'undefined',
    'null',
    'c1.2 "get"',
  ]);
});

test('only a configuration with outgoing voters is shown as joint', () => {
  const texts = [[], [3]].map((outgoing) =>
    describeConfiguration({ voters: [1, 2], outgoing, learners: [] }),
  );
  expect(texts).toEqual(['n1 n2', 'n3 -> n1 n2 (joint)']);
});

test('a number beyond the commands of the last client stays a number', () => {
  expect(textOf(commandOf(500, 1))).toBe(String(commandOf(500, 1)));
});

test('a log is recognised by its bounds and `entryAt`', () => {
  expect([new LogImage(), { lastIndex: 0, snapshotIndex: 0 }, null].map(isLog)).toEqual([
    true,
    false,
    false,
  ]);
});
