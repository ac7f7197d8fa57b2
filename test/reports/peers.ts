/** Rafts that stall, each in its own way. */
import { readFileSync } from 'node:fs';
import { compileFunction } from 'node:vm';
import type { AnyInput, Effect, Input, Peer, PeerView } from '../../contract/peer.ts';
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

function ignoring(isIgnored: (input: AnyInput, view: PeerView) => boolean): Peer {
  return {
    ...raft,
    step: (config, state, input) =>
      isIgnored(input, raft.view(state)) ? { state, effects: [] } : raft.step(config, state, input),
  };
}

/** A leader also handles `added` after each input that `isTrigger` selects. */
function overreacting(isTrigger: (input: AnyInput) => boolean, added: readonly Input[]): Peer {
  return {
    ...raft,
    step(config, state, input) {
      let result = raft.step(config, state, input);
      for (const each of isTrigger(input) ? added : []) {
        if (raft.view(result.state).role !== 'leader') break;
        const next = raft.step(config, result.state, each);
        result = { state: next.state, effects: [...result.effects, ...next.effects] };
      }
      return result;
    },
  };
}

const QUORUM_CHECK: Input = { type: 'timer', timer: 'quorum' };

export const STALLING = {
  'yields to pre-votes': overreacting(
    (each) => each.type === 'message' && raft.kind!(each.message) === 'PreVote',
    [QUORUM_CHECK, QUORUM_CHECK],
  ),
  'postpones its quorum check': {
    ...raft,
    step(config, state, input) {
      const result = raft.step(config, state, input);
      if (input.type !== 'propose' || raft.view(state).role !== 'leader') return result;
      const { electionTimeoutMaxUs: maxUs } = config;
      return {
        ...result,
        effects: [...result.effects, { type: 'setTimer', timer: 'quorum', minUs: maxUs, maxUs }],
      };
    },
  } satisfies Peer,
  'no prompt commit': { ...raft, inputs: [], design: ['fault-free-progress'] } satisfies Peer,
  'no timers': without(({ type }) => type === 'setTimer'),
  'no heartbeats': without((each) => each.type === 'setTimer' && each.timer === 'heartbeat'),
  'no quorum check': without((each) => each.type === 'setTimer' && /quorum/i.test(each.timer)),
  'no reads': without(({ type }) => type === 'readReady'),
  'no changes': ignoring(({ type }) => type === 'reconfigure'),
  'no takeover': ignoring((each) => each.type === 'message' && each.message.type === 'TimeoutNow'),
  'no follower reads': {
    ...ignoring(({ type }, { role }) => type === 'read' && role !== 'leader'),
    followerReads: true,
  },
};

/** Returns small-raft.js with one replacement, and its peer. Throws Error if it does not contain `old`. */
export function editedRaft(old: string, replacement: string): { source: string; peer: Peer } {
  const original = readFileSync('test/reports/small-raft.js', 'utf8');
  if (!original.includes(old)) throw new Error(`small-raft.js does not contain ${old}`);
  const source = original.replace(old, replacement);
  return { source, peer: compileFunction(source.replace('export default', 'return'))() };
}
