/**
 * A starting point for your own Raft. Leader election works (Raft §5.2). Replication (§5.3) is
 * marked "To do", with quotations from the paper.
 *
 * `step` takes one input and returns the next state and a list of effects. It must not read a
 * clock, draw random numbers or do I/O. It must not mutate its arguments either, because the
 * simulator returns to earlier states.
 */
import {
  NONE,
  voteResult,
  type Effect,
  type Input,
  type LogEntry,
  type LogView,
  type Peer,
  type PeerConfig,
  type PeerId,
  type ProgressView,
  type Role,
  type StepResult,
} from 'raft-sim/raft';

export type Message =
  | {
      readonly type: 'RequestVote';
      readonly term: number;
      readonly lastLogIndex: number;
      readonly lastLogTerm: number;
    }
  | { readonly type: 'RequestVoteReply'; readonly term: number; readonly voteGranted: boolean }
  // To do: prevLogIndex, prevLogTerm, entries, leaderCommit, and a reply.
  | { readonly type: 'AppendEntries'; readonly term: number };

export interface State {
  readonly role: Role;
  readonly term: number;
  readonly votedFor: PeerId;
  readonly leader: PeerId;
  /** The servers that have voted for this candidate. */
  readonly votes: readonly PeerId[];
  readonly log: readonly LogEntry[];
  readonly commitIndex: number;
  readonly lastApplied: number;
  /** The replication progress of each server; null unless this server is the leader. */
  readonly progress: readonly (ProgressView | null)[] | null;
  /** The number of writes issued since this server started, and the token of the latest. */
  readonly writes: number;
}

type Result = StepResult<State, Message>;

function step(config: PeerConfig, state: State, input: Input<Message>): Result {
  switch (input.type) {
    case 'timer':
      return input.timer === 'election' ? campaign(config, state) : heartbeat(config, state);
    case 'message':
      return receive(config, state, input.from, input.message);
    case 'persisted':
      // A candidate's own vote counts once it is on disk.
      if (state.role !== 'candidate' || input.token < state.writes) return { state, effects: [] };
      return countVote(config, state, config.id);
    case 'propose':
      // To do: "If command received from client: append entry to local log, respond after entry
      // applied to state machine."
      return { state, effects: [{ type: 'requestDropped', id: input.id, leader: state.leader }] };
    case 'applied':
      return { state: { ...state, lastApplied: input.index }, effects: [] };
    case 'snapshot':
      // To do, last of all: log compaction (§7).
      return { state, effects: [] };
  }
}

/**
 * "To begin an election, a follower increments its current term and transitions to candidate
 * state."
 */
function campaign(config: PeerConfig, state: State): Result {
  const term = state.term + 1;
  const next: State = { ...state, role: 'candidate', term, votedFor: config.id, leader: NONE };
  const saved = saveHardState({ ...next, votes: [] });
  const { index: lastLogIndex, term: lastLogTerm } = lastEntry(state.log);
  const message: Message = { type: 'RequestVote', term, lastLogIndex, lastLogTerm };
  const effects = [
    electionTimer(config),
    ...saved.effects,
    ...broadcast(config, saved.state, message),
  ];
  return { state: saved.state, effects };
}

function receive(config: PeerConfig, old: State, from: PeerId, message: Message): Result {
  const isNewer = message.term > old.term;
  const { state, effects } = isNewer
    ? stepDown(config, old, message.term)
    : { state: old, effects: [] };
  const answer = handleMessage(config, state, from, message);
  return { state: answer.state, effects: [...effects, ...answer.effects] };
}

function handleMessage(config: PeerConfig, state: State, from: PeerId, message: Message): Result {
  switch (message.type) {
    case 'RequestVote':
      return vote(config, state, from, message);
    case 'RequestVoteReply': {
      const counts =
        message.voteGranted && message.term === state.term && state.role === 'candidate';
      return counts ? countVote(config, state, from) : { state, effects: [] };
    }
    case 'AppendEntries':
      if (message.term < state.term) return { state, effects: [] };
      // To do: "Reply false if log doesn't contain an entry at prevLogIndex whose term matches
      // prevLogTerm", and the rest of "Receiver implementation" in figure 2.
      return {
        state: { ...state, role: 'follower', leader: from },
        effects: [electionTimer(config)],
      };
  }
}

function vote(
  config: PeerConfig,
  state: State,
  candidate: PeerId,
  { term, lastLogIndex, lastLogTerm }: Extract<Message, { type: 'RequestVote' }>,
): Result {
  const last = lastEntry(state.log);
  const isUpToDate =
    lastLogTerm > last.term || (lastLogTerm === last.term && lastLogIndex >= last.index);
  // THE PLANTED BUG, which the property test and `fuzz` find. "Each server will vote for at most one
  // candidate in a given term." To fix it, use this line instead of the one after it:
  // const isFree = state.votedFor === NONE || state.votedFor === candidate;
  const isFree = true;
  const voteGranted = term === state.term && isUpToDate && isFree;
  const saved = voteGranted
    ? saveHardState({ ...state, votedFor: candidate })
    : { state, effects: [] };
  const reply: Message = { type: 'RequestVoteReply', term: state.term, voteGranted };
  const effects = [...saved.effects, send(saved.state, candidate, reply)];
  return {
    state: saved.state,
    effects: voteGranted ? [electionTimer(config), ...effects] : effects,
  };
}

function countVote(config: PeerConfig, state: State, from: PeerId): Result {
  const votes = [...state.votes, from];
  const result = voteResult(config.bootstrap, (id) => (votes.includes(id) ? true : undefined));
  if (result !== 'won') return { state: { ...state, votes }, effects: [] };
  const nextIndex = state.log.length + 1;
  const progress = [null, ...config.peers.map(() => ({ matchIndex: 0, nextIndex }))];
  return heartbeat(config, { ...state, votes, role: 'leader', leader: config.id, progress });
}

/** "Leaders send periodic heartbeats to all followers in order to maintain their authority." */
function heartbeat(config: PeerConfig, state: State): Result {
  if (state.role !== 'leader') return { state, effects: [] };
  const { heartbeatUs } = config;
  const again = {
    type: 'setTimer',
    timer: 'heartbeat',
    minUs: heartbeatUs,
    maxUs: heartbeatUs,
  } as const;
  // To do: "If last log index ≥ nextIndex for a follower: send AppendEntries RPC with log entries
  // starting at nextIndex." And: "If there exists an N such that N > commitIndex, a majority of
  // matchIndex[i] ≥ N, and log[N].term == currentTerm: set commitIndex = N."
  const message: Message = { type: 'AppendEntries', term: state.term };
  const effects = [{ type: 'cancelTimer', timer: 'election' } as const, again];
  return { state, effects: [...effects, ...broadcast(config, state, message)] };
}

/**
 * "If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to
 * follower."
 */
function stepDown(config: PeerConfig, state: State, term: number): Result {
  const next: State = {
    ...state,
    role: 'follower',
    term,
    votedFor: NONE,
    leader: NONE,
    progress: null,
  };
  const saved = saveHardState(next);
  if (state.role !== 'leader') return saved;
  const timers = [{ type: 'cancelTimer', timer: 'heartbeat' } as const, electionTimer(config)];
  return { state: saved.state, effects: [...timers, ...saved.effects] };
}

/**
 * Persists the term and the vote "before responding to RPCs". Every later message waits for this
 * write.
 */
function saveHardState(state: State): Result {
  const token = state.writes + 1;
  const { term, votedFor } = state;
  return {
    state: { ...state, writes: token },
    effects: [{ type: 'saveHardState', token, term, votedFor }],
  };
}

function send(state: State, to: PeerId, message: Message): Effect<Message> {
  return { type: 'send', to, message, requires: state.writes };
}

function broadcast(config: PeerConfig, state: State, message: Message): Effect<Message>[] {
  return config.peers.filter((id) => id !== config.id).map((id) => send(state, id, message));
}

function electionTimer(config: PeerConfig): Effect<Message> {
  const { electionTimeoutMinUs: minUs, electionTimeoutMaxUs: maxUs } = config;
  return { type: 'setTimer', timer: 'election', minUs, maxUs };
}

function lastEntry(log: readonly LogEntry[]): { readonly index: number; readonly term: number } {
  return { index: log.length, term: log.at(-1)?.term ?? 0 };
}

function logView(log: readonly LogEntry[]): LogView {
  const { index: lastIndex, term: lastTerm } = lastEntry(log);
  return { snapshotIndex: 0, snapshotTerm: 0, lastIndex, lastTerm, entryAt: (i) => log[i - 1] };
}

/** One short line for traces and counterexamples. */
function describe(message: Message): string {
  const head = `${message.type} t${message.term}`;
  switch (message.type) {
    case 'RequestVote':
      return `${head} last ${message.lastLogIndex}/${message.lastLogTerm}`;
    case 'RequestVoteReply':
      return `${head} ${message.voteGranted ? 'granted' : 'denied'}`;
    case 'AppendEntries':
      return head;
  }
}

export const raft: Peer<State, Message> = {
  name: 'my-raft',
  init: (config, { term, votedFor, entries }) => ({
    state: {
      role: 'follower',
      term,
      votedFor,
      leader: NONE,
      votes: [],
      log: entries,
      commitIndex: 0,
      lastApplied: 0,
      progress: null,
      writes: 0,
    },
    effects: [electionTimer(config)],
  }),
  step,
  // The simulator calls this after every step, and `{ ...state }` would slow down the whole run.
  view({ role, term, votedFor, leader, log, commitIndex, lastApplied, progress }) {
    return { role, term, votedFor, leader, log: logView(log), commitIndex, lastApplied, progress };
  },
  kinds: {
    RequestVote: 'vote request',
    RequestVoteReply: 'vote reply',
    AppendEntries: 'append',
  },
  describe,
  // What a message asserts about its sender. That must be on disk before the message is sent.
  claims(message, from, to) {
    const { type, term } = message;
    // To do: a follower that accepts entries claims `match`, the last index at which its log agrees
    // with the leader's.
    if (type === 'RequestVote') return { term, vote: from };
    return type === 'RequestVoteReply' && message.voteGranted ? { term, vote: to } : { term };
  },
};
