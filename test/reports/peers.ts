/** Variants of the modern Raft that stall, each in its own way. */
import type { AnyInput, Effect, Peer } from '../../contract/peer.ts';
import { modernRaft } from '../../raft/index.ts';

const raft = modernRaft as Peer;

function without(isDropped: (effect: Effect) => boolean): Peer {
  const filtered = ({ state, effects }: ReturnType<Peer['step']>): ReturnType<Peer['step']> => ({
    state,
    effects: effects.filter((each) => !isDropped(each)),
  });
  return {
    ...raft,
    init: (config, durable) => filtered(raft.init(config, durable)),
    step: (config, state, input) => filtered(raft.step(config, state, input)),
  };
}

function ignoring(isIgnored: (input: AnyInput) => boolean): Peer {
  return {
    ...raft,
    step: (config, state, input) =>
      isIgnored(input) ? { state, effects: [] } : raft.step(config, state, input),
  };
}

export const STALLING = {
  'no timers': without(({ type }) => type === 'setTimer'),
  'no heartbeats': without((each) => each.type === 'setTimer' && each.timer === 'heartbeat'),
  'no quorum check': without((each) => each.type === 'setTimer' && /quorum/i.test(each.timer)),
  'no reads': without(({ type }) => type === 'readReady'),
  'no changes': ignoring(({ type }) => type === 'reconfigure'),
  'no takeover': ignoring((each) => each.type === 'message' && each.message.type === 'TimeoutNow'),
};
