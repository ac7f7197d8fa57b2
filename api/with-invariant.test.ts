import { describe, expect, test } from '@jest/globals';
import { ASYNC_CLASS, hostEdited } from '../host/class/testing.ts';
import type { HostedPeer } from '../host/host-raft.ts';
import { createRaftPeer, raft } from '../raft/index.ts';
import { Recording } from '../record/recording.ts';
import { withClients } from '../scenarios/subject.ts';
import { allInvariants } from '../sim/check/invariants/index.ts';
import type { StateContext } from '../sim/check/invariants/own.ts';
import { mixedVersions } from '../sim/peer/mixed-versions.ts';
import { runSchedule } from '../sim/run.ts';
import { simulate as simulation } from '../sim/simulate.ts';
import { errorOf } from '../test/error-of.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { ciTest } from '../test/tiered-test.ts';
import { Cluster } from './cluster/index.ts';
import { fuzz } from './fuzz.ts';
import { simulate } from './property/simulate.ts';
import { run } from './run.ts';
import { withInvariant } from './with-invariant.ts';

const NOTHING: Readonly<Record<number, number>> = {};

/** This is false on purpose, because a restart resets the commit index. */
const forgets = withInvariant(raft, {
  name: 'Commit Survives',
  memory: NOTHING,
  holds: (state, { server, memory }) => state.commitIndex >= (memory[server] ?? 0),
  remember: (state, { server, memory }) => ({ ...memory, [server]: state.commitIndex }),
});

const [FAILURE] = fuzz(forgets, { shrink: 200 }).failures;
const VIOLATED = { property: 'Commit Survives' };

describe('an own invariant', () => {
  test('is checked and shrunk by fuzz, and names its line and what it read', () => {
    expect(FAILURE!.violation).toMatchObject({ ...VIOLATED, source: 'with-invariant.test.ts:24' });
    expect(FAILURE!.shrunk!.schedule.decisions!.length).toBeLessThanOrEqual(8);
    expect(FAILURE!.shrunk!.violation.message).toContain('n1.commitIndex = 0, memory = {1: 1}');
  });

  test('is checked by run, simulate and Cluster, also beside a list of invariants', () => {
    const { seed, schedule } = FAILURE!;
    expect(run(forgets, { seed }).violation).toMatchObject(VIOLATED);
    expect(simulate(forgets, schedule).violation).toMatchObject(VIOLATED);
    const options = { invariants: allInvariants.filter(({ kind }) => kind === 'end-to-end') };
    expect(simulate(forgets, schedule, options).violation).toMatchObject(VIOLATED);
    const cluster = new Cluster(forgets);
    cluster.elect(1);
    cluster.propose(1, 'a');
    cluster.settle();
    cluster.crash(1);
    expect(() => cluster.restart(1)).toThrow(expect.objectContaining(VIOLATED));
  });

  test('changes no run, keeps the built-in checks, and is counted', () => {
    const rule = { name: 'Always', holds: () => true };
    const result = run(withInvariant(raft, rule), { seed: 3 });
    expect(result.hash).toBe(run(raft, { seed: 3 }).hash);
    expect(result.checks).toContainEqual(
      expect.objectContaining({ name: 'Always', status: 'evaluated' }),
    );
    const votesTwice = withInvariant(createRaftPeer({ mayVoteFor: () => true }), rule);
    expect(fuzz(votesTwice, { shrink: false }).failures[0]!.violation.property).toBe('Vote Once');
  });

  test('can be disabled, and cannot be required of a peer that lacks it', () => {
    const { seed } = FAILURE!;
    const result = run(forgets, { seed, without: ['Commit Survives'] });
    expect(result.verdict).toBe('pass');
    expect(result.unwatched).toContainEqual({ name: 'Commit Survives', why: 'left-out' });
    expect(errorOf(() => run(raft, { seed, with: ['Commit Survives'] })).code).toBe('E_SCHEMA');
  });

  test('sees the servers that are up', () => {
    const seen: number[][] = [];
    const peer = withInvariant(raft, {
      name: 'Sees',
      holds: (state, { server, states }) =>
        seen.push([...states.keys()]) > 0 &&
        states.get(server) === state &&
        Object.values(states).length === states.size,
    });
    const cluster = new Cluster(peer);
    cluster.crash(2);
    cluster.timeout(1);
    expect(seen).toEqual([[1], [1, 2], [1, 2, 3], [1, 3]]);
  });

  test('has the memory of a checkpoint after a return to it', () => {
    const counts: number[] = [];
    const peer = withInvariant(raft, {
      name: 'Counts',
      memory: 0,
      holds: (_, { memory }) => counts.push(memory) > 0,
      remember: (_, { memory }) => memory + 1,
    });
    const world = simulation({ peer, ...FAILURE!.schedule });
    world.runTo(5);
    const checkpoint = world.save();
    counts.length = 0;
    world.runTo(20);
    const first = counts.splice(0);
    world.restore(checkpoint);
    world.runTo(20);
    expect([first[0]! > 0, counts]).toEqual([true, first]);
  });

  test('of one version is checked on the servers that run it', () => {
    const versions = [withClients(raft), withClients(forgets)];
    const { schedule } = FAILURE!.shrunk!;
    const verdicts = [0, 1].map((version) => {
      const mixed = mixedVersions(versions, () => version);
      return runSchedule(mixed, schedule).violation?.property;
    });
    expect(verdicts).toEqual([undefined, 'Commit Survives']);
    const older = mixedVersions(versions.toReversed(), () => 0);
    expect(runSchedule(older, schedule).violation).toMatchObject(VIOLATED);
  });

  ciTest('of a class sees what the class shows, also after a rewind', async () => {
    const edit = ['return { role, term,', 'return { twice: 2 * term, role, term,'] as const;
    const hosted = (await hostEdited(temporaryFolder(), ASYNC_CLASS, [edit])) as HostedPeer;
    const peer = withInvariant(hosted, {
      name: 'Low Terms',
      holds: (_, { states }) => [...states.values()].every((it) => Reflect.get(it, 'twice') < 4),
    });
    const { shrunk } = fuzz(peer, { runs: 5, shrink: 100 }).failures[0]!;
    expect(shrunk!.violation.message).toContain('.twice = 4');
    const recording = new Recording(peer, shrunk!.schedule);
    const world = recording.worldAt(1);
    world.run();
    expect(world.violation?.property).toBe('Low Terms');
  });
});

describe('a mistake in an invariant is an error', () => {
  test.each<[string, object]>([
    ['no return', { holds: () => undefined }],
    ['an async predicate', { holds: () => Promise.resolve(false) }],
    [
      'a change to an object',
      {
        memory: { a: [] },
        remember: (_: 0, c: StateContext<0, { a: number[] }>) => c.memory.a.push(1),
      },
    ],
    [
      'a change to a map',
      { memory: new Map(), remember: (_: 0, c: StateContext<0, Map<1, 1>>) => c.memory.set(1, 1) },
    ],
    ['no next memory', { memory: 0, remember: () => undefined }],
  ])('in a run, for %s', (_, members) => {
    const peer = withInvariant(raft, { name: 'Mistaken', holds: () => true, ...members });
    expect(errorOf(() => run(peer, { seed: 1 })).code).toBe('E_INVARIANT');
  });

  test.each<[string, object]>([
    ['name', { name: 'Vote Once' }],
    ['name', { name: 'Peer Contract' }],
    ['name', { name: 'Commit Survives' }],
    ['holds', { holds: undefined }],
    ['remember', { memory: {} }],
    ['remembers', { remembers: () => 0 }],
  ])('at once, for its %s', (path, members) => {
    const rule = { name: 'Mistaken', holds: () => true, ...members };
    expect(errorOf(() => withInvariant(forgets, rule))).toMatchObject({ code: 'E_USAGE', path });
  });

  test('at once, for an adapter whose states cannot be read', () => {
    const rule = { name: 'Mistaken', holds: () => true };
    expect(errorOf(() => withInvariant({ ...raft, adapterTraits: {} }, rule)).path).toBe('peer');
  });
});
