/** A class declares its design to `hostRaft`, and the checks of leaders read its messages. */
import { describe, expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { ASYNC_CLASS, evaluationsOf, hostEdited, outcomeOf, runSeeds } from './testing.ts';

const host = (edits, options) => hostEdited(temporaryFolder(), ASYNC_CLASS, edits, options);

/** Adds one change of a single voter, which takes effect when it is applied. */
const APPLIED = [
  ['SNAPSHOT_EVERY = 20', 'SNAPSHOT_EVERY = Infinity'],
  ['  commitIndex = 0;\n', '  commitIndex = 0;\n  members = { voters: [], learners: [] };\n'],
  [
    '  handle(from',
    `  change(voters, learners) {
      return this.locked(async () => {
        const old = this.members.voters;
        const differing = [...voters, ...old].filter((id) => old.includes(id) !== voters.includes(id));
        if (this.role !== 'leader' || differing.length > 1 || voters.length === 0) return false;
        if (this.log.some(({ configuration }) => configuration)) return false;
        const entry = { term: this.term, command: null, configuration: { voters, learners } };
        await this.store([entry], this.lastIndex + 1);
        await this.advanceCommit();
        return true;
      });
    }
    handle(from`,
  ],
  [
    "if (this.role === 'leader') return;",
    "if (this.role === 'leader' || !this.members.voters.includes(this.options.id)) return;",
  ],
  ['let votes = 1;', 'const votes = [id];'],
  ['votes++', 'votes.push(to)'],
  ['holders.length + 1', '[this.options.id, ...holders]'],
  [
    '2 * count > this.options.others.length + 1',
    '2 * this.members.voters.filter((id) => count.includes(id)).length > this.members.voters.length',
  ],
  ['const { command } =', 'const { command, configuration = this.members } ='],
  ['if (command !== null) machine', 'this.members = configuration;\nif (command !== null) machine'],
  ['await raft.start();', 'raft.members = runtime.bootstrap;\nawait raft.start();'],
  ['read: () => raft.read(),', 'reconfigure: (...members) => raft.change(...members),'],
];
const SHOWS = [
  'commitIndex, matchIndex };',
  'commitIndex, matchIndex, configuration: raft.members };',
];
const DECLARED = { design: ['applied-configurations'] };

/** The class refuses a second change, which Liveness After Heal asks for. */
function safetyViolation(peer, seeds) {
  let evaluated = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const results = runSeeds(peer, seed);
    const [{ violation }] = results;
    evaluated += evaluationsOf(results, 'Configuration Truth');
    if (violation !== null && violation.kind !== 'liveness') return { violation, evaluated };
  }
  return { violation: null, evaluated };
}

describe('configurations that take effect when applied', () => {
  ciTest('pass if they are declared, and the report names the declaration if not', async () => {
    const declared = await host([...APPLIED, SHOWS], DECLARED);
    const { violation, evaluated } = safetyViolation(declared, sized(15));
    expect([violation, evaluated > 0]).toEqual([null, true]);
    expect(safetyViolation(await host([...APPLIED, SHOWS]), 15).violation).toMatchObject({
      message: expect.stringContaining("design: ['applied-configurations']"),
    });
  });

  ciTest('must not be used before they are committed', async () => {
    const early = [
      'await this.store([entry]',
      'this.members = entry.configuration;\nawait this.store([entry]',
    ];
    const peer = await host([...APPLIED, SHOWS, early], DECLARED);
    expect(safetyViolation(peer, 15).violation).toMatchObject({ code: 'not-the-applied-one' });
  });

  ciTest('must be shown', async () => {
    await expect(host([], DECLARED)).rejects.toMatchObject({ code: 'E_USAGE', path: 'show' });
  });
});

test('declarations reach the peer, and a misspelt design is an error', async () => {
  const commitQuorum = (voters) => Math.ceil(voters / 2);
  const declarations = { commitQuorum, clockLease: false, rules: ['Commit Progress'] };
  expect(await host([], { ...declarations, design: ['unique-ids'] })).toMatchObject({
    ...declarations,
    design: ['blocking-writes', 'unique-ids'],
  });
  await expect(host([], { design: ['applied'] })).rejects.toMatchObject({ code: 'E_USAGE' });
});

ciTest(
  'a look at the clock exempts a read, unless the class declares that it has no lease',
  async () => {
    const edits = [['let confirmed = 1;', 'this.lastReadAt = Date.now();\nlet confirmed = 9;']];
    const exempt = runSeeds(await host(edits), 1, 4);
    expect(evaluationsOf(exempt, 'Read Quorum')).toBe(0);
    const declared = await host(edits, { clockLease: false });
    expect(outcomeOf(runSeeds(declared, 1, 4))).toBe('Read Quorum: unconfirmed');
  },
);

describe('a deposed leader that sends in the new term', () => {
  const lastWord = (send) => [
    [
      "    this.role = 'follower';\n    this.term = term;",
      "    const led = this.role === 'leader';\n    this.role = 'follower';\n    this.term = term;",
    ],
    [
      'saveVote(term, null);',
      `saveVote(term, null);\nif (led) for (const to of this.options.others) ${send};`,
    ],
  ];
  const rpc = (message) => `this.options.rpc(to, ${message}).catch(() => null)`;

  ciTest.each([
    'void this.replicate(to)',
    rpc("{ type: 'InstallSnapshot', term, snapshot: this.snapshot }"),
    rpc("{ type: 'timeout-now', term }"),
  ])('fails with %s', async (send) => {
    const outcome = outcomeOf(runSeeds(await host(lastWord(send)), 1, 10));
    expect(outcome).toBe('Only Leaders Replicate: sent-without-leading');
  });

  ciTest.each([
    "{ type: 'forward', term, commands: [] }",
    "{ type: 'needSnapshot', term }",
    "{ type: 'timeout-now', term: term - 1 }",
  ])('passes with %s', async (message) => {
    const ignores = [
      'receive: (from, request) =>',
      `receive: (from, request) => /^[a-z]/.test(request.type) ? null :`,
    ];
    const peer = await host([...lastWord(rpc(message)), ignores]);
    expect(outcomeOf(runSeeds(peer, 1, 6))).toBeNull();
  });
});

describe('the configuration that a class shows', () => {
  const STORE = 'await this.options.storage.saveEntries(entries, first);';
  const NEWEST =
    '[...this.log.slice(0, first - 1), ...entries].findLast((it) => it.configuration)?.configuration ?? this.initial';
  /** The class uses the newest configuration in its log, once it has stored that. */
  const logged = (newest = NEWEST) => [
    ...APPLIED,
    SHOWS,
    ['this.members = configuration;\n', ''],
    [STORE, `${STORE}\nthis.members = ${newest};`],
    [
      'raft.members = runtime.bootstrap;',
      'raft.initial = runtime.bootstrap;\nraft.members = runtime.storage.entries().findLast((it) => it.configuration)?.configuration ?? raft.initial;',
    ],
  ];
  const seeds = Array.from({ length: 8 }, (_, at) => at + 1);

  ciTest('may follow the log after an await', async () => {
    const peer = await host(logged());
    const results = seeds.flatMap((seed) => runSeeds(peer, seed));
    expect(results.map(({ violation }) => violation?.property)).not.toContain(
      'Configuration Truth',
    );
    expect(evaluationsOf(results, 'Configuration Truth')).toBeGreaterThan(0);
  });

  ciTest('must not stay behind the log', async () => {
    const peer = await host(logged('this.members'));
    const isFound = (seed) => runSeeds(peer, seed)[0].violation?.property === 'Configuration Truth';
    expect(seeds.some(isFound)).toBe(true);
  });
});
