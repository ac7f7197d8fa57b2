/** Public functions check their arguments, because most test runners do not check types. */
import { describe, expect, test } from '@jest/globals';
import * as regression from '../api/regression.ts';
import * as conformance from '../api/conformance/index.ts';
import * as debug from '../debugger/index.ts';
import * as explorer from '../explorer/index.ts';
import * as host from '../host/index.ts';
import * as root from '../index.ts';
import * as lab from '../lab/index.ts';
import * as linearizability from '../linearizability/index.ts';
import * as property from '../api/property/index.ts';
import * as messages from '../raft/messages/messages.ts';
import { CALM_CONFIG } from '../sim/schedule/config.ts';
import * as testing from '../api/cluster/index.ts';

const { drawSwarm, EVERYTHING, raft, runSchedule } = root;
const SHORT = { ...CALM_CONFIG, peers: 3, durationUs: 400_000 };
const short = (seed) => ({ scenario: 'x', seed, config: SHORT, faults: [] });

describe('seeds', () => {
  const USES = {
    runSchedule: (seed) => runSchedule(raft, short(seed)).hash,
    simulate: (seed) => property.simulate(raft, short(seed)).schedule,
    Recording: (seed) => new debug.Recording(raft, short(seed)).schedule,
    drawSwarm: (seed) => drawSwarm(seed, 3, EVERYTHING),
    drawWorld: (seed) => root.drawWorld(seed, 3),
    'a scenario': (seed) => root.scenarioNamed('modern')!.draw(seed, 3),
    runLab: async (seed) => (await lab.runLab(lab.LAB_TESTS[0]!, { peer: raft, seed })).hash,
  };

  test.each(Object.entries(USES))(
    '%s accepts every valid form, and nothing else',
    async (_, use) => {
      const four = await use({ high: 0, low: 4 });
      for (const seed of [4, 4n, '4']) expect(await use(seed)).toEqual(four);
      expect(await use(0)).not.toEqual(four);
      for (const seed of [
        undefined,
        null,
        -1,
        1.5,
        NaN,
        2 ** 53,
        1n << 64n,
        '',
        'x',
        {},
        { low: 4 },
      ]) {
        await expect(async () => use(seed)).rejects.toMatchObject({
          code: 'E_USAGE',
          path: 'seed',
        });
      }
    },
  );

  test('may have 64 bits', () => {
    expect([2 ** 32 + 1, (1n << 64n) - 1n].map((seed) => USES.simulate(seed).seed)).toMatchObject([
      { high: 1, low: 1 },
      { high: -1, low: -1 },
    ]);
  });
});

test.each([
  ['config.durationUs', { durationUs: undefined }],
  ['config.peers', { peers: '3' }],
  ['config.raft.heartbeatUs', { raft: { ...SHORT.raft, heartbeatUs: NaN } }],
  ['config.without', { without: 'Vote Once' }],
])('a run with a wrong %s is rejected', (path, change) => {
  expect(() => runSchedule(raft, { ...short(1), config: { ...SHORT, ...change } })).toThrow(
    `at ${path}:`,
  );
});

test('an invariant whose only hook is misspelt is rejected', () => {
  const given = {
    name: 'X',
    kind: 'local',
    statement: '',
    source: '',
    breaches: {},
    onElect: () => null,
  };
  expect(() => root.invariant(given as never)).toThrow(/at onElect: .* onElected/);
});

const UNCHECKED = new Set([
  // They run in every step or event.
  ...Object.keys(messages),
  ...'committedIndex majorityOf voteResult RaftLog RunEvent RunMessage'.split(' '),
  // It takes any values.
  'diff',
  // It throws its own TypeError.
  'expectSafe',
]);

const ENTRY_POINTS = [
  root,
  debug,
  explorer,
  lab,
  regression,
  testing,
  conformance,
  linearizability,
  host,
  property,
];

test('every other public function rejects wrong arguments with a RaftSimError', async () => {
  const accepted: string[] = [];
  for (const [name, value] of ENTRY_POINTS.flatMap((exports) => Object.entries(exports))) {
    if (typeof value !== 'function' || UNCHECKED.has(name) || value.prototype instanceof Error)
      continue;
    const wrong = [true, true, true, true];
    const call = async () =>
      /^[A-Z]/.test(name) ? Reflect.construct(value, wrong) : value(...wrong);
    const outcome = await call().then(
      () => 'nothing',
      (error) => error.name,
    );
    if (outcome !== 'RaftSimError') accepted.push(`${name}: ${outcome}`);
  }
  expect(accepted).toEqual([]);
});
