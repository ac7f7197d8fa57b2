/** Classes on typed storage: correct ones pass, and each usual mistake meets its own check. */
import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { Session } from '../../debugger/session.ts';
import { buildCounterexample } from '../../record/counterexample/counterexample.ts';
import { resolveSubject } from '../../scenarios/resolve-subject.ts';
import { runSchedule, type RunResult } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { leading, sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { Cluster } from '../../api/cluster/index.ts';
import { hostRaft } from '../host-raft.ts';
import { ASYNC_CLASS, hostEdited, hostScript, SYNC_CLASS, type Edit } from './testing.ts';
import { checksLostTo } from '../../sim/check/invariants/index.ts';

const SEEDS = sized(4, 15);
const folder = temporaryFolder();

function drawn(given: Peer, low: number): { readonly peer: Peer; readonly schedule: Schedule } {
  const subject = resolveSubject({ source: 'test', peer: given });
  const seed = { high: 0, low };
  const schedule = { scenario: 'test', seed, ...subject.draw(seed, [3, 5, 1, 3, 2][low % 5]!) };
  return { peer: subject.peer, schedule };
}

function run(given: Peer, low: number): RunResult {
  const { peer, schedule } = drawn(given, low);
  return runSchedule(peer, schedule);
}

function runs(peer: Peer, count = SEEDS): RunResult[] {
  return Array.from({ length: count }, (_, i) => run(peer, i + 1));
}

const OPERATED = ['test/guests/operated-adapter.ts', ...SYNC_CLASS];
const SLOW: Edit = ['TIMEOUT_MS = 150', 'TIMEOUT_MS = 5000'];
const ALL_VOTE: Edit = ['bootstrap.voters.map', 'runtime.peers.map'];

describe('a correct class passes', () => {
  const CORRECT: readonly (readonly [string, readonly string[], readonly Edit[]])[] = [
    ['with calls, snapshots and reads', ASYNC_CLASS, [['EVERY = 20', 'EVERY = 3']]],
    ['with blocking writes', SYNC_CLASS, []],
    ['that changes its members, and has no learners', OPERATED, []],
    ['that changes its members, and ignores `bootstrap`', OPERATED, [ALL_VOTE]],
    [
      'that bootstraps its term and its log',
      SYNC_CLASS,
      [
        [
          '  const votedFor = disk',
          '  if (disk.term === 0) disk.saveAll(1, null, [{ term: 1, data: null }]);\n  const votedFor = disk',
        ],
      ],
    ],
    [
      'that leads and appends as it starts, if it is alone',
      SYNC_CLASS,
      [
        [
          '    this.readMembers();\n    this.resetElectionTimer();',
          '    this.readMembers();\n    this.resetElectionTimer();\n    if (this.voters.length === 1) this.startElection();',
        ],
      ],
    ],
    ['with timeouts of seconds', SYNC_CLASS, [SLOW]],
    ['that names no index', SYNC_CLASS, [['execute: apply', 'execute: (_, c) => apply(null, c)']]],
    ['that stores commands as text', SYNC_CLASS, [['submit(command)', 'submit(String(command))']]],
    [
      'that starts slowly',
      ASYNC_CLASS,
      [
        [
          'await raft.start',
          'await new Promise((done) => setTimeout(done, 30));\nawait raft.start',
        ],
      ],
    ],
  ];

  ciTest.each(leading(CORRECT, 2, 3))('%s', async (_, files, edits) => {
    const results = runs(await hostEdited(folder, files, edits));
    expect(results.flatMap(({ violation }) => violation?.message ?? [])).toEqual([]);
    expect(results.reduce((sum, each) => sum + each.committed, 0)).toBeGreaterThan(SEEDS);
  });
});

const MISTAKES: readonly (readonly [string, string, readonly string[], Edit])[] = [
  [
    'a missing await',
    'Effect Ordering',
    ASYNC_CLASS,
    [
      'await this.options.storage.saveVote(this.term, from)',
      'this.options.storage.saveVote(this.term, from)',
    ],
  ],
  [
    'a vote that is not stored',
    'Effect Ordering',
    SYNC_CLASS,
    ['this.votedFor = from;\n      this.persist();', 'this.votedFor = from;'],
  ],
  [
    'truncation on a stale append',
    'Acknowledged Kept|Committed Never Truncated',
    SYNC_CLASS,
    ['if (entries.some(', 'if (true || entries.some('],
  ],
  [
    'a snapshot that is not restored',
    'Apply Order|Peer Contract',
    ASYNC_CLASS,
    ['this.options.machine.restore(snapshot.data);', ''],
  ],
  [
    'a change of several members at once',
    'One Change at a Time',
    OPERATED,
    ['changed.length !== 1', 'changed.length === 0'],
  ],
  [
    'a stale read',
    'Read Quorum|Fresh Reads|Linearizability',
    ASYNC_CLASS,
    ['read: () => raft.read()', 'read() {}'],
  ],
];

ciTest.each(leading(MISTAKES, 2))('%s violates %s', async (_, checks, files, edit) => {
  const peer = await hostEdited(folder, files, [edit]);
  let found: string | undefined;
  for (let low = 1; low <= 200 && found === undefined; low++) {
    found = run(peer, low).violation?.property;
  }
  expect(found).toMatch(new RegExp(checks));
});

test('a scripted cluster elects, changes the members and transfers leadership', async () => {
  const cluster = new Cluster(await hostRaft({ entry: 'test/guests/operated-adapter.ts' }));
  cluster.elect(1);
  cluster.propose(1, 'a');
  expect(cluster.propose(1, 'b')).toMatchObject({ index: 3 });
  expect(cluster.propose(2, 'c')).toMatchObject({ index: 0 });
  cluster.settle();
  const change = { type: 'reconfigure', id: 'x', voters: [1, 2], learners: [] } as const;
  expect(cluster.ask(1, change)).toMatchObject({ index: 4 });
  cluster.ask(1, { type: 'transfer', to: 2 });
  cluster.settle();
  expect(cluster.isLeader(2)).toBe(true);
  expect(cluster.view(2).log.entryAt(4)).toMatchObject({ configuration: { voters: [1, 2] } });
  expect(cluster.appliedIndex(2)).toBe(5);
});

ciTest('a leader may reset the match index of a server that joins again', async () => {
  const cluster = new Cluster(await hostRaft({ entry: OPERATED[0]! }));
  cluster.elect(1);
  for (const voters of [
    [1, 2],
    [1, 2, 3],
  ]) {
    cluster.settle();
    cluster.ask(1, { type: 'reconfigure', id: voters.join(), voters, learners: [] });
  }
  expect(cluster.view(1).progress?.[3]).toMatchObject({ matchIndex: 0 });
});

ciTest('a class can be rewound and branched', async () => {
  const { peer, schedule } = drawn(await hostEdited(folder, ASYNC_CLASS), 1);
  const session = new Session(peer, schedule);
  session.seek(100);
  session.seek(40);
  expect(session.inject({ kind: 'crash', node: 1 }).recording.length).toBeGreaterThan(40);
});

test('a class keeps its vote while it writes a term that it has not entered', async () => {
  const code = `term = 1;
  io.storage.saveState(1, io.id).then(() => io.storage.saveState(2, io.id));`;
  const cluster = new Cluster(await hostScript(folder, code));
  cluster.settle();
  expect(cluster.view(1)).toMatchObject({ term: 1, votedFor: 1 });
});

ciTest.each([
  ['setInterval(count, 7);', true],
  ['setInterval(count, 7);', false],
  ['io.others.map((to) => io.call(to, {}, 0).catch(() => setTimeout(count, 7)));', true],
])('a counterexample says which line has %s', async (code, isTyped) => {
  const body = `const count = () => { if (++starts === 2) throw new Error('late'); };
  ${code}`;
  const { peer, schedule } = drawn(await hostScript(folder, body, isTyped), 1);
  const { steps } = buildCounterexample(peer, toDecisions(peer, schedule).schedule);
  const fired = steps.filter(({ decision }) => decision.do === 'timeout');
  expect(fired[0]!.what).toContain('fires (set at script.js:5)');
});

describe('calibration', () => {
  const RENAMED: Edit = ['granted', 'sure'];

  test('reports what it cannot read, and disables the checks that need it', async () => {
    const peer = await hostEdited(folder, SYNC_CLASS, [RENAMED]);
    expect(peer.adapterTraits?.notes?.slice(1, 3)).toEqual([
      'not learned: which replies grant a vote (option `claims`)',
      expect.stringMatching(
        /^not checked: Vote Once, Election Restriction, Effect Ordering of votes \(pass `claims`/,
      ),
    ]);
    expect(checksLostTo(peer.adapterTraits.hidden)).toHaveProperty(['Vote Once']);
  });

  ciTest.each<[string | undefined, Edit[]]>([
    ['voters', []],
    ['everyone', [ALL_VOTE]],
    [undefined, [['bootstrap.voters.map', '[...bootstrap.voters, ...bootstrap.learners].map']]],
  ])('restricts the initial members to %s', async (expected, edits) => {
    const peer = await hostEdited(folder, OPERATED, edits);
    expect(peer.adapterTraits?.initialMembers).toBe(expected);
    const starts = Array.from({ length: 60 }, (_, i) => drawn(peer, i).schedule.config.bootstrap);
    expect([starts.some(Boolean), starts.some((each) => each?.learners.length)]).toEqual([
      expected !== 'everyone',
      expected === undefined,
    ]);
  });

  const callingWith = (code: string): Edit[] => [
    ['rpc: call', `rpc: async (to, request) => (${code}, call(to, request))`],
  ];

  ciTest('names a missing global whose error the class catches', async () => {
    const hosting = hostEdited(folder, ASYNC_CLASS, callingWith('new Headers()'));
    await expect(hosting).rejects.toMatchObject({ code: 'E_USAGE', path: 'Headers' });
  });

  ciTest.each(['AbortSignal.timeout(1000)', '(globalThis.fetch ??= () => 0), fetch()'])(
    'finds nothing missing in %s',
    async (code) => {
      const peer = await hostEdited(folder, ASYNC_CLASS, callingWith(code));
      expect(peer.adapterTraits?.notes).toEqual([expect.stringMatching(/^learned/)]);
    },
  );

  ciTest('lets a call wait for one second of a faster clock', async () => {
    const edit: Edit = ['ELECTION_MS = 150', 'ELECTION_MS = 1500'];
    const given: Edit = ['rpc: call', 'rpc: (to, request) => call(to, request, 1000)'];
    const plain = await hostEdited(folder, ASYNC_CLASS, [edit]);
    const explicit = await hostEdited(folder, ASYNC_CLASS, [edit, given]);
    expect(plain.adapterTraits!.notes![0]).toContain('times faster');
    expect(run(plain, 1).hash).toBe(run(explicit, 1).hash);
  });

  ciTest('yields to `claims`', async () => {
    const peer = await hostEdited(folder, SYNC_CLASS, [RENAMED, MISTAKES[1]![3]], {
      claims: ({ term, sure }: { term: number; sure?: boolean }, _from, to) =>
        sure === true ? { term, vote: to } : undefined,
    });
    expect(checksLostTo(peer.adapterTraits.hidden)).not.toHaveProperty(['Vote Once']);
    expect(() => new Cluster(peer).elect(1)).toThrow('Effect Ordering');
  });

  ciTest('does not take the length of the log for a match index', async () => {
    const edit: Edit = ['ok: true, index }', 'ok: true, index: this.log.length }'];
    const peer = await hostEdited(folder, SYNC_CLASS, [edit]);
    expect(checksLostTo(peer.adapterTraits.hidden)).toHaveProperty(['Acknowledged Kept']);
  });
});

test.each(
  leading(
    [
      [
        'io.storage.append([{ term: 1 }], 3)',
        'first entry to store is 3; expected an integer from 1 to 1',
      ],
      ['io.storage.append([{ value: 1 }])', 'the `term` of an entry to store is'],
      ["io.storage.saveState(1, 'alice')", 'the vote to store is "alice"'],
      ['io.storage.saveSnapshot({ index: 1, term: 1, data: {} })', 'must hold a result'],
      ['io.send(9, {})', 'the receiver of a message is 9'],
      ['io.apply(0, 1)', 'the index to apply is 0'],
    ],
    2,
  ),
)('%s fails with its cause', async (code, words) => {
  expect(run(await hostScript(folder, code), 1).violation?.message).toContain(words);
});

describe('an adapter that uses `store`', () => {
  const OPAQUE = ['test/guests/sync-glue.ts', SYNC_CLASS[1]!];

  ciTest('applies nothing before a synchronous write of a sole server is durable', async () => {
    const peer = await hostEdited(folder, OPAQUE);
    const results = [2, 7, 12, 17].map((low) => run(peer, low));
    expect(results.flatMap(({ violation }) => violation?.message ?? [])).toEqual([]);
  });

  ciTest('gets time to recover in proportion to its timeouts', async () => {
    const results = runs(
      await hostEdited(folder, OPAQUE, [['TIMEOUT_MS = 150', 'TIMEOUT_MS = 20000']]),
      6,
    );
    expect(results.flatMap(({ violation }) => violation?.message ?? [])).toEqual([]);
    expect(results.map(({ recovery }) => recovery)).toContain('recovered');
  });
});
