/**
 * What a Raft may lack. A peer says what it has by what it declares to the simulator, so nobody keeps a second list: a case
 * that needs more is missing, and says what to declare.
 */
import type { Peer } from '../../../contract/index.ts';
import { handles, sends } from './declared.ts';
import { DrivenCluster } from './driven-cluster.ts';

/** Each feature, and what a peer must declare to have it. */
export const FEATURES = {
  'timers by meaning': 'an election timer, by its name or by `timer`',
  'time by order': "a peer without `needs: ['clock']`",
  datagrams: "a peer without `inputs: ['sendFailed']`",
  'kinds of message': '`kinds` for votes and appends',
  'pre-vote': '`kinds` for pre-votes',
  snapshots: '`kinds` for snapshots',
  transfer: "`inputs: ['transfer']`",
  reconfigure: "`inputs: ['reconfigure']`",
  read: "`inputs: ['read']`",
  writeFailed: "`inputs: ['writeFailed']`",
} as const satisfies Readonly<Record<string, string>>;

export type Feature = keyof typeof FEATURES;

/** What `peer` has not of what is `needed`, in words; null: it has everything. It lacks at least what `lacks` says. */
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
    case 'datagrams':
      return !handles(peer, 'sendFailed');
    case 'kinds of message':
      return sends(peer, 'vote request', 'vote reply', 'append', 'append reply');
    case 'pre-vote':
      return sends(peer, 'pre-vote request', 'pre-vote reply');
    case 'snapshots':
      return sends(peer, 'snapshot');
    default:
      return handles(peer, feature);
  }
}

const waiting = new WeakMap<Peer, boolean>();

/** Whether a server that has just started has a timer that the world knows as its election timer. */
function waitsForLeader(peer: Peer): boolean {
  const known = waiting.get(peer);
  if (known !== undefined) return known;
  const found = startsWithElectionTimer(peer);
  waiting.set(peer, found);
  return found;
}

function startsWithElectionTimer(peer: Peer): boolean {
  try {
    return new DrivenCluster(peer).timeout(1);
  } catch {
    // It cannot even start: the cases say why.
    return true;
  }
}
