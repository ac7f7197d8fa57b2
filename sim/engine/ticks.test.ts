/** Peers that are driven by a periodic tick. */
import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { createModernRaftPeer, createRaftPeer, modernRaft, raft } from '../../raft/index.ts';
import { sentenceOf } from '../../record/format/events.ts';
import { Recording } from '../../record/recording.ts';
import { withClients } from '../../scenarios/subject.ts';
import { plainConfig } from '../../search/exhaustive/options.ts';
import { searchExhaustively } from '../../search/exhaustive/testing.ts';
import { portfolio } from '../../search/strategies/portfolio.ts';
import { alarmsOf } from '../../test/metamorphic/alarms.ts';
import { isTimer, layered, setTimer, type AnyPeer } from '../../test/metamorphic/layer.ts';
import { withTicks, type TickOptions } from '../../test/metamorphic/timers.ts';
import { sized } from '../../test/tier.ts';
import { Cluster } from '../../api/cluster/index.ts';
import { runSchedule } from '../run.ts';
import { CALM_CONFIG } from '../schedule/config.ts';
import type { Fault } from '../schedule/fault.ts';
import { simulate } from '../simulate.ts';
import { toDecisions, withDecisions } from '../to-decisions.ts';
import { ciTest } from '../../test/tiered-test.ts';

function ticking(peer: object, options?: TickOptions): Peer {
  return withTicks(peer as AnyPeer, options);
}

const ticked = ticking(raft);
const seed = { high: 0, low: 1 };

function timed(durationUs: number, faults: readonly Fault[] = [], options = {}) {
  const config = { ...CALM_CONFIG, peers: 3, durationUs, healAtUs: durationUs, options };
  return { scenario: 'ticks', seed, config, faults };
}

describe('ticking until something happens', () => {
  test('is one decision and one event', () => {
    const cluster = new Cluster(ticked);
    cluster.timeout(1);
    expect(cluster.view(1)).toMatchObject({ role: 'candidate', term: 1 });
    const schedule = cluster.schedule();
    expect(schedule.decisions).toEqual([{ do: 'timeout', node: 1, timer: 'tick', repeat: true }]);
    const recording = new Recording(ticked, schedule);
    expect(recording.length).toBe(1);
    expect(recording.events[0]!.ticks).toBeGreaterThan(10);
    expect(sentenceOf(recording, 0)).toMatch(/tick timer fires \d+ times: becomes candidate/);
  });

  test('is not what a timeout without `repeat` does', () => {
    const cluster = new Cluster(ticked);
    cluster.timeout(1, 'tick');
    expect(cluster.view(1).term).toBe(0);
  });

  test('gives up after two election timeouts', () => {
    const peer = ticking(modernRaft);
    const cluster = new Cluster(peer, { bootstrap: { voters: [1, 2], learners: [3] } });
    cluster.timeout(3);
    const { electionTimeoutMinUs, electionTimeoutMaxUs } = CALM_CONFIG.raft;
    const ticks = Math.ceil((20 * electionTimeoutMaxUs) / electionTimeoutMinUs);
    expect(new Recording(peer, cluster.schedule()).events[0]!.ticks).toBe(ticks);
  });

  test('gives a leader that holds its heartbeats back for a write only one interval', () => {
    const waiting = layered<{ isWriting: boolean }>(ticked, {
      initial: { isWriting: false },
      onInput(turn, input) {
        turn.own.isWriting ||= input.type === 'propose';
        turn.step(input);
      },
      onEffect({ own, effects }, effect) {
        if (effect.type !== 'send' || !own.isWriting) effects.push(effect);
      },
    });
    const cluster = new Cluster(waiting);
    cluster.elect(1);
    cluster.propose(1, 'a');
    cluster.timeout(1);
    const { electionTimeoutMinUs, heartbeatUs } = CALM_CONFIG.raft;
    const last = new Recording(waiting, cluster.schedule()).events.at(-1)!;
    expect(last.ticks).toBe(Math.ceil((10 * heartbeatUs) / electionTimeoutMinUs));
  });

  test('is one move of the exhaustive search, and counts as an election timeout', () => {
    const peer = ticking(createRaftPeer({ mayVoteFor: () => true }));
    const found = [1, 2].map((timeouts) => {
      const bounds = { depth: 5, maxStates: 5_000, crashes: 0, proposals: 0, timeouts };
      return searchExhaustively(peer, plainConfig(3, { noop: false }), bounds).violation?.property;
    });
    expect(found).toEqual([undefined, 'Vote Once']);
  });

  test('ignores log lines, and keeps them', () => {
    const chatty = layered(ticked, {
      initial: {},
      onInput(turn, input) {
        turn.effects.push({ type: 'log', text: 'tick' });
        turn.step(input);
      },
    });
    const cluster = new Cluster(chatty);
    cluster.timeout(1);
    const [event] = new Recording(chatty, cluster.schedule()).events;
    expect(cluster.view(1).role).toBe('candidate');
    expect(event!.logs).toHaveLength(event!.ticks);
  });

  test('replays from the decisions of a walk', () => {
    const schedule = { scenario: 'ticks', seed, ...portfolio.draw(seed, 3) };
    const walk = simulate({ peer: ticked, ...schedule });
    walk.run();
    const written = toDecisions(ticked, schedule).schedule;
    const replay = runSchedule(ticked, written);
    expect(written.decisions).toContainEqual(expect.objectContaining({ repeat: true }));
    expect(replay.inapplicable).toEqual([]);
    expect(replay.committed).toBe(walk.ledger.committedIndex);
  });

  test('replaces the quiet ticks of a timed run', () => {
    const schedule = toDecisions(ticked, timed(400_000)).schedule;
    const all = schedule.decisions!;
    const loud = all.filter(
      (each) => each.do !== 'timeout' || each.timer !== 'tick' || each.repeat,
    );
    expect(loud.length).toBeLessThan(all.length - 30);
    const { committed } = runSchedule(ticked, timed(400_000));
    expect(committed).toBeGreaterThan(0);
    for (const decisions of [all, loud]) {
      expect(runSchedule(ticked, withDecisions(schedule, decisions, false)).committed).toBe(
        committed,
      );
    }
  });
});

describe.each([
  ['has its own timer', {}],
  ['is counted in ticks', { countsLeases: true }],
])('a lease that %s', (_, options) => {
  const LEASED = { leaseReads: true, checkQuorum: false, preVote: false };

  /** n1 holds a lease, the others elect n2 by ticking, and a client then reads at n1. */
  function readAtDeposedLeader(peer: Peer, without?: readonly string[]): void {
    const cluster = new Cluster(peer, { options: LEASED, without });
    cluster.elect(1);
    cluster.ask(1, { type: 'read', id: 'first' });
    cluster.heartbeat(1);
    cluster.isolate(1);
    cluster.elect(2);
    cluster.propose(2, 'a');
    cluster.settle();
    cluster.ask(1, { type: 'read', id: 'second' });
  }

  test('is over once other servers have ticked for longer', () => {
    expect(() => readAtDeposedLeader(ticking(modernRaft, options))).not.toThrow();
  });

  ciTest('is caught if it is too long', () => {
    const greedy = createModernRaftPeer({ leaseUs: (promiseUs) => 20 * promiseUs });
    expect(() => readAtDeposedLeader(ticking(greedy, options))).toThrow('Fresh Reads');
  });

  ciTest(
    'is caught if a restarted server forgets its promise to a candidate that heard nothing',
    () => {
      function readAfterRestart(mayHavePromised: boolean): void {
        const peer = ticking(
          createModernRaftPeer({ mayHavePromised: () => mayHavePromised }),
          options,
        );
        const cluster = new Cluster(peer, { options: LEASED });
        cluster.elect(1);
        cluster.heartbeat(1);
        cluster.partition([1, 3]);
        for (let i = 0; i < 12; i++) {
          cluster.ask(1, { type: 'read', id: `renews ${i}` });
          cluster.heartbeat(1);
        }
        // The ticks of n2 come after the lease began, but prove nothing: it could have had them before.
        cluster.crash(3);
        cluster.restart(3);
        cluster.partition([2, 3]);
        cluster.campaign(2, 2);
        cluster.propose(2, 'a');
        cluster.settle();
        cluster.ask(1, { type: 'read', id: 'stale' });
      }
      expect(() => readAfterRestart(true)).not.toThrow();
      expect(() => readAfterRestart(false)).toThrow('Fresh Reads');
    },
  );

  ciTest('would look too long if the ticks were not declared', () => {
    const peer = ticking(modernRaft, options);
    const hidden: Peer = {
      ...peer,
      timer: (name) => (name.startsWith('lease') ? null : peer.timer!(name)),
      view: (state) => ({ ...peer.view(state), tickLease: false }),
    };
    expect(() => readAtDeposedLeader(hidden, ['Read Quorum'])).toThrow('Fresh Reads');
  });

  ciTest('raises no alarm in campaigns', () => {
    const always = { ...modernRaft.options, leaseReads: { default: true } };
    const peer = withClients(ticking({ ...modernRaft, options: always }, options));
    expect(alarmsOf([peer], 1, sized(3, 15))).toEqual([]);
  });
});

test('a paused server that counts a lease gets its missed ticks before anything else', () => {
  function ticksAfterPause(tickLease: boolean): number {
    const inputs: string[] = [];
    const peer = ticking(raft);
    const counting: Peer = { ...peer, view: (state) => ({ ...peer.view(state), tickLease }) };
    const pause: Fault = { kind: 'pause', node: 1, atUs: 400_000, forUs: 600_000 };
    const simulation = simulate({
      peer: counting,
      ...timed(1_010_000, [pause]),
      observer: {
        onEvent() {},
        onStep({ node, input }) {
          if (node.id !== 1 || input === null || simulation.nowUs !== 1_000_000) return;
          inputs.push(isTimer(input, 'tick') ? 'tick' : 'other');
        },
      },
    });
    simulation.run();
    return tickLease ? inputs.indexOf('other') : inputs.filter((each) => each === 'tick').length;
  }
  const missed = (600_000 * 10) / CALM_CONFIG.raft.electionTimeoutMinUs;
  expect(ticksAfterPause(true)).toBe(missed);
  expect(ticksAfterPause(false)).toBe(1);
});

test.each([
  ['do nothing', [], false],
  ['act', [setTimer('other', 1_000)], true],
])('single ticks prove the end of a lease only if they act: they %s', (_, acts, isOver) => {
  const tick = setTimer('tick', 1_000);
  const cluster = new Cluster({
    ...raft,
    timer: (name) => (name === 'other' ? null : name),
    init: (config, durable) => ({ ...raft.init(config, durable), effects: [tick] }),
    step: (_config, state, { type }) => ({
      state,
      effects: type === 'propose' ? [setTimer('lease', 100)] : [tick, ...acts],
    }),
  });
  cluster.propose(1, 'x');
  cluster.timeout(2, 'tick');
  cluster.timeout(2, 'tick');
  expect(cluster.simulation.nodes[1].timers.leases).toMatchObject([{ isOver }]);
});
