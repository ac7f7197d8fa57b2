/**
 * The optional features of a Raft. They are inferred from what the peer declares to the simulator.
 * A case that needs an undeclared feature is reported as missing, with what to declare.
 */
import type { MessageMeaning, Peer } from '../../../contract/index.ts';
import { FactCluster, handles } from './fact-cluster.ts';

/** Each feature, and what a peer must declare to have it. */
export const FEATURES = {
  'timers by meaning': 'an election timer or a tick timer, by its name or by `timer`',
  'time by order': "a peer without `needs: ['clock']`",
  'any command': 'an adapter with `propose`, not `execute`',
  datagrams: "a peer without `inputs: ['sendFailed']`",
  'configurations when appended': "a peer without `design: ['applied-configurations']`",
  'kinds of message': '`kinds` for votes and appends',
  'pre-vote': '`kinds` for pre-votes',
  snapshots: '`kinds` for snapshots',
  settings: 'a peer that takes its settings from `PeerConfig`, unlike a hosted class',
  transfer: "`inputs: ['transfer']`",
  reconfigure: "`inputs: ['reconfigure']`",
  read: "`inputs: ['read']`",
  writeFailed: "`inputs: ['writeFailed']`",
} as const satisfies Readonly<Record<string, string>>;

export type Feature = keyof typeof FEATURES;

/**
 * Describes the first `needed` feature that `peer` lacks or `lacks` lists; null if there is none.
 */
export function whatIsMissing(
  peer: Peer,
  needed: readonly Feature[],
  lacks: readonly Feature[],
): string | null {
  const absent = needed.find((feature) => lacks.includes(feature));
  if (absent !== undefined) return `has no ${absent}`;
  const undeclared = needed.find((feature) => !has(peer, feature));
  return undeclared === undefined ? null : `needs ${FEATURES[undeclared]}`;
}

function has(peer: Peer, feature: Feature): boolean {
  switch (feature) {
    case 'timers by meaning':
      return waitsForLeader(peer);
    case 'time by order':
      return peer.needs?.includes('clock') !== true;
    case 'any command':
      return peer.adapterTraits?.ownStore === undefined;
    case 'datagrams':
      return !handles(peer, 'sendFailed');
    case 'configurations when appended':
      return peer.design?.includes('applied-configurations') !== true;
    case 'kinds of message':
      return sends(peer, 'vote request', 'vote reply', 'append', 'append reply');
    case 'pre-vote':
      return sends(peer, 'pre-vote request', 'pre-vote reply');
    case 'settings':
      return peer.adapterTraits?.longestElectionUs === undefined;
    case 'snapshots':
      return sends(peer, 'snapshot');
    default:
      return handles(peer, feature);
  }
}

/** Whether the peer declares a message kind for each of these meanings. */
function sends({ kinds = {} }: Peer, ...meanings: readonly MessageMeaning[]): boolean {
  return meanings.every((meaning) => Object.values(kinds).includes(meaning));
}

const waiting = new WeakMap<Peer, boolean>();

/** Whether a server that has just started has a timer with the meaning `election` or `tick`. */
function waitsForLeader(peer: Peer): boolean {
  return waiting.getOrInsertComputed(peer, startsWithElectionTimer);
}

function startsWithElectionTimer(peer: Peer): boolean {
  try {
    return new FactCluster(peer).electionTimeout(1);
  } catch {
    // The peer cannot start. The cases will report why.
    return true;
  }
}
