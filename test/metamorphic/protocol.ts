/**
 * Wrappers that make other safe choices in the protocol. All but `withQueuedChanges` need a built-in
 * Raft, whose state they keep.
 */
import type { AnyInput, Configuration, PeerConfig, PeerView } from '../../contract/index.ts';
import { standardRules } from '../../raft/core/rules.ts';
import { beginTurn, type Turn } from '../../raft/core/turn.ts';
import { createModernRaftPeer, type RaftMessage, type RaftState } from '../../raft/index.ts';
import { configurationAt } from '../../raft/log/configuration.ts';
import { commitUpTo } from '../../raft/replication/commit.ts';
import { layered, rulesWithout, type AnyPeer } from './layer.ts';

/** Lets `extend` change the state and add effects after each step. */
function extended(peer: AnyPeer, extend: (turn: Turn, input: AnyInput) => void): AnyPeer {
  return {
    ...peer,
    step(config, before, input) {
      const { state, effects } = peer.step(config, before, input);
      const turn = beginTurn(config, standardRules, state as RaftState);
      extend(turn, input);
      return { state: turn.state, effects: [...effects, ...turn.effects] };
    },
  };
}

function configurationOf(config: PeerConfig, state: RaftState, index: number): Configuration {
  return configurationAt(index, state.log, state.snapshot, config.bootstrap).configuration;
}

/** Drops a conflicting suffix from memory at once, and from the disk with the next write. */
export function withEarlyTruncation(peer: AnyPeer): AnyPeer {
  const rules = rulesWithout(peer, 'Log As Written');
  return extended({ ...peer, rules }, ({ config, state }, input) => {
    const message = input.type === 'message' ? (input.message as RaftMessage) : null;
    if (message?.type !== 'AppendEntries' || message.term !== state.term) return;
    const { prevLogIndex, prevLogTerm } = message;
    const own = state.log.entryAt(prevLogIndex);
    if (own === undefined || own.term === prevLogTerm || state.pendingWrites.length > 0) return;
    state.log = state.log.truncateAfter(prevLogIndex - 1);
    state.stableIndex = state.log.lastIndex;
    const newest = configurationAt(prevLogIndex - 1, state.log, state.snapshot, config.bootstrap);
    state.configuration = newest.configuration;
    state.configurationIndex = newest.index;
  });
}

/** A sole voter commits the entry that adds a second one as soon as it is on its own disk. */
export function withSoleVoterCommits(peer: AnyPeer): AnyPeer {
  return extended(peer, (turn) => {
    const { config, state } = turn;
    const { role, configuration, configurationIndex: index, commitIndex, log, term } = state;
    if (role !== 'leader' || index <= commitIndex || index > state.stableIndex) return;
    const previous = configurationOf(config, state, index - 1);
    const isSimple = previous.outgoing.length === 0 && configuration.outgoing.length === 0;
    const wasAlone = String(previous.voters) === String(config.id);
    if (isSimple && wasAlone && log.termAt(index) === term) commitUpTo(turn, index);
  });
}

const eager = createModernRaftPeer({ isChangeOver: () => true }) as unknown as AnyPeer;

function votersIn({ voters, outgoing }: Omit<Configuration, 'learners'>): string {
  return JSON.stringify([voters.toSorted((a, b) => a - b), outgoing]);
}

/** Waits for the previous change only if both that change and the new one alter the voters. */
export function withOverlappingChanges(peer: AnyPeer): AnyPeer {
  return {
    ...peer,
    step(config, before, input) {
      if (input.type !== 'reconfigure') return peer.step(config, before, input);
      const state = before as RaftState;
      const present = votersIn(state.configuration);
      let isSteady = true;
      for (let index = state.commitIndex; index < state.configurationIndex; index++) {
        isSteady &&= votersIn(configurationOf(config, state, index)) === present;
      }
      const keepsVoters = votersIn({ voters: input.voters, outgoing: [] }) === present;
      return (isSteady || keepsVoters ? eager : peer).step(config, before, input);
    },
  };
}

/** Whether a leader has entries of its own term, and has committed none of them. */
function mustWait({ role, commitIndex, term, log }: PeerView): boolean {
  const committedTerm = log.entryAt(commitIndex)?.term ?? log.snapshotTerm;
  return role === 'leader' && log.lastTerm === term && committedTerm !== term;
}

/** A new leader queues a membership change, and starts it in the step of its first commit. */
export function withQueuedChanges(peer: AnyPeer): AnyPeer {
  return layered<{ queued: AnyInput | null }>(peer, {
    initial: { queued: null },
    onInput(turn, input) {
      const { own } = turn;
      if (input.type === 'reconfigure' && own.queued === null && mustWait(turn.view())) {
        own.queued = input;
        return;
      }
      turn.step(input);
      const { queued } = own;
      if (queued === null || mustWait(turn.view())) return;
      own.queued = null;
      turn.step(queued);
    },
  });
}
