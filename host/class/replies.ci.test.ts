/** What a class tells its callers: acknowledgements, calls that never return, and errors. */
import { describe, expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { fuzz } from '../../api/fuzz.ts';
import { runSchedule } from '../../sim/run.ts';
import { savedRun } from '../../test/guests/saved-runs.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { leading, sized } from '../../test/tier.ts';
import { violationIn } from '../../test/violation-in.ts';
import {
  ASYNC_CLASS,
  BY_INDEX,
  EARLY,
  evaluationsOf,
  hostEdited,
  STORE_CLASS,
  outcomeOf,
  runSeeds,
  type Edit,
} from './testing.ts';

const ACKNOWLEDGED = 'Acknowledged Means Committed';
const DECLARED = { acknowledges: 'committed' } as const;
const SILENT: Edit = ["caller.reject(new Error('leadership was lost'))", 'void caller'];
const folder = temporaryFolder();

describe('a class that declares `acknowledges`', () => {
  test('passes if it is correct, with both checks evaluated', async () => {
    const peer = await hostEdited(folder, ASYNC_CLASS, [], DECLARED);
    const results = runSeeds(peer, 1, sized(10));
    expect(outcomeOf(results)).toBeNull();
    expect(evaluationsOf(results, ACKNOWLEDGED)).toBeGreaterThan(20);
    const returns = results.map(({ checks }) =>
      checks!.find(({ name }) => name === 'Calls Return'),
    );
    expect(returns.map((each) => each!.status)).toContain('evaluated');
  });

  const FAULTS = [
    ['by index alone', BY_INDEX, `${ACKNOWLEDGED}: replaced`],
    ['before the commit', EARLY, `${ACKNOWLEDGED}: early`],
    ['never, after it has lost the lead', SILENT, 'Calls Return: call-hangs'],
  ] as const;

  test.each(leading(FAULTS, 1))('fails if it answers %s', async (_, edit, outcome) => {
    const peer = await hostEdited(folder, ASYNC_CLASS, [edit], DECLARED);
    expect(outcomeOf(runSeeds(peer, 1, 5))).toBe(outcome);
    expect(outcomeOf(runSeeds({ ...peer, acknowledges: undefined }, 1))).toBeNull();
  });
});

describe('a refusal', () => {
  const REFUSES_WHEN_DEPOSED: Edit = [SILENT[0], 'caller.resolve(false)'];
  const PASSES_FALSE: Edit = ['(await raft.propose(command)) || refused', 'raft.propose(command)'];

  /** n2 deposes n1, and commits the write for which the caller of n1 waits. */
  async function afterDeposal(...edits: Edit[]) {
    const cluster = new Cluster(await hostEdited(folder, ASYNC_CLASS, edits, DECLARED));
    return violationIn(() => {
      cluster.elect(1);
      cluster.hold(({ to, kind }) => to === 1 && kind === 'AppendEntriesReply');
      cluster.propose(1, 'x');
      cluster.settle();
      cluster.elect(2);
      expect(cluster.view(2).commitIndex).toBe(3);
    });
  }

  test('is definite if `propose` returns `refused`', async () => {
    expect(await afterDeposal(REFUSES_WHEN_DEPOSED)).toMatchObject({
      property: 'Refusal Truth',
      facts: { server: 1, entry: { index: 2 } },
    });
  });

  test('proves nothing if `propose` returns false or throws', async () => {
    expect(await afterDeposal(REFUSES_WHEN_DEPOSED, PASSES_FALSE)).toBeNull();
    expect(await afterDeposal()).toBeNull();
  });

  test('of a store is left to its clients, and the summary says so', async () => {
    const { checks } = runSeeds(await hostEdited(folder, STORE_CLASS, [], DECLARED), 1)[0];
    expect(checks.find(({ name }) => name === 'Refusal Truth')).toMatchObject({
      status: 'not applicable',
      reason: expect.stringContaining('Linearizability'),
    });
  });

  test('is asked for if the class has made none', async () => {
    const peer = await hostEdited(folder, ASYNC_CLASS, [PASSES_FALSE], DECLARED);
    const { checks } = runSeeds(peer, 1)[0]!;
    expect(checks!.find(({ name }) => name === 'Refusal Truth')).toMatchObject({
      status: 'not applicable',
      reason: expect.stringContaining('runtime.refused'),
    });
  });
});

describe('an error in a request', () => {
  const throwing = (code: string): Edit[] => [
    ['import { Raft,', "import assert from 'node:assert';\nimport { Raft,"],
    [
      'propose: async (command) => (await raft.propose(command)) || refused,',
      `async propose(command) {
        const isCommitted = await raft.propose(command);
        if (raft.term > 1) { ${code} }
        return isCommitted;
      },`,
    ],
  ];

  const ASSERTIONS = [
    "assert.ok(false, 'corrupt');",
    'assert.deepStrictEqual([1], [2]);',
    "console.assert(false, 'corrupt');",
    "try { assert.ok(false); } catch (cause) { throw new Error('failed', { cause }); }",
    "throw new Error('Assertion failed: corrupt');",
    "class InvariantViolation extends Error {} throw new InvariantViolation('corrupt');",
    "function invariant() { throw new Error('corrupt'); } invariant();",
    "const invariant = () => { throw new Error('corrupt'); }; invariant();",
  ];

  test.each(leading(ASSERTIONS, 1))('fails the run if it is an assertion: %s', async (code) => {
    const peer = await hostEdited(folder, ASYNC_CLASS, throwing(code));
    expect(runSeeds(peer, 1, 3).at(-1)!.violation?.property).toBe('Peer Contract');
  });

  test('has the primitive arguments of a failed `console.assert`', async () => {
    const peer = await hostEdited(
      folder,
      ASYNC_CLASS,
      throwing("console.assert(false, 'index', 7, {});"),
    );
    expect(runSeeds(peer, 1, 3).at(-1)!.violation?.message).toMatch(
      /console\.assert failed: index 7\b/,
    );
  });

  test('is otherwise counted by its message', async () => {
    const peer = await hostEdited(
      folder,
      ASYNC_CLASS,
      throwing('throw new Error(`busy in term ${raft.term}`);'),
    );
    const { verdict, refusals } = fuzz(peer, { seeds: [1, 2, 3], servers: 3 });
    expect([verdict, refusals[0]?.message]).toEqual(['pass', 'busy in term #']);
  });
});

test('an error that answers a call fails the run, and the report says how to pass it on', async () => {
  const peer = await hostEdited(folder, ASYNC_CLASS, [
    ['raft.handle(from, request)', "Promise.reject(new Error('busy'))"],
  ]);
  expect(runSeeds(peer, 1)[0]!.violation?.message).toMatch(/busy .* catch them in `receive`/);
});

test('a class that batches commands is told to use `execute`', async () => {
  const peer = await hostEdited(folder, ASYNC_CLASS, [
    ['raft.propose(command)', 'raft.propose(raft.term > 1 ? [command] : command)'],
    [
      '{ apply, snapshot, restore }',
      '{ apply: (i, c) => apply(i, c?.[0] ?? c), snapshot, restore }',
    ],
  ]);
  expect(runSeeds(peer, 1, 3).at(-1)!.violation?.message).toContain('holds a list of commands');
});

test('a livelock ends the run whatever `describe` returns, and its exchange is named', async () => {
  const retry = `if (success) return this.advanceCommit();
      this.nextIndex.set(to, Math.max(2, this.nextIndex.get(to)!));
      void this.replicate(to);`;
  const stuck = await hostEdited(folder, ASYNC_CLASS, [
    ['if (success) await this.advanceCommit();', retry],
  ]);
  const { peer, schedule } = savedRun(stuck, 'livelock');
  const { violation, events, hash } = runSchedule(peer, schedule);
  expect(violation).toMatchObject({ property: 'Liveness After Heal', code: 'livelock' });
  expect(violation!.message).toMatch(/sends "AppendEntries .*prevLogIndex 1.*success false/);
  expect(events).toBeLessThan(10_000);
  let text = '';
  for (const wording of [() => '', () => (text += 'x')]) {
    const other = savedRun({ ...stuck, describe: wording }, 'livelock').peer;
    expect(runSchedule(other, schedule)).toMatchObject({ hash, violation: { code: 'livelock' } });
  }
});
