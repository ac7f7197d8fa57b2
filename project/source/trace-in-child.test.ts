// @isolated: it needs the real tracer.
import childProcess from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize } from 'node:v8';
import { expect, jest, test } from '@jest/globals';
import { decided, timeout } from '../../record/counterexample/testing.ts';
import { TERM } from '../../record/history/keys.ts';
import { Recording } from '../../record/recording.ts';
import { whyUntraced } from '../../record/untraced.ts';
import { editedRaft } from '../../test/reports/peers.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { RepeatedRun } from './repeat-run.ts';

const { traceInChild } = jest.requireActual('./trace-in-child.ts');

/** The child's notes of an event are its number, unless it `fails`. */
function withChild(fails = false) {
  const starts = [];
  jest.spyOn(childProcess, 'spawnSync').mockImplementation((_, words, options) => {
    const request = deserialize(readFileSync(words.at(-2)));
    starts.push({ words, options, request });
    if (!fails)
      writeFileSync(words.at(-1), JSON.stringify(request.events.map(({ number }) => [number])));
    return { status: 0 };
  });
  const recording = { peer: { name: 'mine', options: { batch: { default: 4 } } } };
  const ask = (numbers, more = {}) =>
    traceInChild(recording, {
      events: numbers.map((number) => ({ number })),
      // For an unnamed module, the inspector would list every script of the batch, which takes seconds.
      modules: [{ path: 'peer.ts', isNamed: true }],
      replicaCalls: [],
      ...more,
    });
  return { starts, ask, recording };
}

test('another child starts only for a further event, field or replica', () => {
  const { starts, ask } = withChild();
  expect(ask([1, 2], { fields: ['term', 'role'] })).toEqual([[1], [2]]);
  expect(ask([2], { fields: ['term'] })).toEqual([[2]]);
  expect(starts).toHaveLength(1);
  ask([1], { fields: ['vote'] });
  ask([1], { replicaCalls: [0] });
  expect(starts).toHaveLength(3);
  expect(ask([2, 3])).toEqual([[2], [3]]);
});

test('a child that has failed is not started again', () => {
  const { starts, ask, recording } = withChild(true);
  expect([ask([1], { fields: [] }), ask([2]), starts.length]).toEqual([[], [], 1]);
  expect(whyUntraced(recording)).toContain(
    'the process that repeats the run ended with exit code 0',
  );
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
  expect(ask([2])).toEqual([]);
  env.restore();
});

const TESTS = {
  'a.test.mjs': '',
  'a_spec.mjs': '',
  'runner.mjs': "import 'node:test';",
  'global.mjs': "  test('a');",
  'deno.mjs': 'Deno.test("a");',
  'skipped.mjs': 'describe.skip(`a`);',
  'table.mjs': 'it.each([]);',
};
const OTHERS = {
  'latest.mjs': '',
  'a.test.peer.mjs': '',
  'pattern.mjs': "/a/.test('a');",
  'call.mjs': 'test(1);',
};

ciTest(
  'the child loads no test unless it is named, and stops at the first module with a peer that repeats the run',
  () => {
    const folder = temporaryFolder();
    const loads = join(folder, 'loads.txt');
    const { source, peer } = editedRaft('', '');
    const config = `${source.replace('export default', 'const peer =')}\nexport default { scenarios: [{ peer }] };`;
    const texts = {
      ...TESTS,
      ...OTHERS,
      'named-spec.mjs': "it('a');",
      'config.mjs': config,
      'later.mjs': '',
    };
    const modules = Object.entries(texts).map(([name, text]) => {
      const notice = `appendFileSync(${JSON.stringify(loads)}, '${name} ');`;
      writeFileSync(
        join(folder, name),
        `import { appendFileSync } from 'node:fs';\n${notice}\n${text}`,
      );
      return { path: join(folder, name), isNamed: name === 'named-spec.mjs' };
    });
    const recording = new Recording(peer, decided([timeout(1)]));
    const events = [{ number: 0, node: 1, ticks: 0, hash: recording.events[0].hash }];
    const run = new RepeatedRun(recording.peer, ({ take }) => take(), [TERM]);
    run.notesOf(recording.schedule, events);
    const [notes] = traceInChild(recording, {
      modules,
      events,
      fields: ['term'],
      replicaCalls: [],
      fingerprint: run.fingerprint(),
    });
    expect(readFileSync(loads, 'utf8').trim().split(' ')).toEqual([
      ...Object.keys(OTHERS),
      'named-spec.mjs',
      'config.mjs',
    ]);
    expect(
      notes.map(({ action, key, stack }) => `${key ?? action} in ${stack[0].function}`),
    ).toEqual([
      'input in campaign',
      'term=1 in campaign',
      'setTimer election in setTimer',
      'saveHardState 1 in write',
      'send 2 Vote lastIndex 0, lastTerm 0, term 1 in campaign',
      'send 3 Vote lastIndex 0, lastTerm 0, term 1 in campaign',
      'end in send',
    ]);
  },
);
