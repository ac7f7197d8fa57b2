/**
 * Wrappers that change how a Raft is structured but not whether it is correct. If a verdict differs
 * under one of them, the simulator depends on a detail of the built-in Raft.
 */
import type { Peer } from '../../contract/index.ts';
import type { AnyPeer } from './layer.ts';
import {
  withExtraKind,
  withLateAnswers,
  withOneApplyInFlight,
  withRenamedKinds,
} from './messages.ts';
import {
  withEarlyTruncation,
  withOverlappingChanges,
  withQueuedChanges,
  withSoleVoterCommits,
} from './protocol.ts';
import {
  withBatchedWrites,
  withDelayedWrites,
  withStoredCommit,
  withWriteRetries,
  withOneWritePerEntry,
} from './storage.ts';
import {
  withCampaignAtStart,
  withIdleTimers,
  withOneTimer,
  withPermanentTimers,
  withRenamedTimers,
  withReorderedTimers,
  withTicks,
  withUndeclaredTimers,
} from './timers.ts';

export interface Wrapper {
  readonly name: string;
  /** Whether the simulator learns less about the peer than before. */
  readonly hides: boolean;
  readonly wrap: (peer: AnyPeer) => AnyPeer;
}

function without(peer: AnyPeer, ...members: readonly string[]): AnyPeer {
  const kept = Object.entries(peer).filter(([name]) => !members.includes(name));
  return Object.fromEntries(kept) as unknown as AnyPeer;
}

function withoutProgress(peer: AnyPeer): AnyPeer {
  return { ...peer, view: (state) => ({ ...peer.view(state), progress: null }) };
}

/** Innermost first. Combinations are applied in this order. */
export const WRAPPERS: readonly Wrapper[] = [
  { name: 'early truncation', hides: false, wrap: withEarlyTruncation },
  { name: 'overlapping changes', hides: false, wrap: withOverlappingChanges },
  { name: 'sole voter commits', hides: false, wrap: withSoleVoterCommits },
  { name: 'queued changes', hides: false, wrap: withQueuedChanges },
  { name: 'stored commit index', hides: false, wrap: withStoredCommit },
  { name: 'campaign at start', hides: false, wrap: withCampaignAtStart },
  { name: 'one write per entry', hides: false, wrap: withOneWritePerEntry },
  { name: 'one apply in flight', hides: false, wrap: withOneApplyInFlight },
  { name: 'late answers', hides: false, wrap: withLateAnswers },
  { name: 'batched writes', hides: false, wrap: withBatchedWrites },
  { name: 'delayed writes', hides: false, wrap: withDelayedWrites },
  { name: 'write retries', hides: false, wrap: withWriteRetries },
  { name: 'extra message kind', hides: false, wrap: withExtraKind },
  { name: 'renamed message kinds', hides: false, wrap: withRenamedKinds },
  { name: 'one timer', hides: false, wrap: withOneTimer },
  { name: 'permanent timers', hides: false, wrap: withPermanentTimers },
  { name: 'one idle timer', hides: false, wrap: (peer) => withIdleTimers(peer, 1) },
  { name: 'ten idle timers', hides: false, wrap: (peer) => withIdleTimers(peer, 10) },
  { name: 'reordered timers', hides: false, wrap: withReorderedTimers },
  { name: 'renamed timers', hides: false, wrap: withRenamedTimers },
  { name: 'ticks', hides: false, wrap: withTicks },
  { name: 'undeclared timers', hides: true, wrap: withUndeclaredTimers },
  { name: 'no progress', hides: true, wrap: withoutProgress },
  { name: 'no claims', hides: true, wrap: (peer) => without(peer, 'claims') },
  { name: 'no kinds', hides: true, wrap: (peer) => without(peer, 'kinds', 'kind') },
];

/** `peer` under the wrappers with these names. Throws Error for an unknown name. */
export function wrapped(peer: Peer, ...names: readonly string[]): Peer {
  const chosen = WRAPPERS.filter(({ name }) => names.includes(name));
  if (chosen.length !== new Set(names).size)
    throw new Error(`unknown wrapper in ${names.join(', ')}`);
  return chosen.reduce((inner, { wrap }) => wrap(inner), peer as AnyPeer);
}
