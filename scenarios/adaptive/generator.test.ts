/** What the generator draws. mistakes.ci.test.ts has the bugs that its runs must find. */
import { expect, test } from '@jest/globals';
import { generateSchedule, run, subjectOf } from '../../api/run.ts';
import type { Peer } from '../../contract/index.ts';
import { ASYNC_CLASS, hostEdited } from '../../host/class/testing.ts';
import { withMembers } from '../../lib/with-members.ts';
import { guardedRaft, modernRaft, raft } from '../../raft/index.ts';
import { seedOf } from '../../sim/random/choose.ts';
import { runToEnd } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import type { Observer } from '../../sim/world/observer.ts';
import { foundRun } from '../../test/found-seed.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { leading, sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { adaptive, currentName } from '../adaptive.ts';
import { defaultSize, peersOf } from '../recipes/sizes.ts';
import { resolvePeer } from '../resolve-subject.ts';
import { withClients } from '../subject.ts';
import { drawAdaptive, drawKind, kindOf } from './generator.ts';
import { KINDS } from './kinds.ts';
import { MAX_WEIGHT, MIX } from './mix.ts';

const seeds = (count) => Array.from({ length: count }, (_, i) => ({ high: 0, low: i + 1 }));

function drawn(peer: Peer, seed: number, servers?: number): Schedule {
  return generateSchedule(subjectOf('test', peer, {}), seedOf(seed), { servers });
}

function firstRuns(peer: Peer, count: number): Schedule[] {
  const subject = subjectOf('test', peer, {});
  return seeds(count).map((seed) => generateSchedule(subject, seed, {}));
}

function runsOfKind(kind, peer, count, servers = 5) {
  return seeds(count)
    .filter((seed) => KINDS[kind].suits(peer, seed, servers))
    .map((seed) => ({ scenario: 'test', seed, ...drawKind(kind, peer, seed, servers) }));
}

const directionOf = ({ walk }) => walk?.walker.direction;

test.each([
  [raft.name, raft, sized(2, 15)],
  [modernRaft.name, modernRaft, sized(2, 15)],
  [guardedRaft.name, guardedRaft, sized(1, 2)],
])('raises no alarm on %s', (_name, peer, count) => {
  expect(seeds(count).filter((seed) => run(peer, { seed }).verdict !== 'pass')).toEqual([]);
});

test('only the lower numbers of the adaptive scenarios are read as the current ones', () => {
  const kept = ['adaptive-5', 'adaptive-10', 'lab-3', 'my-adaptive-1'];
  expect(kept.map(currentName)).toEqual(kept);
  expect(['adaptive-1', 'adaptive-4@links', 'lab-2'].map(currentName)).toEqual([
    'adaptive-5',
    'adaptive-5@links',
    'lab-3',
  ]);
});

test('most clusters have three servers, and a given range limits the choice', () => {
  const sizes = seeds(400).map((seed) => defaultSize(adaptive, seed));
  expect(new Set(sizes)).toEqual(new Set([1, 2, 3, 4, 5, 6, 7]));
  expect(sizes.filter((size) => size === 3).length).toBeGreaterThan(180);
  const large = seeds(100).map((seed) => peersOf({ peersMin: 7, peersMax: 9 }, seed, adaptive));
  expect(new Set(large)).toEqual(new Set([7, 8, 9]));
  expect(defaultSize({}, { high: 0, low: 1 })).toBe(5);
});

test('each suitable kind gets its share of the weights, and no other kind gets any', () => {
  expect(Math.max(...Object.values(MIX).flat())).toBeLessThanOrEqual(MAX_WEIGHT);
  const kinds = seeds(4_000).map((seed) => kindOf(raft, seed, 2));
  const suitable = Object.keys(MIX).filter((kind) =>
    /^(?:traffic|macros|portfolio|chaos$)/.test(kind),
  );
  expect(new Set(kinds)).toEqual(new Set(suitable));
  const total = suitable.reduce((sum, kind) => sum + MIX[kind][0], 0);
  for (const kind of suitable) {
    const share = kinds.filter((each) => each === kind).length / kinds.length;
    expect(Math.abs(share - MIX[kind][0] / total)).toBeLessThan(0.025);
  }
});

test('a pair of servers with a fixed membership gets many traffic walks', () => {
  const walkers = seeds(200).map((seed) => drawAdaptive(raft, seed, 2).walk?.walker.kind);
  expect(walkers.filter((kind) => kind === 'traffic').length).toBeGreaterThan(60);
});

test('a large seed, whose low half is negative, gets a long log of a whole number of commands', () => {
  const commands = [-200, -400, -600].map(
    (low) => directionOf(drawAdaptive(raft, { high: 7, low }, 3)).commands,
  );
  expect(commands).toEqual([300, 1_100, 70]);
});

test('a peer that needs a clock gets only timed runs', () => {
  expect(seeds(50).filter((seed) => drawAdaptive(guardedRaft, seed, 3).walk)).toEqual([]);
});

test('only a peer that promises a stable leader gets a partial heal, under its options', () => {
  const partial = (peer) =>
    seeds(100)
      .map((seed) => drawAdaptive(peer, seed, 3).config)
      .filter(({ recovery }) => recovery === 'partial');
  expect(partial({ ...modernRaft, stableLeader: false })).toEqual([]);
  expect(partial(modernRaft)).not.toEqual([]);
  for (const { options } of partial(modernRaft)) {
    expect(options).toMatchObject({ preVote: true, checkQuorum: true });
  }
});

test('a class with files gets many timed runs that crash a server in its writes', () => {
  const crashing = (peer) =>
    seeds(100)
      .map((seed) => drawAdaptive(peer, seed, 3))
      .filter(({ walk, config }) => !walk && config.adversaries[0]?.name === 'crash-mid-write');
  expect(crashing(raft).length).toBeLessThan(2);
  expect(crashing({ ...raft, adapterTraits: { files: {} } }).length).toBeGreaterThan(12);
});

const SPECIAL_RUNS = [
  ['an absence', (each) => directionOf(each)?.scripts[0] === 'absence'],
  ['a partial heal', ({ config }) => config.recovery === 'partial'],
  ['a comeback', (each) => directionOf(each)?.scripts[0] === 'comeback'],
  ['overtaken writes', (each) => directionOf(each)?.scripts[0] === 'overtaking'],
  ...['late snapshot', 'leaderless write', 'lone candidate', 'returning reader'].map((script) => [
    `a ${script}`,
    (each) => directionOf(each)?.scripts[0] === script,
  ]),
  ['missed changes', (each) => directionOf(each)?.changesAfter < 200],
  ['a long log', (each) => directionOf(each)?.commands < 100],
  ['an idle recovery', ({ config }) => config.idle === 'compacted'],
] as const;

ciTest.each(leading(SPECIAL_RUNS, 1))(
  'a run with %s continues identically from every checkpoint',
  (_name, fits) => {
    const peer = withClients(modernRaft);
    const schedule = firstRuns(peer, 600).find(fits)!;
    const simulation = simulate({ peer, ...schedule });
    for (let at = 10; simulation.runTo(at), simulation.position === at; at += 25) {
      const checkpoint = simulation.save();
      simulation.runTo(at + 20);
      simulation.restore(checkpoint);
    }
    expect(simulation.hash.digest()).toBe(runToEnd(peer, schedule).hash.digest());
  },
);

test('a server crashes while it writes a snapshot that it has received', () => {
  const interrupts = (schedule): boolean =>
    toDecisions(withClients(raft), schedule).schedule.decisions!.some((crash, at, all) => {
      const before = all[at - 1];
      const isInstalling = before?.do === 'deliver' && before.kind === 'InstallSnapshot';
      return (
        isInstalling && crash.do === 'crash' && crash.node === before.to && crash.torn !== null
      );
    });
  const absences = firstRuns(raft, 3_000).filter(
    (each) => directionOf(each)?.scripts[0] === 'absence' && each.config.disk.onCrash === 'tear',
  );
  expect(absences.some(interrupts)).toBe(true);
});

test('long logs come at fixed seeds, and never for a peer that needs a clock', () => {
  const commands = (peer: Peer, seed: number): unknown =>
    directionOf(drawAdaptive(peer, seedOf(seed), 3))?.commands;
  const hosted = withMembers(raft, { states: 'mutable' });
  expect([200, 400, 401, 4_000].map((seed) => commands(raft, seed))).toEqual([
    300,
    1_100,
    undefined,
    12_000,
  ]);
  expect([40, 800].map((seed) => commands(hosted, seed))).toEqual([300, 12_000]);
  expect(drawAdaptive(guardedRaft, seedOf(200), 3).walk).toBeUndefined();
});

ciTest('a leader that sends its backlog with every command sends a linear number of items', () => {
  let [items, longest] = [0, 0];
  const step: typeof raft.step = (config, before, input) => {
    const { state, effects } = raft.step(config, before, input);
    if (input.type !== 'propose' || state.progress === null) return { state, effects };
    const backlogs = config.peers.flatMap((to) => {
      if (to === config.id) return [];
      const padding = Array.from({ length: state.log.lastIndex - state.progress![to]!.matchIndex });
      [items, longest] = [items + padding.length, Math.max(longest, padding.length)];
      const message = { type: 'RequestVoteReply', term: state.term, granted: false, padding };
      return { type: 'send', to, message, requires: 0 };
    });
    return { state, effects: [...effects, ...backlogs] as never };
  };
  const schedule = foundRun(
    '5,200 commands',
    10_000,
    (seed) => drawn(raft, seed, 3),
    (each) => directionOf(each)?.commands === 5_200,
  );
  const simulation = runToEnd(withClients({ ...raft, step }), schedule);
  expect(simulation.violation).toBeNull();
  expect(simulation.ledger.committedIndex).toBeGreaterThan(5_200);
  expect(longest).toBeGreaterThan(1_024);
  // Without a limit there would be 13 million.
  expect(items).toBeLessThan(1_500_000);
});

/** The kinds of entry that a server created as leader, lost, and stored again, in a run that must pass. */
function returnedIn(peer: Peer, schedule: Schedule): string[] {
  const created = new Map<
    string,
    { id: number; index: number; term: number; kind: string; isLost?: true }
  >();
  const returned = new Set<string>();
  const observer: Observer = {
    onEvent() {},
    onStep({ node: { id, view } }) {
      const { log, role, term } = view;
      const [index, last] = [log.lastIndex, log.entryAt(log.lastIndex)];
      if (role === 'leader' && last?.term === term)
        created.set(`${index}/${term}`, { id, index, term, kind: last.kind ?? 'command' });
      for (const entry of created.values()) {
        const now = entry.id === id ? log.entryAt(entry.index) : undefined;
        if (now != null && now.term !== entry.term) entry.isLost = true;
        else if (now != null && entry.isLost) returned.add(entry.kind);
      }
    },
  };
  expect(runToEnd(peer, schedule, { observer }).violation).toBeNull();
  return [...returned];
}

test.each([
  [['command'], raft],
  [['command', 'config'], modernRaft],
] as const)('entries of the kinds %j return to the leader that lost them', (wanted, given) => {
  const peer = withClients(given);
  const runs = runsOfKind('returning entries', peer, sized(30));
  const kinds = runs.map((schedule) => returnedIn(peer, schedule));
  expect(kinds.filter(({ length }) => length > 0).length).toBeGreaterThan(runs.length / 2);
  expect(kinds.flat()).toEqual(expect.arrayContaining([...wanted]));
});

ciTest('commands return to a leader that is a class', async () => {
  const peer = resolvePeer(await hostEdited(temporaryFolder(), ASYNC_CLASS), 'test');
  const runs = runsOfKind('returning entries', peer, 8);
  expect(runs.filter((each) => returnedIn(peer, each).length > 0).length).toBeGreaterThan(
    runs.length / 2,
  );
});
