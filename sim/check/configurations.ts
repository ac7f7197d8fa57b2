/** Questions about the configurations that a run has committed. */
import type { Configuration, PeerId, PeerView } from '../../contract/peer.ts';
import type { NodeFacts } from '../node/node.ts';
import { heldEntry } from './explain.ts';
import type { Ledger } from './ledger.ts';
import { membersOf } from './quorum.ts';

/** Lists the committed configuration at index `from`, and those of the later entries up to `to`. */
export function committedConfigurations(
  { configurations }: Ledger,
  bootstrap: Configuration,
  from = 0,
  to = Infinity,
): Configuration[] {
  const first = configurations.findLast(({ index }) => index <= from);
  const later = configurations.filter(({ index }) => index > from && index <= to);
  return [first?.configuration ?? bootstrap, ...later.map((each) => each.configuration)];
}

/**
 * Lists the configurations that a server with the design `applied-configurations` may use while its
 * commit index is `commitIndex`, oldest first. It may switch at any time between committing an entry
 * and learning that its service has applied it.
 */
export function usableConfigurations(
  ledger: Ledger,
  node: NodeFacts,
  commitIndex: number,
): Configuration[] {
  return committedConfigurations(ledger, node.bootstrap, node.view.lastApplied, commitIndex);
}

/** Whether a committed configuration has dropped a server that was a member before. */
export function wasRemoved(ledger: Ledger, bootstrap: Configuration, id: PeerId): boolean {
  const isMember = committedConfigurations(ledger, bootstrap).map((each) =>
    membersOf(each).includes(id),
  );
  return isMember.includes(true) && isMember.includes(false, isMember.indexOf(true));
}

/** Lists the configuration at `index` of a server's log, and those of all later entries. */
export function configurationsFrom(node: NodeFacts, index: number): Configuration[] {
  const found = [node.configurationAt(index)];
  for (let at = index + 1; at <= node.view.log.lastIndex; at++) {
    const entry = heldEntry(node, at);
    if (entry?.kind === 'config') found.push(entry.configuration);
  }
  return found;
}

/**
 * Lists the configuration at the committed `index`, and all later ones that a server knows. Unlike
 * {@link configurationsFrom}, it includes those that a snapshot has replaced.
 */
export function configurationsSince(
  ledger: Ledger,
  node: NodeFacts,
  index: number,
): Configuration[] {
  const known = Math.min(ledger.committedIndex, node.view.commitIndex);
  return [
    ...committedConfigurations(ledger, node.bootstrap, index, known),
    ...configurationsFrom(node, known).slice(1),
  ];
}

/** Whether the log holds a configuration that is not known to be committed. */
export function isChanging({ log, commitIndex }: Pick<PeerView, 'log' | 'commitIndex'>): boolean {
  for (let index = log.lastIndex; index > Math.max(commitIndex, log.snapshotIndex); index--) {
    if (log.entryAt(index)?.kind === 'config') return true;
  }
  return false;
}
