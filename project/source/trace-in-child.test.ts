/** What the child is asked, and how often. test/source-lines/ starts the real one. */
import childProcess from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { deserialize } from 'node:v8';
import { expect, jest, test } from '@jest/globals';

const { traceInChild } = jest.requireActual('./trace-in-child.ts');

/** The child's notes of an event are its number, unless it `fails`. */
function withChild(fails = false) {
  const starts = [];
  jest.spyOn(childProcess, 'spawnSync').mockImplementation((_, words, options) => {
    const request = deserialize(readFileSync(words.at(-2)));
    starts.push({ words, options, request });
    if (!fails)
      writeFileSync(words.at(-1), JSON.stringify(request.events.map(({ number }) => [number])));
  });
  const recording = { peer: { name: 'mine', options: { batch: { default: 4 } } } };
  const ask = (numbers, more = {}) =>
    traceInChild(recording, {
      events: numbers.map((number) => ({ number })),
      replicaCalls: [],
      ...more,
    });
  return { starts, ask, recording };
}

test('the lines of an event are asked for once, but a history and a replica each time', () => {
  const { starts, ask } = withChild();
  expect(ask([1, 2])).toEqual([[1], [2]]);
  ask([1], { fields: [] });
  ask([1], { replicaCalls: [0] });
  expect(ask([2])).toEqual([[2]]);
  expect(starts).toHaveLength(3);
  expect(ask([2, 3])).toEqual([[2], [3]]);
});

test('a child that has failed is not started again', () => {
  const { starts, ask } = withChild(true);
  expect([ask([1], { fields: [] }), ask([2]), starts.length]).toEqual([null, null, 1]);
});

test("the child gets the peer's options, and leaves no file behind", () => {
  const { starts, ask, recording } = withChild();
  ask([499]);
  recording.peer.service = {};
  ask([1, 500]);
  expect(starts.map(({ request }) => request)).toMatchObject([
    { peerName: 'mine', options: { batch: 4 }, hasService: false },
    { hasService: true },
  ]);
  expect(starts.map(({ words }) => words.includes('--no-opt'))).toEqual([true, false]);
  expect(existsSync(starts[0].words.at(-1))).toBe(false);
});

test("the child has neither the user's debugger nor their coverage tool, and starts no other", () => {
  const { starts, ask } = withChild();
  const tools = {
    NODE_OPTIONS: '--inspect-brk=0 --no-warnings',
    VSCODE_INSPECTOR_OPTIONS: '{}',
    NODE_V8_COVERAGE: 'out',
  };
  const env = jest.replaceProperty(process, 'env', { ...process.env, ...tools });
  ask([1]);
  const { options } = starts[0];
  expect(options).toMatchObject({
    stdio: 'ignore',
    windowsHide: true,
    env: { NODE_OPTIONS: ' --no-warnings', VSCODE_INSPECTOR_OPTIONS: '', NODE_V8_COVERAGE: '' },
  });
  env.replaceValue(options.env);
  expect(ask([2])).toBeNull();
  env.restore();
});
