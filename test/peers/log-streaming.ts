/**
 * Log shipping that relies on connections. The fixed primary, n1, streams each durable entry to
 * each follower once, and never retransmits on a timer. A follower silently ignores entries that do
 * not continue its log.
 *
 * This makes progress only if connections preserve order and report every loss. When a send fails,
 * the primary starts a new round with that follower by asking for its log length.
 */
import {
  committedIndex,
  NONE,
  votersOnly,
  type Effect,
  type Input,
  type LogEntry,
  type Peer,
  type PeerConfig,
  type PeerId,
  type StepResult,
  type WriteToken,
} from '../../contract/index.ts';

interface Common {
  readonly term: number;
  /** Counts the rounds between primary and follower in this term. */
  readonly round: number;
}

type Message =
  | (Common & { readonly type: 'Hello' })
  /** The length of the follower's durable log. */
  | (Common & { readonly type: 'Have'; readonly length: number })
  /** The entries after index `after`, and the commit index. */
  | (Common & {
      readonly type: 'Stream';
      readonly after: number;
      readonly entries: readonly LogEntry[];
      readonly commit: number;
    });

/** What the primary knows of a follower. */
interface Follower {
  readonly round: number;
  /** The length of the log sent so far, or null until the follower reports its length. */
  readonly sent: number | null;
  readonly held: number;
}

interface State {
  readonly term: number;
  readonly leads: boolean;
  readonly log: readonly LogEntry[];
  /** How much of the log is durable here. */
  readonly stable: number;
  readonly commit: number;
  readonly applied: number;
  readonly tokens: WriteToken;
  /** The log length that each pending write makes durable. */
  readonly writing: readonly (readonly [token: WriteToken, length: number])[];
  /** By peer id. */
  readonly followers: Readonly<Record<PeerId, Follower>>;
}

type Result = StepResult<State, Message>;

const PRIMARY = 1;

function send(to: PeerId, message: Message, requires: WriteToken): Effect<Message> {
  return { type: 'send', to, message, requires };
}

/** Starts a new round by asking a follower for its log length. */
function greet(state: State, to: PeerId): Result {
  const { term } = state;
  const { round, held } = state.followers[to] ?? { round: 0, held: 0 };
  const follower = { round: round + 1, sent: null, held };
  return {
    state: { ...state, followers: { ...state.followers, [to]: follower } },
    effects: [send(to, { type: 'Hello', term, round: round + 1 }, state.tokens)],
  };
}

/** Sends a follower any new entries. With `commits`, sends the commit index even without any. */
function stream(state: State, to: PeerId, commits: boolean): Result {
  const { term, stable, commit, log } = state;
  const follower = state.followers[to];
  if (follower === undefined || follower.sent === null) return { state, effects: [] };
  if (follower.sent === stable && !commits) return { state, effects: [] };
  const after = follower.sent;
  const entries = log.slice(after, stable);
  const followers = { ...state.followers, [to]: { ...follower, sent: stable } };
  const message = { type: 'Stream', term, round: follower.round, after, entries, commit } as const;
  return { state: { ...state, followers }, effects: [send(to, message, 0)] };
}

function commitUpTo(state: State, seen: number): Result {
  const commit = Math.min(seen, state.log.length);
  if (commit <= state.commit) return { state, effects: [] };
  const entries = state.log.slice(state.commit, commit);
  return {
    state: { ...state, commit },
    effects: [{ type: 'apply', first: state.commit + 1, entries }],
  };
}

/** On the primary, after more entries became durable on any server: commits and streams them. */
function advance({ peers }: PeerConfig, before: State): Result {
  const heldBy = (id: PeerId): number =>
    id === PRIMARY ? before.stable : (before.followers[id]?.held ?? 0);
  const committed = commitUpTo(before, committedIndex(votersOnly(peers), heldBy));
  const commits = committed.state.commit > before.commit;
  return peers.reduce<Result>(({ state, effects }, id) => {
    const { state: next, effects: more } = stream(state, id, commits);
    return { state: next, effects: [...effects, ...more] };
  }, committed);
}

function append(state: State, entries: readonly LogEntry[]): Result {
  if (entries.length === 0) return { state, effects: [] };
  const token = state.tokens + 1;
  const log = [...state.log, ...entries];
  const writing = [...state.writing, [token, log.length] as const];
  return {
    state: { ...state, log, tokens: token, writing },
    effects: [{ type: 'appendEntries', token, after: state.log.length, entries }],
  };
}

function adopt(state: State, term: number): Result {
  if (term === state.term) return { state, effects: [] };
  const token = state.tokens + 1;
  return {
    state: {
      ...state,
      term,
      tokens: token,
      writing: [...state.writing, [token, state.log.length]],
    },
    effects: [{ type: 'saveHardState', token, term, votedFor: PRIMARY }],
  };
}

function onMessage(config: PeerConfig, state: State, from: PeerId, message: Message): Result {
  const { term, round } = message;
  if (message.type === 'Have') {
    const follower = state.followers[from];
    if (term !== state.term || follower === undefined) return { state, effects: [] };
    const { length } = message;
    const answersGreeting = follower.round === round && follower.sent === null;
    const sent = answersGreeting ? length : follower.sent;
    const next = { ...follower, sent, held: Math.max(follower.held, length) };
    const known = { ...state, followers: { ...state.followers, [from]: next } };
    // A follower that has just answered a Hello may not know the commit index.
    const greeted = answersGreeting ? stream(known, from, true) : { state: known, effects: [] };
    const advanced = advance(config, greeted.state);
    return { state: advanced.state, effects: [...greeted.effects, ...advanced.effects] };
  }
  const isGap = message.type === 'Stream' && message.after !== state.log.length;
  if (term < state.term || isGap) return { state, effects: [] };
  const adopted = adopt(state, term);
  const news = message.type === 'Stream' ? message.entries : [];
  const grown = append(adopted.state, news);
  const commit = message.type === 'Stream' ? message.commit : 0;
  const committed = commitUpTo(grown.state, commit);
  const effects = [...adopted.effects, ...grown.effects, ...committed.effects];
  if (message.type === 'Hello' || news.length > 0) {
    const { length } = committed.state.log;
    const have = { type: 'Have', term, round, length } as const;
    effects.push(send(from, have, committed.state.tokens));
  }
  return { state: committed.state, effects };
}

function onPersisted(config: PeerConfig, before: State, token: WriteToken): Result {
  const done = before.writing.filter(([written]) => written <= token);
  const stable = done.at(-1)?.[1] ?? before.stable;
  const state = { ...before, stable, writing: before.writing.slice(done.length) };
  if (config.id !== PRIMARY) return { state, effects: [] };
  if (state.leads) return advance(config, state);
  // Its new term is durable.
  const others = config.peers.filter((id) => id !== PRIMARY);
  return others.reduce<Result>(
    (result, id) => {
      const greeted = greet(result.state, id);
      return { state: greeted.state, effects: [...result.effects, ...greeted.effects] };
    },
    advance(config, { ...state, leads: true }),
  );
}

function step(config: PeerConfig, state: State, input: Input<Message, 'sendFailed'>): Result {
  switch (input.type) {
    case 'timer':
      return adopt(state, state.term + 1);
    case 'propose': {
      const { id, command } = input;
      if (!state.leads) {
        return { state, effects: [{ type: 'requestDropped', id, leader: PRIMARY }] };
      }
      const grown = append(state, [{ term: state.term, command }]);
      const { length: index } = grown.state.log;
      const accepted = { type: 'proposalAccepted', id, index, term: state.term } as const;
      return { state: grown.state, effects: [...grown.effects, accepted] };
    }
    case 'message':
      return onMessage(config, state, input.from, input.message);
    case 'sendFailed': {
      const { to, message } = input;
      // Failures from earlier rounds belong to a break that was already handled. Followers wait for
      // the next Hello.
      const isNews = state.leads && state.followers[to]?.round === message.round;
      return isNews ? greet(state, to) : { state, effects: [] };
    }
    case 'persisted':
      return onPersisted(config, state, input.token);
    case 'applied':
      return { state: { ...state, applied: input.index }, effects: [] };
    case 'snapshot':
      return { state, effects: [] };
  }
}

export const logStreaming: Peer<State, Message, 'sendFailed'> = {
  name: 'log-streaming',
  inputs: ['sendFailed'],
  init({ id }, { term, entries }) {
    const state: State = {
      term,
      leads: false,
      log: entries,
      stable: entries.length,
      commit: 0,
      applied: 0,
      tokens: 0,
      writing: [],
      followers: {},
    };
    const start = { type: 'setTimer', timer: 'start', minUs: 1_000, maxUs: 20_000 } as const;
    return { state, effects: id === PRIMARY ? [start] : [] };
  },
  step,
  view: ({ log, term, leads, commit, applied }) => ({
    role: leads ? 'leader' : 'follower',
    term,
    votedFor: term > 0 ? PRIMARY : NONE,
    leader: PRIMARY,
    commitIndex: commit,
    lastApplied: applied,
    log: {
      snapshotIndex: 0,
      snapshotTerm: 0,
      lastIndex: log.length,
      lastTerm: log.at(-1)?.term ?? 0,
      entryAt: (index) => log[index - 1],
    },
    progress: null,
  }),
  kinds: { Hello: null, Have: null, Stream: null },
  claims: ({ term, ...message }) =>
    message.type === 'Have' ? { term, match: message.length } : { term },
};
