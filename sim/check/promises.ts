/**
 * What a server with its own files has promised to others. The simulator cannot read those files, so
 * it compares what the server recovers with what it held in memory before its crash.
 */
import { NONE, type PeerId } from '../../contract/peer.ts';
import type { LogImage } from '../node/log-image.ts';
import type { NodeFacts } from '../node/node.ts';
import { holdsEntry } from './explain.ts';
import type { Ledger } from './ledger.ts';

/**
 * Returns the vote in `term` on which another server may rely, or NONE. A leader has voted for itself.
 * A candidate has not: it may ask for votes while it is still writing its own.
 */
export function promisedVote(ledger: Ledger, server: PeerId, term: number): PeerId {
  const revealed = ledger.revealed[server]!;
  if (revealed.term >= term && ledger.leaders.get(term) === server) return server;
  const vote = revealed.votes.get(term) ?? NONE;
  return vote === server ? NONE : vote;
}

/** Returns the newest term in which the server has voted, led or acknowledged entries, or 0. */
export function promisedTerm(ledger: Ledger, server: PeerId): number {
  const { votes, matchTerm } = ledger.revealed[server]!;
  let newest = matchTerm;
  for (const term of [...votes.keys(), ...ledger.leaders.keys()]) {
    if (term > newest && promisedVote(ledger, server, term) !== NONE) newest = term;
  }
  return newest;
}

/** Returns the index up to which the `recovered` log has all that the `previous` one had. */
export function keptIndex(ledger: Ledger, previous: LogImage, recovered: LogImage): number {
  let index = recovered.snapshotIndex;
  for (; index < Math.min(previous.lastIndex, recovered.lastIndex); index++) {
    // A snapshot may have been in memory only. It stands for the committed entries.
    const entry = previous.entryAt(index + 1) ?? ledger.committedAt(index + 1);
    if (entry != null && !holdsEntry(recovered, index + 1, entry)) break;
  }
  return index;
}

/**
 * Releases a server from what it has said without a promise and has now forgotten, and records what
 * had reached its files before the simulator saw it.
 */
export function recordRecovery(ledger: Ledger, { id, durable }: NodeFacts): void {
  const { term, votedFor, log, previous } = durable;
  const revealed = ledger.revealed[id]!;
  for (const each of revealed.votes.keys()) {
    const isForgotten = each > term || (each === term && votedFor !== id);
    if (isForgotten && promisedVote(ledger, id, each) === NONE) revealed.votes.delete(each);
  }
  revealed.term = Math.min(revealed.term, Math.max(term, promisedTerm(ledger, id)));
  const kept = keptIndex(ledger, previous!.log, log);
  revealed.recordCut(Infinity, kept);
  // A leader's commit is hidden while it blocks, and may be in a snapshot by then.
  if (previous!.log.termAt(log.snapshotIndex) === log.snapshotTerm) {
    for (let index = ledger.committedIndex + 1; index <= log.snapshotIndex; index++) {
      const entry = previous!.log.entryAt(index);
      if (entry !== undefined) ledger.recordCommit(index, entry, previous!.term, id);
    }
  }
  for (let index = kept + 1; index <= log.lastIndex; index++) {
    ledger.recordAppend(index, log.entryAt(index)!, log.termAt(index - 1));
  }
}
