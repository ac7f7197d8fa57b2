/** Questions about the configurations that a run has committed. */
import type { Configuration, PeerId } from '../../contract/peer.ts';
import type { NodeFacts } from '../node/node.ts';
import { heldEntry } from './explain.ts';
import type { Ledger } from './ledger.ts';
import { membersOf } from './quorum.ts';

/**
 * Lists the configurations that a server with the design `applied-configurations` may use while its
 * commit index is `commitIndex`, oldest first. It may switch at any time between committing an entry
 * and learning that its service has applied it.
 */
export function usableConfigurations(
  { configurations }: Ledger,
  node: NodeFacts,
  commitIndex: number,
): Configuration[] {
  const { lastApplied } = node.view;
  const applied = configurations.findLast(({ index }) => index <= lastApplied);
  const later = configurations.filter(({ index }) => index > lastApplied && index <= commitIndex);
  return [applied?.configuration ?? node.bootstrap, ...later.map((each) => each.configuration)];
}

/** Whether a committed configuration has dropped a server that was a member before. */
export function wasRemoved(
  { configurations }: Ledger,
  bootstrap: Configuration,
  id: PeerId,
): boolean {
  const isMember = [bootstrap, ...configurations.map((each) => each.configuration)].map((each) =>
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
  { configurations, committedIndex }: Ledger,
  node: NodeFacts,
  index: number,
): Configuration[] {
  const known = Math.min(committedIndex, node.view.commitIndex);
  const first = configurations.findLast((each) => each.index <= index);
  const later = configurations.filter((each) => each.index > index && each.index <= known);
  return [
    first?.configuration ?? node.bootstrap,
    ...later.map((each) => each.configuration),
    ...configurationsFrom(node, known).slice(1),
  ];
}
