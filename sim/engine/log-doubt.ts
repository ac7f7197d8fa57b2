/**
 * If a class hides the log in its memory, the checks read the log that it has written. That is wrong while the
 * class holds writes in a queue of its own, so a violation that may come from the difference is withheld.
 */
import type { NodeFacts } from '../node/node.ts';
import type { InvariantContext } from '../check/invariant.ts';
import { invariantOf } from '../check/invariants/index.ts';
import { observationsOf, observes } from '../check/observations.ts';
import type { Violation } from '../check/violation.ts';

/** What a run has shown so far about the inferred logs of its servers. */
export interface LogDoubt {
  /** Whether the memory of any server has been ahead of its writes. Without that, nothing is in doubt. */
  readonly hasQueue: boolean;
  /** Whether the history of the run holds a guess, which stays in doubt when all queues are empty. */
  readonly isLasting: boolean;
  /** Why the first violation that was withheld has no verdict. */
  readonly withheld: string | null;
}

export const NO_DOUBT: LogDoubt = { hasQueue: false, isLasting: false, withheld: null };

/** Adds what the views of `nodes` show. */
export function doubtAfter(doubt: LogDoubt, nodes: readonly NodeFacts[]): LogDoubt {
  if (doubt.isLasting) return doubt;
  const isLasting = nodes.some(({ view }) => view.lag === 'guessed');
  const hasQueue = doubt.hasQueue || isLasting || nodes.some(({ view }) => view.lag === 'seen');
  return isLasting || hasQueue !== doubt.hasQueue ? { ...doubt, hasQueue, isLasting } : doubt;
}

/** Whether `violation` may come from a wrongly inferred log. */
export function isInDoubt(world: InvariantContext, doubt: LogDoubt, violation: Violation): boolean {
  const basis = doubt.hasQueue ? basisOf(world, violation) : 'facts';
  if (basis === 'facts') return false;
  if (doubt.isLasting || doubt.withheld !== null) return true;
  const isRead = (id: number): boolean => violation.compares !== 'own' || id === violation.peer;
  return (
    basis === 'logs' && world.nodes.some(({ id, view }) => isRead(id) && view.lag !== undefined)
  );
}

/**
 * Tells what a violation rests on.
 *
 * - `facts`: only terms, votes, messages, the disk, the class's own answers, or what it throws and shows.
 * - `history`: what the servers have committed and applied. The host passes that on once it is written, so
 *   a queue cannot distort it unless the host has had to guess.
 * - `logs`: the present logs, or the configurations in them.
 */
function basisOf({ peer }: InvariantContext, violation: Violation): 'facts' | 'history' | 'logs' {
  const { kind, code, facts, notes = [], refersTo } = violation;
  if (kind === 'liveness') return 'logs';
  if (kind === 'contract') {
    const isAboutHistory = notes.some((note) => note.code === 'unrestored-snapshot');
    return isAboutHistory || !('during' in facts) ? 'logs' : 'facts';
  }
  const check = invariantOf(violation);
  if (check === undefined) return 'facts';
  if (observes(check, 'service')) return peer?.adapterTraits?.ownStore ? 'facts' : 'history';
  // A store reports its states itself, each with its index.
  if (observes(check, 'applied states') && peer?.adapterTraits?.ownStore) return 'facts';
  const { entries, configuration, matchOf, request, also } =
    check.breaches[code]?.subject?.(facts) ?? {};
  if (kind === 'end-to-end' && request !== undefined) return 'history';
  // The term of a restored snapshot is that of the last entry in its history, which may be a guess.
  if (code === 'kept-behind-snapshot') return 'history';
  // A message or a restart is compared with the disk, and a write with an earlier one.
  if (also === 'stored' || refersTo[0]?.kind === 'first-write') return 'facts';
  // The subject of any election includes the configuration, even for a check that reads only roles.
  const readsMembers = configuration === true && observationsOf(check).length > 0;
  const readsLog = readsMembers || (entries ?? matchOf) !== undefined || observes(check, 'log');
  return readsLog ? 'logs' : 'facts';
}

/** Without `commitIndex`, a class seems to have committed only its commands, and not the changes of its members. */
function restsOnInferredCommit({ peer }: InvariantContext, violation: Violation): boolean {
  const { infersClaims, hidden } = peer?.adapterTraits ?? {};
  if (infersClaims !== true || hidden?.['commit index'] === undefined) return false;
  const { code, facts } = violation;
  const citesCommit = 'commitIndex' in facts || 'committedTerm' in facts;
  return (
    code === 'not-reconfigured' || (citesCommit && invariantOf(violation)?.judges === 'reconfigure')
  );
}

/** Returns why `violation` is withheld and how to get a verdict, or null if it stands. */
export function whyWithheld(
  world: InvariantContext,
  doubt: LogDoubt,
  violation: Violation,
): string | null {
  const opening = `${violation.property} cannot be decided, because the class`;
  if (restsOnInferredCommit(world, violation))
    return `${opening} hides its commit index; return \`commitIndex\` from \`show\``;
  if (!isInDoubt(world, doubt, violation)) return null;
  return `${opening} queues its writes and hides the log in its memory; pass \`showsLog: true\` to hostRaft, and return \`commitIndex\`, \`log\` and \`snapshot\` from \`show\``;
}
