import { expect, test } from '@jest/globals';
import { generateSchedule, run, subjectOf } from '../../api/run.ts';
import * as fullCache from '../../bench/public-bugs/in-sample/full-cache-keeps-old-entry.ts';
import * as lastVoter from '../../bench/public-bugs/in-sample/last-voter-removed.ts';
import * as lateAppend from '../../bench/public-bugs/in-sample/late-append-at-snapshot.ts';
import * as emptyLog from '../../bench/public-bugs/in-sample/no-snapshot-from-empty-log.ts';
import * as preVote from '../../bench/public-bugs/in-sample/pre-vote-ignores-log.ts';
import * as readIndex from '../../bench/public-bugs/in-sample/read-index-taken-as-commit.ts';
import * as voteCleared from '../../bench/public-bugs/in-sample/vote-cleared-on-step-down.ts';
import * as waiter from '../../bench/public-bugs/in-sample/waiter-left-behind-snapshot.ts';
import type { Peer } from '../../contract/index.ts';
import { withMembers } from '../../lib/with-members.ts';
import { guardedRaft, modernRaft, raft } from '../../raft/index.ts';
import { conflictOf } from '../../record/cause/conflict.ts';
import { Recording } from '../../record/recording.ts';
import { seedOf } from '../../sim/random/choose.ts';
import { runSchedule, runToEnd } from '../../sim/run.ts';
import { parseScheduleFile, printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { leading, sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { replyOfAnyTerm } from '../bugs/progress.ts';
import { withClients } from '../subject.ts';

const scenario = 'adaptive-2';

function drawn(peer: Peer, seed: number, servers?: number): Schedule {
  return generateSchedule(subjectOf('test', peer, { scenario }), seedOf(seed), { servers });
}

/** Each model, with the first seed that exposes it and the way in which that run fails. */
const MODELS = [
  ['reply-of-any-term', 9, 'match-not-held', { default: replyOfAnyTerm, control: raft }],
  ['no-snapshot-from-empty-log', 6, 'behind-while-idle', emptyLog],
  ['last-voter-removed', 9, 'no-voters', lastVoter],
  ['full-cache-keeps-old-entry', 526, 'applied-another', fullCache],
  ['late-append-at-snapshot', 31, 'lost-acknowledged', lateAppend],
  ['read-index-taken-as-commit', 383, 'committed-another', readIndex],
  ['pre-vote-ignores-log', 14, 'term-raised', preVote],
  ['vote-cleared-on-step-down', 30, 'forgot-vote', voteCleared],
  ['waiter-left-behind-snapshot', 6, 'threw', waiter],
] as const;

test.each(leading(MODELS, 2))('finds %s in seed %i, which its control passes', (...row) => {
  const [, seed, code, model] = row;
  const { violation, schedule } = run(model.default, { scenario, seed });
  expect(violation?.code).toBe(code);
  expect(run(model.control, { scenario, seed }).verdict).toBe('pass');

  const peer = withClients(model.default);
  const text = printScheduleFile({
    engine: { name: 'raft-sim', version: '0', semantics: 1 },
    peer: { name: peer.name },
    schedule: toDecisions(peer, schedule).schedule,
    expect: null,
  });
  expect(runSchedule(peer, parseScheduleFile(text, 'test').schedule).violation?.code).toBe(code);
});

test('a command at the start of the recovery would hide a stall of an idle cluster', () => {
  const schedule = drawn(emptyLog.default, 6);
  expect(schedule.config.idle).toBe('compacted');
  const busy = { ...schedule, config: { ...schedule.config, idle: undefined } };
  expect(runSchedule(withClients(emptyLog.default), busy).verdict).toBe('pass');
});

test('the diagnosis of an idle stall is about the server that was behind then', () => {
  const recording = new Recording(withClients(emptyLog.default), drawn(emptyLog.default, 6));
  const { behind, untilUs } = recording.violation!.facts;
  const { suspects, repeats } = conflictOf(recording)!;
  expect(`${suspects![0]!.text} ${repeats}`).toContain(`n${behind[0]}`);
  for (const { event } of suspects!)
    expect(recording.events[event]!.timeUs).toBeLessThanOrEqual(untilUs);
  expect(recording.events.at(-1)!.timeUs).toBeGreaterThan(untilUs);
});

test.each([
  [raft.name, raft, sized({ check: 2, ci: 15, nightly: 20_000 })],
  [modernRaft.name, modernRaft, sized({ check: 2, ci: 15, nightly: 20_000 })],
  [guardedRaft.name, guardedRaft, sized({ check: 1, ci: 2, nightly: 2_000 })],
])('raises no alarm on %s', (_name, peer, count) => {
  const seeds = Array.from({ length: count }, (_, i) => i + 1);
  expect(seeds.filter((seed) => run(peer, { scenario, seed }).verdict !== 'pass')).toEqual([]);
});

ciTest.each(
  leading(
    [
      ['an absence', 31],
      ['a comeback', 9],
      ['a long log', 600],
      ['an idle recovery', 6],
    ] as const,
    1,
  ),
)('a run with %s continues identically from every checkpoint', (_name, seed) => {
  const peer = withClients(modernRaft);
  const { schedule, hash } = run(peer, { scenario, seed });
  const simulation = simulate({ peer, ...schedule });
  for (let at = 10; simulation.runTo(at), simulation.position === at; at += 25) {
    const checkpoint = simulation.save();
    simulation.runTo(at + 20);
    simulation.restore(checkpoint);
  }
  expect(simulation.hash.digest()).toBe(hash);
});

test('a server crashes while it writes a snapshot that it has received', () => {
  const { decisions } = toDecisions(withClients(raft), drawn(raft, 85)).schedule;
  const interrupted = decisions!.filter((crash, at) => {
    const before = decisions![at - 1];
    const isInstalling = before?.do === 'deliver' && before.kind === 'InstallSnapshot';
    return isInstalling && crash.do === 'crash' && crash.node === before.to && crash.torn !== null;
  });
  expect(interrupted).not.toEqual([]);
});

test('long logs come at fixed seeds, and never for a peer that needs a clock', () => {
  const commands = (peer: Peer, seed: number): unknown =>
    drawn(peer, seed, 3).walk?.walker['direction']?.commands;
  const hosted = withMembers(raft, { states: 'mutable' });
  expect([200, 400, 401, 4_000].map((seed) => commands(raft, seed))).toEqual([
    300,
    1_100,
    undefined,
    12_000,
  ]);
  expect([40, 800].map((seed) => commands(hosted, seed))).toEqual([300, 12_000]);
  expect(drawn(guardedRaft, 200, 3).walk).toBeUndefined();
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
  const simulation = runToEnd(withClients({ ...raft, step }), drawn(raft, 2_800, 3));
  expect(simulation.violation).toBeNull();
  expect(simulation.ledger.committedIndex).toBeGreaterThan(5_200);
  expect(longest).toBeGreaterThan(1_024);
  // Without a limit there would be 13 million.
  expect(items).toBeLessThan(1_500_000);
});
