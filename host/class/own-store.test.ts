/** A class that runs its own store, through `execute`. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Cluster } from '../../api/cluster/index.ts';
import { conformanceCases } from '../../api/conformance/cases.ts';
import { expectSafe, schedules, simulate } from '../../api/property/index.ts';
import { check, readHistory, register } from '../../linearizability/index.ts';
import { printHistory } from '../../record/exports/history.ts';
import { Recording } from '../../record/recording.ts';
import { errorOf } from '../../test/error-of.ts';
import { foundRun } from '../../test/found-seed.ts';
import { replaySaved } from '../../test/guests/saved-runs.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { leading, sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { mayHoldWrite, ownStore } from './own-store.ts';
import {
  BY_INDEX,
  drawSeed,
  EARLY,
  evaluationsOf,
  hostEdited,
  outcomeOf,
  runSeeds,
  STORE_CLASS,
  type Edit,
} from './testing.ts';

const ACKNOWLEDGED = 'Acknowledged Means Committed';
const SEEDS = sized(3, 12);
const folder = temporaryFolder();

const SESSION_STORE = ['test/guests/session-adapter.ts', 'examples/class/raft.ts'];
const SESSIONS = { service: ownStore({ writes: ['write', 'append', 'cas'], sessions: true }) };
/** The copy of the adapter imports the copy of the class. */
const BESIDE: Edit = ['../../examples/class/', './'];
const SNAPSHOTS: Edit = ['EVERY = 20', 'EVERY = 3'];
const UNREPORTED: Edit = ['store.onApplied = applied;', ''];
const LOCAL_READ: Edit = ['!(await this.raft.read())', "this.raft.role !== 'leader'"];
const NOT_RESTORED: Edit = ['(this.values = new Map(data as [string, string][]))', 'data'];
const ENCODED: readonly Edit[] = [
  ['propose({ key, value })', 'propose({ key, value: btoa(value) })'],
  ['values.set(key, value)', 'values.set(key, atob(value))'],
];

describe('a correct store passes', () => {
  ciTest('with its answers, acknowledgements, states and log checked', async () => {
    const results = runSeeds(await hostEdited(folder, STORE_CLASS, [SNAPSHOTS]), 1, SEEDS);
    expect(outcomeOf(results)).toBeNull();
    const checks = [
      'Linearizability',
      ACKNOWLEDGED,
      'Replica Agreement',
      'Apply Order',
      'Log Matching',
    ];
    expect(checks.filter((name) => evaluationsOf(results, name) === 0)).toEqual([]);
  });

  ciTest('with sessions, whose last answer is all that it remembers', async () => {
    const peer = await hostEdited(folder, SESSION_STORE, [BESIDE, SNAPSHOTS], {
      ...SESSIONS,
      acknowledges: 'committed',
    });
    expect(outcomeOf(runSeeds(peer, 1, SEEDS))).toBeNull();
  });

  ciTest('if it encodes its values, and is told which check it loses', async () => {
    const peer = await hostEdited(folder, STORE_CLASS, ENCODED);
    expect(outcomeOf(runSeeds(peer, 1, SEEDS))).toBeNull();
    expect(peer.adapterTraits?.notes).toContainEqual(
      expect.stringContaining(`not checked: ${ACKNOWLEDGED} (pass \`content\``),
    );
  });

  ciTest('if it encodes only some of its values', async () => {
    const edits: Edit[] = [
      [
        'propose({ key, value })',
        'propose({ key, value: this.raft.term > 1 ? `#${btoa(value)}` : value })',
      ],
      [
        'values.set(key, value)',
        "values.set(key, value[0] === '#' ? atob(value.slice(1)) : value)",
      ],
    ];
    const results = runSeeds(await hostEdited(folder, STORE_CLASS, edits), 1, SEEDS);
    expect(outcomeOf(results)).toBeNull();
    expect(evaluationsOf(results, ACKNOWLEDGED)).toBeGreaterThan(0);
  });

  ciTest('if it hides its state, and is read again after a restart of its leader', async () => {
    const peer = await hostEdited(folder, STORE_CLASS, [SNAPSHOTS, UNREPORTED], {
      acknowledges: 'committed',
    });
    expect(outcomeOf(runSeeds(peer, 1, SEEDS))).toBeNull();
  });

  ciTest('conformance omits the cases that need a scripted command', async () => {
    const cases = conformanceCases(await hostEdited(folder, STORE_CLASS));
    const facts = cases.filter(({ tier }) => tier === 'facts');
    expect(new Set(facts.map(({ expected }) => expected))).toEqual(new Set(['missing']));
    const others = cases.filter(({ expected }) => expected === 'passes');
    expect(others.length).toBeGreaterThan(10);
  });

  ciTest('the other conformance cases', async () => {
    const cases = conformanceCases(await hostEdited(folder, STORE_CLASS));
    const others = cases.filter(({ expected }) => expected === 'passes');
    expect(others.length).toBeGreaterThan(10);
    for (const each of leading(others, 0, 4)) expect(() => each.check()).not.toThrow();
  });
});

describe('a faulty store fails', () => {
  const FAULTS: readonly (readonly [string, readonly Edit[], string])[] = [
    ['reads locally', [LOCAL_READ], 'Read Quorum: unconfirmed'],
    ['acknowledges by index alone', [BY_INDEX], `${ACKNOWLEDGED}: replaced`],
    ['acknowledges before the commit', [EARLY], `${ACKNOWLEDGED}: early`],
    ['ignores a snapshot', [SNAPSHOTS, NOT_RESTORED], 'Replica Agreement: other-state'],
    [
      'ignores a snapshot and reports no state',
      [SNAPSHOTS, NOT_RESTORED, UNREPORTED],
      'Linearizability: no-order',
    ],
  ];

  test.each(leading(FAULTS, 1))('if it %s', async (_, edits, outcome) => {
    expect(outcomeOf(runSeeds(await hostEdited(folder, STORE_CLASS, edits), 1, 10))).toBe(outcome);
  });

  ciTest('if it takes every error for a refusal', async () => {
    const peer = await hostEdited(folder, STORE_CLASS, [['error instanceof NotLeader', 'error']]);
    expect(outcomeOf([replaySaved(peer, 'error-taken-for-refusal')])).toBe(
      'Linearizability: refused-took-effect',
    );
  });

  ciTest('if its writes are committed and then fail, with their error', async () => {
    const peer = await hostEdited(folder, STORE_CLASS, [
      [
        'await store.set(operation.key, operation.value)',
        "await store.set(operation.key, operation.value).then(() => { if (store.raft.term > 1) throw new Error('oops'); })",
      ],
    ]);
    const { violation } = runSeeds(peer, 1, 3).at(-1)!;
    expect(violation?.message).toMatch(/^no write succeeded .* failed with "oops"/);
  });

  ciTest('if it applies a retry twice', async () => {
    const peer = await hostEdited(
      folder,
      SESSION_STORE,
      [BESIDE, ['if (sequence <=', 'if (sequence <']],
      SESSIONS,
    );
    expect(outcomeOf([replaySaved(peer, 'retry-applied-twice')])).toBe('Linearizability: no-order');
  });

  ciTest('if its snapshots lack the sessions', async () => {
    const forgets: Edit = ['structuredClone(state)', 'structuredClone({ ...state, sessions: {} })'];
    const peer = await hostEdited(folder, SESSION_STORE, [BESIDE, SNAPSHOTS, forgets], SESSIONS);
    expect(outcomeOf([replaySaved(peer, 'sessions-not-in-snapshot')])).toBe(
      'Linearizability: no-order',
    );
  });

  ciTest('if it acknowledges early and `content` decodes its values', async () => {
    const content = ({ command }) => command && { command: atob(command.value) };
    const peer = await hostEdited(folder, STORE_CLASS, [...ENCODED, EARLY], { content });
    expect(outcomeOf(runSeeds(peer, 1, 10))).toBe(`${ACKNOWLEDGED}: early`);
  });
});

describe('a mistake in using `execute` has a clear error', () => {
  ciTest('an answer in an envelope', async () => {
    const wrapped: Edit = [
      'await store.get(operation.key)',
      '{ value: await store.get(operation.key) }',
    ];
    const results = runSeeds(await hostEdited(folder, STORE_CLASS, [wrapped]), 1, 3);
    expect(results.at(-1)!.violation?.message).toContain('expected a string or nothing');
  });

  ciTest('no commit index', async () => {
    const hosting = hostEdited(folder, STORE_CLASS, [
      UNREPORTED,
      ['leader, commitIndex,', 'leader,'],
    ]);
    await expect(hosting).rejects.toThrow('no `commitIndex`');
  });

  ciTest('a scripted command', async () => {
    const cluster = new Cluster(await hostEdited(folder, STORE_CLASS));
    expect(errorOf(() => cluster.propose(1, 'x')).code).toBe('E_USAGE');
  });

  test.each([{ writes: [] }, { writes: ['increment'] }, { sessions: 1 }, { session: true }])(
    'the options %j',
    (options) => expect(errorOf(() => ownStore(options)).code).toBe('E_USAGE'),
  );
});

ciTest.each([
  ['linearizable', []],
  ['not-linearizable', [LOCAL_READ]],
] as const)(
  'the exported history has the answers of the store, and is %s',
  async (verdict, edits) => {
    const given = await hostEdited(folder, STORE_CLASS, edits);
    const recordingOf = (seed) => {
      const { peer, schedule } = drawSeed(given, seed);
      const config = { ...schedule.config, without: ['Read Quorum'] };
      return new Recording(peer, { ...schedule, config });
    };
    const shows = (recording) =>
      recording.violation?.property === (edits.length > 0 ? 'Linearizability' : undefined) &&
      ['ok', 'fail'].every((type) => printHistory(recording).includes(`"type":"${type}"`));
    const text = printHistory(foundRun(`answers that are ${verdict}`, 300, recordingOf, shows));
    expect(check(register, readHistory(text, 'history')).verdict).toBe(verdict);
  },
);

ciTest('a property passes options to the adapter, and sees the outcome', async () => {
  const edit: Edit = [
    'await store.set(operation.key, operation.value)',
    'await store.set(operation.key, operation.value + runtime.options.suffix)',
  ];
  const peer = await hostEdited(folder, STORE_CLASS, [edit], {
    options: { suffix: { default: '', tries: [''] } },
  });
  const calm = schedules({
    peers: { min: 3, max: 3 },
    clients: { min: 3, max: 3 },
    maxFaults: 0,
    durationUs: { min: 1e6, max: 1e6 },
  });
  const [schedule] = await fc.sample(calm, { numRuns: 1, seed: 1 });
  const run = simulate(peer, schedule!);
  expectSafe(run);
  const writes = run.history.filter(({ input, output }) => input.f === 'write' && output === null);
  expect(writes.length).toBeGreaterThan(0);
  expect(run.views.find(({ role }) => role === 'leader')!.commitIndex).toBeGreaterThan(
    writes.length,
  );
  const changed = simulate(peer, schedule!, { options: { suffix: '!' } });
  expect(changed.violation?.property).toBe('Linearizability');
  expect(changed.schedule.config.options).toEqual({ suffix: '!' });
});

describe('with deletions', () => {
  const service = ownStore({ writes: ['write', 'delete'] });
  const DELETES: readonly Edit[] = [
    ["operation.f === 'write'", "operation.f !== 'read'"],
    [
      'this.values.set(key, value)',
      'value ? this.values.set(key, value) : this.values.delete(key)',
    ],
    SNAPSHOTS,
  ];

  test.each([
    [null, 'linearizable'],
    ['v', 'not-linearizable'],
  ])('a read that answers %p after a deletion is %s', (output, verdict) => {
    const inputs = [{ f: 'write', value: 'v' }, { f: 'delete' }, { f: 'read' }];
    const operations = inputs.map((input, at) => ({
      process: 'c',
      input: { ...input, key: 'x' },
      output: input.f === 'read' ? output : null,
      began: 2 * at,
      ended: 2 * at + 1,
    }));
    expect(check(service, operations).verdict).toBe(verdict);
  });

  ciTest('a correct store passes, and its writes are still found in the log', async () => {
    const results = runSeeds(await hostEdited(folder, STORE_CLASS, DELETES, { service }), 1, 4);
    expect(outcomeOf(results)).toBeNull();
    expect(evaluationsOf(results, ACKNOWLEDGED)).toBeGreaterThan(0);
  });

  ciTest('a restore that keeps old keys is found', async () => {
    const merges: Edit = [
      'new Map(data as [string, string][])',
      'new Map([...this.values, ...data])',
    ];
    const peer = await hostEdited(folder, STORE_CLASS, [...DELETES, merges], { service });
    expect(outcomeOf(runSeeds(peer, 1, 300))).toBe('Replica Agreement: other-state');
  });
});

test.each([
  ['{"Value":"c1.7_"}', true],
  ['{"Value":"c1.70_"}', false],
  ['{"Value":"YzEuN18="}', true],
])('the command %s may be the write of c1.7_: %p', (command, expected) => {
  expect(mayHoldWrite({ operation: { f: 'write', value: 'c1.7_' } }, command)).toBe(expected);
});
