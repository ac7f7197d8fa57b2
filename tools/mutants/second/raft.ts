/**
 * A second Raft, written from the manual without sight of the built-in ones. It has elections,
 * replication with conflict hints, snapshots, ReadIndex reads and changes of one voter at a time.
 *
 * Each step works on a shallow copy of the state, and replaces nested values instead of changing them.
 * The file imports only types, so that a mutated copy can be loaded from anywhere.
 */
import type {
  Claims,
  Configuration,
  Durable,
  Effect,
  Input,
  LogEntry,
  Peer,
  PeerConfig,
  PeerId,
  PeerView,
  RequestId,
  Role,
  Snapshot,
  StepResult,
} from '../../../contract/peer.ts';

const NOBODY = 0;

interface Vote {
  type: 'Vote';
  term: number;
  lastIndex: number;
  lastTerm: number;
}

interface VoteReply {
  type: 'VoteReply';
  term: number;
  granted: boolean;
}

interface Append {
  type: 'Append';
  term: number;
  prevIndex: number;
  prevTerm: number;
  entries: readonly LogEntry[];
  commit: number;
  round: number;
}

interface Install {
  type: 'Install';
  term: number;
  snapshot: Snapshot;
  round: number;
}

interface Success {
  type: 'Appended' | 'Installed';
  term: number;
  match: number;
  round: number;
}

interface Rejection {
  type: 'Rejected';
  term: number;
  prevIndex: number;
  /** The follower's term at `prevIndex`, or 0 if its log is too short. */
  conflictTerm: number;
  /** The follower's first index of that term, or the index after its log. */
  conflictIndex: number;
  round: number;
}

/** Tells a deposed leader about the newer term. */
interface Outdated {
  type: 'Outdated';
  term: number;
}

type Message = Vote | VoteReply | Append | Install | Success | Rejection | Outdated;
type Optional = 'read' | 'reconfigure';

/** What a leader knows about a server, which may be itself. */
interface Progress {
  readonly matchIndex: number;
  readonly nextIndex: number;
  /** Whether entries or a snapshot are on their way to it. */
  readonly busy: boolean;
  /** The latest round of reads that it has confirmed. */
  readonly round: number;
  /** Whether it has replied since the leader last checked its quorum. */
  readonly active: boolean;
}

interface State {
  role: Role;
  term: number;
  votedFor: PeerId;
  leader: PeerId;
  /** Until the first compaction, this is an empty snapshot with the initial configuration. */
  snapshot: Snapshot;
  entries: readonly LogEntry[];
  /** The newest configuration in the log. */
  configuration: Configuration;
  commitIndex: number;
  lastApplied: number;
  /** The token of the latest write. */
  token: number;
  /** The token of the write that holds a candidate's own vote. */
  voteToken: number;
  votes: readonly PeerId[];
  progress: readonly (Progress | null)[];
  /** The leader's own entries that are not durable yet. */
  unsynced: readonly { token: number; index: number }[];
  /** The accepted requests that are not committed yet. */
  calls: readonly { id: RequestId; index: number }[];
  round: number;
  reads: readonly { id: RequestId; round: number }[];
}

/** A server during one step. */
interface Server {
  readonly config: PeerConfig;
  readonly state: State;
  readonly effects: Effect<Message>[];
}

// The log

function lastIndex(state: State): number {
  return state.snapshot.index + state.entries.length;
}

function entryAt(state: State, index: number): LogEntry | undefined {
  return state.entries[index - state.snapshot.index - 1];
}

/** Returns 0 for an index before the snapshot or after the log. */
function termAt(state: State, index: number): number {
  if (index === state.snapshot.index) return state.snapshot.term;
  return entryAt(state, index)?.term ?? 0;
}

function lastTerm(state: State): number {
  return termAt(state, lastIndex(state));
}

/** Returns the entries after the index `after`, up to and including `through`. */
function entriesBetween(state: State, after: number, through: number): readonly LogEntry[] {
  return state.entries.slice(after - state.snapshot.index, through - state.snapshot.index);
}

/** Returns the index at which the term of the entry at `index` begins. */
function startOfTerm(state: State, index: number): number {
  const term = termAt(state, index);
  return state.snapshot.index + 1 + state.entries.findIndex((entry) => entry.term === term);
}

function endOfTerm(state: State, term: number): number | null {
  const position = state.entries.findLastIndex((entry) => entry.term === term);
  return position < 0 ? null : state.snapshot.index + 1 + position;
}

// Configurations

/** Returns the configuration in effect at `upTo`, with the index of its entry or snapshot. */
function configurationAt(state: State, upTo: number): { index: number; value: Configuration } {
  for (let index = upTo; index > state.snapshot.index; index--) {
    const entry = entryAt(state, index)!;
    if (entry.kind === 'config') return { index, value: entry.configuration };
  }
  return { index: state.snapshot.index, value: state.snapshot.configuration! };
}

function refreshConfiguration(state: State): void {
  state.configuration = configurationAt(state, lastIndex(state)).value;
}

function isChanging(state: State): boolean {
  return configurationAt(state, lastIndex(state)).index > state.commitIndex;
}

function isVoter(state: State, id: PeerId): boolean {
  return state.configuration.voters.includes(id);
}

function followers({ config, state }: Server): PeerId[] {
  const { voters, learners } = state.configuration;
  return [...voters, ...learners].filter((id) => id !== config.id);
}

function hasQuorum(state: State, agrees: (id: PeerId) => boolean): boolean {
  const { voters } = state.configuration;
  return voters.filter(agrees).length > voters.length / 2;
}

// The disk, the network and timers

function nextToken(state: State): number {
  state.token += 1;
  return state.token;
}

function saveTermAndVote({ state, effects }: Server): void {
  const { term, votedFor } = state;
  effects.push({ type: 'saveHardState', token: nextToken(state), term, votedFor });
}

/** Replaces everything after the index `after`, in memory and on disk. */
function writeEntries(
  { state, effects }: Server,
  after: number,
  entries: readonly LogEntry[],
): void {
  state.entries = [...entriesBetween(state, state.snapshot.index, after), ...entries];
  refreshConfiguration(state);
  effects.push({ type: 'appendEntries', token: nextToken(state), after, entries });
}

/** Stores a snapshot. Later entries stay only if the log agrees with it. */
function writeSnapshot({ state, effects }: Server, snapshot: Snapshot): void {
  const agrees = termAt(state, snapshot.index) === snapshot.term;
  state.entries = agrees ? entriesBetween(state, snapshot.index, lastIndex(state)) : [];
  state.snapshot = snapshot;
  refreshConfiguration(state);
  effects.push({ type: 'saveSnapshot', token: nextToken(state), snapshot });
}

/** Every message waits for all earlier writes. */
function send({ state, effects }: Server, to: PeerId, message: Message): void {
  effects.push({ type: 'send', to, message, requires: state.token });
}

function setTimer({ effects }: Server, timer: string, minUs: number, maxUs: number): void {
  effects.push({ type: 'setTimer', timer, minUs, maxUs });
}

function resetElectionTimer(server: Server): void {
  const { electionTimeoutMinUs, electionTimeoutMaxUs } = server.config;
  setTimer(server, 'election', electionTimeoutMinUs, electionTimeoutMaxUs);
}

/** A leader uses its election timer to check that it still has a quorum. */
function scheduleQuorumCheck(server: Server): void {
  const periodUs = 2 * server.config.electionTimeoutMaxUs;
  setTimer(server, 'election', periodUs, periodUs);
}

function scheduleHeartbeat(server: Server): void {
  setTimer(server, 'heartbeat', server.config.heartbeatUs, server.config.heartbeatUs);
}

// Roles and elections

function becomeFollower(server: Server, leader: PeerId): void {
  const { state } = server;
  state.leader = leader;
  if (state.role === 'leader') {
    abandonRequests(server);
    server.effects.push({ type: 'cancelTimer', timer: 'heartbeat' });
    resetElectionTimer(server);
  }
  state.role = 'follower';
}

function adoptTerm(server: Server, term: number): void {
  server.state.term = term;
  server.state.votedFor = NOBODY;
  saveTermAndVote(server);
  becomeFollower(server, NOBODY);
}

/** A removed voter may be needed until its removal is committed (dissertation §4.2.2). */
function mayCampaign({ config, state }: Server): boolean {
  if (isVoter(state, config.id)) return true;
  if (!isChanging(state)) return false;
  const { index } = configurationAt(state, lastIndex(state));
  return configurationAt(state, index - 1).value.voters.includes(config.id);
}

function onElectionTimeout(server: Server): void {
  server.state.leader = NOBODY;
  resetElectionTimer(server);
  if (mayCampaign(server)) startElection(server);
}

function startElection(server: Server): void {
  const { config, state } = server;
  state.role = 'candidate';
  state.term += 1;
  state.votedFor = config.id;
  state.votes = [];
  saveTermAndVote(server);
  state.voteToken = state.token;
  const request: Vote = {
    type: 'Vote',
    term: state.term,
    lastIndex: lastIndex(state),
    lastTerm: lastTerm(state),
  };
  for (const id of state.configuration.voters) {
    if (id !== config.id) send(server, id, request);
  }
}

/** A server that is no voter must not depose a working leader (dissertation §4.2.3). */
function isDisruptive(state: State, candidate: PeerId): boolean {
  return state.leader !== NOBODY && !isVoter(state, candidate);
}

function isUpToDate(state: State, request: Vote): boolean {
  if (request.lastTerm !== lastTerm(state)) return request.lastTerm > lastTerm(state);
  return request.lastIndex >= lastIndex(state);
}

function onVote(server: Server, from: PeerId, request: Vote): void {
  const { state } = server;
  const isFree = state.votedFor === NOBODY || state.votedFor === from;
  const granted = isFree && isUpToDate(state, request);
  if (granted) {
    state.votedFor = from;
    saveTermAndVote(server);
    resetElectionTimer(server);
  }
  send(server, from, { type: 'VoteReply', term: state.term, granted });
}

function countVote(server: Server, from: PeerId): void {
  const { state } = server;
  if (state.role !== 'candidate') return;
  state.votes = [...state.votes, from];
  if (hasQuorum(state, (id) => state.votes.includes(id))) becomeLeader(server);
}

function becomeLeader(server: Server): void {
  const { config, state } = server;
  state.role = 'leader';
  state.leader = config.id;
  state.progress = [];
  state.unsynced = [];
  trackMembers(server);
  if (config.noopOnElection) appendOwn(server, { term: state.term, kind: 'noop' });
  scheduleQuorumCheck(server);
  onHeartbeat(server);
}

/** A leader that has not heard from a quorum steps down (dissertation §6.2). */
function checkQuorum(server: Server): void {
  const { config, state } = server;
  if (!hasQuorum(state, (id) => id === config.id || progressOf(state, id)!.active)) {
    becomeFollower(server, NOBODY);
    return;
  }
  for (const id of followers(server)) updateProgress(state, id, { active: false });
  scheduleQuorumCheck(server);
}

// Replication at the leader

function progressOf(state: State, id: PeerId): Progress | null {
  return state.progress[id] ?? null;
}

function updateProgress(state: State, id: PeerId, change: Partial<Progress>): void {
  state.progress = state.progress.with(id, { ...progressOf(state, id)!, ...change });
}

/** Starts to track new members, and forgets removed ones. */
function trackMembers(server: Server): void {
  const { config, state } = server;
  const tracked = [config.id, ...followers(server)];
  const nextIndex = lastIndex(state) + 1;
  const initial: Progress = { matchIndex: 0, nextIndex, busy: false, round: 0, active: true };
  state.progress = [NOBODY, ...config.peers].map((id) =>
    tracked.includes(id) ? (progressOf(state, id) ?? initial) : null,
  );
}

function appendOwn(server: Server, entry: LogEntry): void {
  const { state } = server;
  writeEntries(server, lastIndex(state), [entry]);
  state.unsynced = [...state.unsynced, { token: state.token, index: lastIndex(state) }];
  if (entry.kind === 'config') trackMembers(server);
}

function sendEntries(server: Server, to: PeerId, limit: number): void {
  const { state } = server;
  const { term, round, commitIndex: commit } = state;
  const prevIndex = progressOf(state, to)!.nextIndex - 1;
  const prevTerm = termAt(state, prevIndex);
  const entries = entriesBetween(state, prevIndex, prevIndex + limit);
  send(server, to, { type: 'Append', term, prevIndex, prevTerm, entries, commit, round });
  if (entries.length > 0) updateProgress(state, to, { busy: true });
}

function sendSnapshot(server: Server, to: PeerId): void {
  const { term, snapshot, round } = server.state;
  send(server, to, { type: 'Install', term, snapshot, round });
  updateProgress(server.state, to, { busy: true });
}

function replicateTo(server: Server, to: PeerId): void {
  const { config, state } = server;
  if (progressOf(state, to)!.nextIndex <= state.snapshot.index) sendSnapshot(server, to);
  else sendEntries(server, to, config.maxEntriesPerMessage);
}

function broadcast(server: Server): void {
  for (const id of followers(server)) replicateTo(server, id);
}

/** Sends to each follower that lacks entries and has none on their way. */
function replicateToIdle(server: Server): void {
  for (const id of followers(server)) {
    const { busy, nextIndex } = progressOf(server.state, id)!;
    if (!busy && nextIndex <= lastIndex(server.state)) replicateTo(server, id);
  }
}

/** A heartbeat also repeats whatever has not been acknowledged. */
function onHeartbeat(server: Server): void {
  broadcast(server);
  scheduleHeartbeat(server);
}

function onReply(server: Server, from: PeerId, reply: Success | Rejection): void {
  const { state } = server;
  const progress = progressOf(state, from);
  if (state.role !== 'leader' || progress === null) return;
  updateProgress(state, from, { active: true, round: Math.max(progress.round, reply.round) });
  if (reply.type === 'Rejected') onRejection(server, from, reply);
  else onSuccess(server, from, reply.match);
  releaseReads(server);
}

function onSuccess(server: Server, from: PeerId, match: number): void {
  if (match <= progressOf(server.state, from)!.matchIndex) return;
  updateProgress(server.state, from, { matchIndex: match, nextIndex: match + 1, busy: false });
  replicateToIdle(server);
  advanceCommit(server);
}

/** Skips the follower's whole conflicting term, except for the part that the leader has too. */
function indexToRetry(state: State, rejection: Rejection): number {
  const shared = endOfTerm(state, rejection.conflictTerm);
  return shared === null ? rejection.conflictIndex : shared + 1;
}

function onRejection(server: Server, from: PeerId, rejection: Rejection): void {
  const { state } = server;
  const { matchIndex, nextIndex } = progressOf(state, from)!;
  const isStale = rejection.prevIndex !== nextIndex - 1 || rejection.prevIndex <= matchIndex;
  if (isStale) return;
  const retry = Math.max(matchIndex + 1, indexToRetry(state, rejection));
  updateProgress(state, from, { nextIndex: retry });
  replicateTo(server, from);
}

/** A server counts its own vote and its own entries only once they are durable. */
function onPersisted(server: Server, token: number): void {
  const { config, state } = server;
  if (token >= state.voteToken) countVote(server, config.id);
  if (state.role !== 'leader') return;
  const synced = state.unsynced.findLast((write) => write.token <= token);
  if (synced === undefined) return;
  state.unsynced = state.unsynced.filter((write) => write.token > token);
  updateProgress(state, config.id, { matchIndex: synced.index, nextIndex: synced.index + 1 });
  advanceCommit(server);
  releaseReads(server);
}

function quorumIndex(state: State): number {
  const matches = state.configuration.voters.map((id) => progressOf(state, id)!.matchIndex);
  return matches.sort((a, b) => b - a)[Math.floor(matches.length / 2)]!;
}

function advanceCommit(server: Server): void {
  const { config, state } = server;
  const index = quorumIndex(state);
  if (termAt(state, index) !== state.term) return;
  commitUpTo(server, index);
  acknowledgeCalls(server);
  if (!isVoter(state, config.id) && !isChanging(state)) {
    broadcast(server);
    becomeFollower(server, NOBODY);
  }
}

function commitUpTo({ state, effects }: Server, index: number): void {
  if (index <= state.commitIndex) return;
  const entries = entriesBetween(state, state.commitIndex, index);
  effects.push({ type: 'apply', first: state.commitIndex + 1, entries });
  state.commitIndex = index;
}

// Replication at a follower

function followLeader(server: Server, leader: PeerId): void {
  becomeFollower(server, leader);
  resetElectionTimer(server);
}

function rejectAppend(server: Server, leader: PeerId, { term, prevIndex, round }: Append): void {
  const { state } = server;
  const conflictTerm = termAt(state, prevIndex);
  const conflictIndex =
    prevIndex > lastIndex(state) ? lastIndex(state) + 1 : startOfTerm(state, prevIndex);
  send(server, leader, { type: 'Rejected', term, prevIndex, conflictTerm, conflictIndex, round });
}

/** Entries that the snapshot covers are committed, so they agree with those of any leader. */
function holds(state: State, index: number, term: number): boolean {
  return index <= state.snapshot.index || termAt(state, index) === term;
}

/** Writes from the first entry that differs, so that a late message truncates nothing. */
function mergeEntries(server: Server, { prevIndex, entries }: Append): void {
  const known = entries.findIndex(({ term }, i) => !holds(server.state, prevIndex + 1 + i, term));
  if (known >= 0) writeEntries(server, prevIndex + known, entries.slice(known));
}

function onAppend(server: Server, from: PeerId, request: Append): void {
  followLeader(server, from);
  if (!holds(server.state, request.prevIndex, request.prevTerm)) {
    rejectAppend(server, from, request);
    return;
  }
  mergeEntries(server, request);
  const match = request.prevIndex + request.entries.length;
  commitUpTo(server, Math.min(request.commit, match));
  send(server, from, { type: 'Appended', term: request.term, match, round: request.round });
}

// Snapshots

function onInstall(server: Server, from: PeerId, { term, snapshot, round }: Install): void {
  followLeader(server, from);
  if (snapshot.index > server.state.commitIndex) {
    writeSnapshot(server, snapshot);
    server.state.commitIndex = snapshot.index;
    server.effects.push({ type: 'applySnapshot', snapshot });
  }
  send(server, from, { type: 'Installed', term, match: snapshot.index, round });
}

function compact(server: Server, index: number, data: unknown): void {
  const { state } = server;
  if (index <= state.snapshot.index) return;
  const configuration = configurationAt(state, index).value;
  writeSnapshot(server, { index, term: termAt(state, index), configuration, data });
}

// Requests

function refuse({ state, effects }: Server, id: RequestId): void {
  effects.push({ type: 'requestDropped', id, leader: state.leader });
}

function accept(server: Server, id: RequestId, entry: LogEntry): void {
  const { state, effects } = server;
  appendOwn(server, entry);
  const index = lastIndex(state);
  effects.push({ type: 'proposalAccepted', id, index, term: state.term });
  state.calls = [...state.calls.filter((call) => call.id !== id), { id, index }];
  replicateToIdle(server);
}

function acknowledgeCalls({ state, effects }: Server): void {
  for (const { id, index } of state.calls) {
    if (index <= state.commitIndex)
      effects.push({ type: 'callReturned', id, outcome: 'acknowledged' });
  }
  state.calls = state.calls.filter((call) => call.index > state.commitIndex);
}

function abandonRequests(server: Server): void {
  const { state, effects } = server;
  for (const { id } of state.calls) effects.push({ type: 'callReturned', id, outcome: 'unknown' });
  for (const { id } of state.reads) refuse(server, id);
  state.calls = [];
  state.reads = [];
}

function onPropose(server: Server, id: RequestId, command: unknown): void {
  if (server.state.role === 'leader') accept(server, id, { term: server.state.term, command });
  else refuse(server, id);
}

function hasCommittedInTerm(state: State): boolean {
  return termAt(state, state.commitIndex) === state.term;
}

/** Reads and changes need a commit in the leader's term, also without `noopOnElection`. */
function ensureOwnEntry(server: Server): void {
  if (lastTerm(server.state) === server.state.term) return;
  appendOwn(server, { term: server.state.term, kind: 'noop' });
  replicateToIdle(server);
}

/** A read waits until a quorum has answered a message that was sent after it (dissertation §6.4). */
function onRead(server: Server, id: RequestId): void {
  const { state } = server;
  if (state.role !== 'leader') {
    refuse(server, id);
    return;
  }
  if (state.reads.some((read) => read.id === id)) return;
  state.round += 1;
  state.reads = [...state.reads, { id, round: state.round }];
  ensureOwnEntry(server);
  broadcast(server);
  releaseReads(server);
}

function isConfirmed({ config, state }: Server, round: number): boolean {
  return hasQuorum(state, (id) => id === config.id || progressOf(state, id)!.round >= round);
}

function releaseReads(server: Server): void {
  const { state, effects } = server;
  if (!hasCommittedInTerm(state)) return;
  const ready = state.reads.filter((read) => isConfirmed(server, read.round));
  for (const { id } of ready) effects.push({ type: 'readReady', id, index: state.commitIndex });
  state.reads = state.reads.filter((read) => !ready.includes(read));
}

function isSingleChange(state: State, voters: readonly PeerId[]): boolean {
  const added = voters.filter((id) => !isVoter(state, id));
  const removed = state.configuration.voters.filter((id) => !voters.includes(id));
  return voters.length > 0 && added.length + removed.length <= 1;
}

function onReconfigure(server: Server, id: RequestId, configuration: Configuration): void {
  const { state } = server;
  if (state.role !== 'leader' || !isSingleChange(state, configuration.voters)) {
    refuse(server, id);
    return;
  }
  ensureOwnEntry(server);
  if (isChanging(state) || !hasCommittedInTerm(state)) refuse(server, id);
  else accept(server, id, { term: state.term, kind: 'config', configuration });
}

// The peer

function answerOutdated(server: Server, from: PeerId, { type }: Message): void {
  const { term } = server.state;
  if (type === 'Vote') send(server, from, { type: 'VoteReply', term, granted: false });
  if (type === 'Append' || type === 'Install') send(server, from, { type: 'Outdated', term });
}

function onMessage(server: Server, from: PeerId, message: Message): void {
  const { state } = server;
  if (message.term < state.term) {
    answerOutdated(server, from, message);
    return;
  }
  if (message.type === 'Vote' && isDisruptive(state, from)) return;
  if (message.term > state.term) adoptTerm(server, message.term);
  switch (message.type) {
    case 'Vote':
      return onVote(server, from, message);
    case 'VoteReply':
      if (message.granted) countVote(server, from);
      return;
    case 'Append':
      return onAppend(server, from, message);
    case 'Install':
      return onInstall(server, from, message);
    case 'Outdated':
      return;
    default:
      return onReply(server, from, message);
  }
}

function onTimer(server: Server, timer: string): void {
  if (timer === 'heartbeat') onHeartbeat(server);
  else if (server.state.role === 'leader') checkQuorum(server);
  else onElectionTimeout(server);
}

function handle(server: Server, input: Input<Message, Optional>): void {
  switch (input.type) {
    case 'message':
      return onMessage(server, input.from, input.message);
    case 'timer':
      return onTimer(server, input.timer);
    case 'propose':
      return onPropose(server, input.id, input.command);
    case 'read':
      return onRead(server, input.id);
    case 'reconfigure': {
      const { id, voters, learners } = input;
      return onReconfigure(server, id, { voters, outgoing: [], learners });
    }
    case 'persisted':
      return onPersisted(server, input.token);
    case 'snapshot':
      return compact(server, input.index, input.data);
    case 'applied':
      server.state.lastApplied = input.index;
  }
}

function init(config: PeerConfig, durable: Durable): StepResult<State, Message> {
  const configuration = config.bootstrap;
  const snapshot = durable.snapshot ?? { index: 0, term: 0, configuration, data: null };
  const state: State = {
    role: 'follower',
    term: durable.term,
    votedFor: durable.votedFor,
    leader: NOBODY,
    snapshot,
    entries: durable.entries,
    configuration,
    commitIndex: snapshot.index,
    lastApplied: snapshot.index,
    token: 0,
    voteToken: 0,
    votes: [],
    progress: [],
    unsynced: [],
    calls: [],
    round: 0,
    reads: [],
  };
  const server: Server = { config, state, effects: [] };
  refreshConfiguration(state);
  resetElectionTimer(server);
  return { state, effects: server.effects };
}

function step(
  config: PeerConfig,
  state: State,
  input: Input<Message, Optional>,
): StepResult<State, Message> {
  const server: Server = { config, state: { ...state }, effects: [] };
  handle(server, input);
  return { state: server.state, effects: server.effects };
}

// The rest of this file only describes the Raft to the simulator, so it is not mutated.
// Stryker disable all

function view(state: State): PeerView {
  return {
    role: state.role,
    term: state.term,
    votedFor: state.votedFor,
    leader: state.leader,
    commitIndex: state.commitIndex,
    lastApplied: state.lastApplied,
    configuration: state.configuration,
    progress: state.role === 'leader' ? state.progress : null,
    log: {
      snapshotIndex: state.snapshot.index,
      snapshotTerm: state.snapshot.term,
      lastIndex: lastIndex(state),
      lastTerm: lastTerm(state),
      entryAt: (index) => entryAt(state, index),
    },
  };
}

function claims(message: Message, from: PeerId, to: PeerId): Claims {
  const { term } = message;
  if (message.type === 'Vote') return { term, vote: from };
  if (message.type === 'VoteReply' && message.granted) return { term, vote: to };
  return 'match' in message ? { term, match: message.match } : { term };
}

const kinds = {
  Vote: 'vote request',
  VoteReply: 'vote reply',
  Append: 'append',
  Appended: 'append reply',
  Rejected: 'append reply',
  Outdated: 'append reply',
  Install: 'snapshot',
  Installed: 'snapshot reply',
} as const;

export const second: Peer<State, Message, Optional> = {
  name: 'second',
  inputs: ['read', 'reconfigure'],
  acknowledges: 'committed',
  kinds,
  claims,
  init,
  step,
  view,
};
