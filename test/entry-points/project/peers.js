/** Peers that must not pass. The test makes a module of each export. */
import { createRaftPeer, keyValue, modernRaft, raft } from 'raft-sim';

export const cannotStart = {
  ...raft,
  init() {
    throw new Error('no state');
  },
};

/** It keeps the name of the built-in Raft. */
export const votesTwice = createRaftPeer({ mayVoteFor: () => true });

/** Confirms a command at the index where it was appended, even if another entry replaced it. */
export const wrongAnswer = {
  ...raft,
  step(config, before, input) {
    const { state, effects } = raft.step(config, before, input);
    const { accepted = [], others = [] } = groupEffects(effects);
    const waiting = [...(before.waiting ?? []), ...accepted];
    const answers = waiting
      .filter(({ index }) => state.log.snapshotIndex < index && index <= state.commitIndex)
      .map((answer) => ({ ...answer, term: state.log.termAt(answer.index) }));
    const rest = waiting.filter(({ index }) => index > state.commitIndex);
    return { state: { ...state, waiting: rest }, effects: [...answers, ...others] };
  },
};

function groupEffects(effects) {
  const groups = {};
  for (const effect of effects) {
    (groups[effect.type === 'proposalAccepted' ? 'accepted' : 'others'] ??= []).push(effect);
  }
  return groups;
}

export const brokenService = {
  ...raft,
  service: {
    ...keyValue,
    apply() {
      throw new Error('no store');
    },
  },
};

/** Sets no timer, so it never campaigns. */
export const inert = {
  ...raft,
  init: (...args) => ({ state: raft.init(...args).state, effects: [] }),
};

export const rejectsReads = {
  ...modernRaft,
  step(config, state, input) {
    if (input.type !== 'read') return modernRaft.step(config, state, input);
    return { state, effects: [{ type: 'requestDropped', id: input.id, leader: 0 }] };
  },
};

export const renamedMessages = {
  ...votesTwice,
  kinds: Object.fromEntries(Object.entries(raft.kinds).map(([kind, use]) => [`${kind}V2`, use])),
  kind: ({ type }) => `${type}V2`,
};

const rename = (from, to) => (each) => (each.timer === from ? { ...each, timer: to } : each);
const renameEffects = ({ state, effects }) => ({
  state,
  effects: effects.map(rename('election', 'campaign')),
});

export const renamedTimer = {
  ...votesTwice,
  timer: (name) => ({ campaign: 'election', heartbeat: 'heartbeat' })[name] ?? null,
  init: (...args) => renameEffects(votesTwice.init(...args)),
  step: (config, state, input) =>
    renameEffects(votesTwice.step(config, state, rename('campaign', 'election')(input))),
};

export const missing = undefined;

export const notAwaited = Promise.resolve(votesTwice);
