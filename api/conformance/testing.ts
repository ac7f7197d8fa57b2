/** Buggy peers for the cases that no planted bug fails, to show that those cases can fail. */
import type { Input, Peer, PeerConfig } from '../../contract/index.ts';
import {
  createModernRaftPeer,
  createRaftPeer,
  modernRaft,
  raft,
  type RaftMessage,
  type RaftState,
} from '../../raft/index.ts';
import { timeoutNow } from '../../raft/messages/messages.ts';
import { configured, rewriting } from '../../scenarios/bugs/planting.ts';
import { hasty } from '../../test/peers/operated.ts';
import { preVoting } from '../../test/peers/pre-vote.ts';
import { ignoring } from '../../test/peers/refused-writes.ts';

type Modern = typeof modernRaft;
type Operated = Input<RaftMessage, 'transfer' | 'reconfigure'>;

/** Learners vote for any candidate, and may lead. */
const equals = createModernRaftPeer({
  groupsToWin: ({ voters, learners }) => [[...voters, ...learners]],
  mayStand: () => true,
});

/** `peer`, changed to send TimeoutNow at once whenever `mayTell` allows it. */
function handingOver(peer: Modern, mayTell: (config: PeerConfig, to: number) => boolean): Modern {
  return {
    ...peer,
    step(config: PeerConfig, state: RaftState, input: Operated) {
      if (input.type !== 'transfer') return peer.step(config, state, input);
      const { to } = input;
      const tells = state.role === 'leader' && mayTell(config, to);
      const message = timeoutNow(state.term);
      return { state, effects: tells ? [{ type: 'send', to, message, requires: 0 }] : [] };
    },
  };
}

/** `modernRaft` whose leaders send nothing to learners. */
const starving: Modern = {
  ...modernRaft,
  step(config, before, input) {
    const { state, effects } = modernRaft.step(config, before, input);
    const { learners } = state.configuration;
    return {
      state,
      effects: effects.filter(({ type, ...rest }) => {
        return type !== 'send' || !('to' in rest) || !learners.includes(rest.to);
      }),
    };
  },
};

/** The first two servers to pass the commit index keep their ranks, even if others overtake them. */
function rankingOnce(): Modern {
  let ranked = 0;
  const inner = createModernRaftPeer({
    quorumMatchIndex: (ascending) => Math.max(ranked, ascending[(ascending.length - 1) >> 1]!),
  });
  return {
    ...inner,
    step(config, before: RaftState & { ranks?: number[] }, input) {
      const { progress, commitIndex, ranks = [] } = before;
      const matchOf = (id: number): number => progress?.[id]?.matchIndex ?? 0;
      const ahead = config.peers.filter((id) => matchOf(id) > commitIndex);
      const kept = [...new Set([...ranks.filter((id) => ahead.includes(id)), ...ahead])];
      ranked = 0;
      if (input.type === 'message' && kept.length === 2 && !kept.includes(input.from)) {
        const { message } = input;
        if (message.type === 'AppendEntriesReply' && message.success)
          ranked = Math.min(matchOf(kept[1]!), message.matchIndex);
      }
      const { state, effects } = inner.step(config, before, input);
      return { state: { ...state, ranks: kept }, effects };
    },
  };
}

const { options } = modernRaft;

export const MISTAKES: Readonly<Record<string, Peer>> = {
  'term and vote are written in each step': createRaftPeer({ mustSaveHardState: () => true }),
  'voters are ranked once for each commit': rankingOnce(),
  'no snapshot is installed': createRaftPeer({ isSnapshotStale: () => true }),
  'heartbeats are sent twice': rewriting(raft, (effect) =>
    effect.type === 'send' && raft.kind(effect.message) === 'Heartbeat'
      ? [effect, effect]
      : [effect],
  ),
  'one message too many is sent ahead': configured(raft, ({ maxInflight }) => ({
    maxInflight: maxInflight + 1,
  })),
  'the limit of entries is taken for bytes': configured(raft, ({ maxEntriesPerMessage }) => ({
    maxEntriesPerMessage: Math.ceil(maxEntriesPerMessage / 8),
  })),
  'learners get nothing': starving,
  'learners elect and lead': equals,
  'anybody is told to take over': handingOver(equals, ({ id }, to) => to !== id),
  'a leader tells itself to take over': handingOver(modernRaft, () => true),
  'nobody is told to take over': handingOver(modernRaft, () => false),
  'a successor is told before it has the log': createModernRaftPeer({
    isCaughtUp: () => true,
  }),
  'pre-votes are never asked for': {
    ...modernRaft,
    options: { ...options, preVote: { default: false } },
  } as Peer,
  'pre-votes are granted while there is a leader': preVoting,
  'reads are answered from memory': hasty,
  'refused writes are taken for done': ignoring,
};
