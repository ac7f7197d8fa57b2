/** The built-in Raft, and the peer interface through which any other protocol can replace it. */
export * from '../contract/index.ts';
export { checkConfig, MAX_PEER_ID, PeerConfigError } from './core/config.ts';
export { NO_TERM, RaftLog } from './log/log.ts';
export type {
  AppendEntries,
  AppendEntriesReply,
  InstallSnapshot,
  InstallSnapshotReply,
  PreVote,
  PreVoteReply,
  RaftMessage,
  RequestVote,
  RequestVoteReply,
  TimeoutNow,
} from './messages/messages.ts';
export { EXTENSIONS } from './core/extensions.ts';
export {
  createGuardedRaftPeer,
  createModernRaftPeer,
  createRaftPeer,
  guardedRaft,
  modernRaft,
  raft,
} from './peer.ts';
export type { ModernRaftPeer, RaftPeer } from './peer.ts';
export type { Progress } from './core/progress.ts';
export { standardRules } from './core/rules.ts';
export type { Rules } from './core/rules.ts';
export type { RaftState } from './core/state.ts';
export { ELECTION_TIMER, FLUSH_TIMER, HEARTBEAT_TIMER } from './core/timers.ts';
