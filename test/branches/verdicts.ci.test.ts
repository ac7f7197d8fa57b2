/**
 * Branches every kind of run with every what-if, at several positions. No branch may pass if the
 * full checks find a violation in it, and no branch of a correct Raft may fail.
 */
import { describe, expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/cluster.ts';
import { branchOff, Recording, Session } from '../../debugger/index.ts';
import { hostRaft } from '../../host/index.ts';
import { guardedRaft, modernRaft, raft } from '../../raft/index.ts';
import { resolvePeer } from '../../scenarios/resolve-subject.ts';
import { uniform } from '../../search/strategies/uniform.ts';
import { runSchedule } from '../../sim/run.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import { pendingDecisions } from '../../sim/scheduler/enabled.ts';
import { simulate } from '../../sim/simulate.ts';
import { recordingOfBug } from '../marked-bugs.ts';
import { leading, sized } from '../tier.ts';
import { neverElects, SEED, STALL } from './peers.ts';

/** Returns every what-if but `cut`, each with the messages that it loses. */
function whatIfs(parent, position) {
  const node = 1 + (position % parent.size);
  const other = 1 + (node % parent.size);
  const session = new Session(parent.peer, parent.schedule, parent);
  session.seek(position);
  const pending = session.enabled();
  const next = parent.messages.find(({ arrivals }) => arrivals.some((at) => at >= position));
  const message = next?.number;
  const crosses = ({ from, to }) => (from === node) !== (to === node);
  return [
    ...(next === undefined
      ? []
      : [
          [{ kind: 'drop', message }, (each) => nameOf(each) === nameOf(next)],
          [{ kind: 'duplicate', message }],
          [{ kind: 'delay', message, by: 1 }],
          [{ kind: 'delay', message, by: 1_000 }],
        ]),
    [{ kind: 'heal' }],
    [{ kind: 'crash', node }],
    [{ kind: 'restart', node }],
    [{ kind: 'disconnect', node, other }],
    [{ kind: 'propose', node, command: 'x' }],
    [{ kind: 'ask', node, request: { type: 'read', id: 'asked' } }],
    [{ kind: 'partition', side: [node], for: 3 }, crosses],
    [{ kind: 'partition', side: [node], for: null }, crosses],
    ...pending.slice(1, 2).map(({ turn }) => [turn]),
  ];
}

function nameOf({ from, to, kind, nth }) {
  return `${from} ${to} ${kind} ${nth}`;
}

/** Returns the start, some later positions, and as many in the heal phase. */
function positionsOf({ events, length }) {
  const heal = events.findIndex(({ name }) => name === 'heal');
  const count = sized(2);
  const between = (from, to) =>
    Array.from({ length: count }, (_, i) => from + Math.ceil(((i + 0.5) * (to - from)) / count));
  const all = heal < 0 ? between(0, length - 1) : [...between(0, heal), ...between(heal, length)];
  return [...new Set([0, ...all])];
}

function* branchesOf(parent) {
  for (const position of positionsOf(parent)) {
    for (const [turn, loses = () => false] of whatIfs(parent, position)) {
      const { schedule } = branchOff(parent, position, turn);
      const label = `${JSON.stringify(turn)} at ${position}`;
      yield { label, turn, loses, schedule, result: runSchedule(parent.peer, schedule) };
    }
  }
}

/**
 * The full checks, without any code of the debugger: this runs the decisions of `schedule`, then
 * every write, apply and message that is still pending and not lost, and then a heal phase.
 */
function violationOfWholeRun(peer, schedule, isLost) {
  const { config } = schedule;
  const decisions = [...schedule.decisions];
  const withPhase = (us) =>
    simulate({
      peer,
      ...schedule,
      config: { ...config, healAtUs: 1, durationUs: 1 + us },
      decisions: [...decisions],
    });
  for (;;) {
    const simulation = withPhase(0);
    simulation.run();
    if (simulation.violation !== null) return simulation.violation.property;
    const pending = pendingDecisions(simulation).filter((each) =>
      each.do === 'deliver' ? !isLost(each) : ['persist', 'apply'].includes(each.do),
    );
    // The heal phase completes writes and applies by itself.
    if (pending.every((each) => each.do !== 'deliver')) break;
    decisions.push(...pending);
  }
  const simulation = withPhase(config.durationUs - config.healAtUs || 10_000_000);
  simulation.run();
  return simulation.violation?.property ?? null;
}

/** Recognises the messages that `parent` has lost for good, because it went on to its heal phase. */
function lostIn({ events, messages }) {
  if (!events.some(({ name }) => name === 'heal')) return () => false;
  const lost = messages.filter(({ arrivals }) => arrivals.every((at) => events[at].discarded));
  const names = new Set(lost.map(nameOf));
  return (message) => names.has(nameOf(message));
}

function scripted(peer) {
  const cluster = new Cluster(peer, { transport: 'connections' });
  cluster.elect(1);
  cluster.propose(1, 'a');
  cluster.crash(3);
  cluster.timeout(2);
  return new Recording(peer, cluster.schedule());
}

function timed(peer, changes = {}) {
  const faults = [{ kind: 'crash', node: 2, atUs: 350_000, forUs: 200_000 }];
  const config = { ...CALM_CONFIG, peers: 3, healAtUs: 700_000, durationUs: 6_800_000, ...changes };
  return new Recording(resolvePeer(peer, 'test'), { scenario: 'test', seed: SEED, config, faults });
}

function walk(peer) {
  return new Recording(peer, { scenario: 'test', seed: SEED, ...uniform.draw(SEED, 3) });
}

function branched(parent, position, turn) {
  return new Recording(parent.peer, branchOff(parent, position, turn).schedule);
}

/** The recovery is brief for this seed, which matters because a class is slow. */
async function hosted(adapter) {
  const entry = new URL(`../guests/${adapter}.ts`, import.meta.url);
  return timed(await hostRaft({ entry }), { recovery: 'thorough' });
}

const PROPOSAL = { kind: 'propose', node: 1, command: 'y' };

describe('the full checks contradict no pass', () => {
  const failures = [
    ['a double vote', () => recordingOfBug('double-vote')],
    ['a commit by counting', () => recordingOfBug('commit-by-counting')],
    ['an early acknowledgement, with a crash', () => recordingOfBug('early-ack')],
    ['a branch of a double vote', () => branched(recordingOfBug('double-vote'), 4, PROPOSAL)],
    ['a stall after a lost snapshot', () => recordingOfBug('snapshot-awaited-for-ever')],
    ['a stall of a later request', () => recordingOfBug('transfer-without-end')],
    ['a class that forgets what it has stored', () => hosted('forgetful-glue')],
  ];

  // The last two rows are slow.
  test.each(leading(failures, 0, 5))('%s', async (_, record) => {
    const parent = await record();
    expect(parent.violation).not.toBeNull();
    const wasLost = lostIn(parent);
    const verdicts = new Set();
    for (const { label, loses, schedule, result } of branchesOf(parent)) {
      verdicts.add(result.verdict);
      if (result.verdict !== 'pass') continue;
      const isLost = (message) => loses(message) || wasLost(message);
      const found = violationOfWholeRun(parent.peer, schedule, isLost);
      expect([label, found, result.recovery]).toEqual([label, null, 'recovered']);
    }
    expect(verdicts).toContain('violation');
    expect(verdicts).not.toContain('limit');
  });
});

describe('every branch of a Raft that ignores its messages stalls', () => {
  test.each([
    ['its stall', () => new Recording(neverElects, STALL)],
    ['a timed run without a heal phase', () => timed(neverElects, { durationUs: 700_000 })],
  ])('%s', (_, record) => {
    for (const { label, result } of branchesOf(record()))
      expect([label, result.violation?.property]).toEqual([label, 'Liveness After Heal']);
  });
});

describe('every branch of a correct Raft recovers', () => {
  test.each([
    ['a timed run', () => timed(modernRaft, { lostForGood: [3], recovery: 'thorough' })],
    ['a timed run of a peer that needs a clock', () => timed(guardedRaft)],
    ['a walk', () => walk(raft)],
    ['a script, on connections', () => scripted(modernRaft)],
    ['a branch of a script', () => branched(scripted(raft), 5, { kind: 'crash', node: 1 })],
    ['the run of a fixed failure', () => new Recording(raft, recordingOfBug('early-ack').schedule)],
    ['a class', () => hosted('glue')],
  ])('%s', async (_, record) => {
    const parent = await record();
    expect(parent.result.verdict).toBe('pass');
    for (const { label, result } of branchesOf(parent)) {
      const { verdict, violation, recovery, inapplicable } = result;
      const outcome = [label, violation?.message, verdict, recovery, inapplicable];
      expect(outcome).toEqual([label, undefined, 'pass', 'recovered', []]);
    }
  });
});
