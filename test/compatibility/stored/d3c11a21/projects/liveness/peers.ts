/** Variants of the built-in Rafts that recover late or never. */
import { createRaftPeer, modernRaft, raft } from 'raft-sim';
import type { Effect, Peer } from 'raft-sim/raft';

function withEffects(peer: Peer, name: string, change: (effect: Effect<any>) => Effect<any>[]): Peer {
  const changed = (result: ReturnType<Peer['step']>) => ({ ...result, effects: result.effects.flatMap(change) });
  return {
    ...peer,
    name,
    init: (config, durable) => changed(peer.init(config, durable)),
    step: (config, state, input) => changed(peer.step(config, state, input)),
  };
}

export const keepsVote = createRaftPeer({ forgetsVote: () => false });
export const oneSnapshot = createRaftPeer({ resendsSnapshot: () => false });
export const noStepBack = createRaftPeer({ nextIndexAfterConflict: (log) => log.lastIndex + 1 });
export const refusesOldTerms = createRaftPeer({
  matchesPrevious: (log, { prevLogIndex, prevLogTerm, term }) =>
    prevLogIndex === 0 || (prevLogTerm === term && log.termAt(prevLogIndex) === term),
});

export const noHeartbeats = withEffects(raft, 'no heartbeats', (effect) =>
  effect.type === 'setTimer' && effect.timer === 'heartbeat' ? [] : [effect],
);

export const noReads = withEffects(modernRaft, 'no reads', (effect) =>
  effect.type === 'readReady' ? [{ type: 'requestDropped', id: effect.id, leader: 0 }] : [effect],
);

/** This peer is correct, but its timers outlast the deadline of the release. */
export const slowTimers = withEffects(raft, 'slow timers', (effect) => [
  effect.type === 'setTimer' ? { ...effect, minUs: 30 * effect.minUs, maxUs: 30 * effect.maxUs } : effect,
]);

/** The leader answers each rejection at once, with the same append. */
export const retriesAtOnce: typeof raft = {
  ...noStepBack,
  step(config, before, input) {
    const isRejection =
      input.type === 'message' &&
      input.message.type === 'AppendEntriesReply' &&
      !input.message.success &&
      input.message.term === before.term;
    if (!isRejection || before.role !== 'leader') return noStepBack.step(config, before, input);
    const { state, effects } = noStepBack.step(config, before, { type: 'timer', timer: 'heartbeat' });
    return { state, effects: effects.filter((each) => each.type === 'send' && each.to === input.from) };
  },
};

/** The leader sends no snapshot while its log is empty. */
export const idleSnapshots: typeof raft = {
  ...raft,
  step(config, before, input) {
    const { state, effects } = raft.step(config, before, input);
    if (state.log.lastIndex > state.log.snapshotIndex) return { state, effects };
    return { state, effects: effects.filter((each) => each.type !== 'send' || each.message.type !== 'InstallSnapshot') };
  },
};
