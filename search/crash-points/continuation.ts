/**
 * Continuations: what happens after an inserted crash.
 *
 * The simplest continuation is the rest of the run, with the server restarted at once or down until
 * the faults stop. Most of those decisions no longer apply, so there are also *takeovers*. In a
 * takeover, the server's last messages are delivered and answered while its writes are pending, and
 * then it crashes and restarts. A candidate wins an election and replicates to a majority made of
 * the crashed server and the least up-to-date ones. If the crash lost a vote or an acknowledged
 * entry, no server in this majority remembers it.
 */
import type { PeerId } from '../../contract/peer.ts';
import { electorateOf } from '../../sim/check/quorum.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';

export interface Takeover {
  readonly kind: 'takeover';
  /** The candidate. It may be the crashed server itself. */
  readonly by: PeerId;
  /**
   * Whether the candidate has missed everything since just before it got its newest term or
   * entries.
   */
  readonly behind: boolean;
}

/** The run continues, with the crashed server restarted or down, or a takeover follows. */
export type Continuation = { readonly kind: 'restart' | 'down' } | Takeover;

/** Returns all continuations for a cluster of `size` servers. */
export function continuationsFor(size: number): readonly Continuation[] {
  const takeovers = [false, true].flatMap((behind) =>
    Array.from({ length: size }, (_, i): Continuation => ({ kind: 'takeover', by: i + 1, behind })),
  );
  return [{ kind: 'restart' }, { kind: 'down' }, ...takeovers];
}

/** Describes a continuation, for example as `it restarts at once`. */
export function describeContinuation(node: PeerId, continuation: Continuation): string {
  switch (continuation.kind) {
    case 'restart':
      return 'it restarts at once';
    case 'down':
      return 'it stays down until the faults stop';
    case 'takeover': {
      const { by, behind } = continuation;
      const missed = behind ? ', without what it learnt last,' : '';
      const who = by === node ? 'it' : `n${by}${missed}`;
      return `its last messages arrive and are answered first; it restarts, and ${who} stands for election`;
    }
  }
}

/**
 * Returns the smallest majority that contains `node` and `by`, filled with the least up-to-date
 * voters: lowest term first, then oldest log. Empty if too few are up or `by` is not a voter.
 */
export function weakestMajority(
  { nodes }: Simulation,
  node: PeerId,
  by: PeerId,
): readonly PeerId[] {
  const voters = electorateOf(nodes[by]!.configuration);
  if (!nodes[by]!.up || !voters.includes(by)) return [];
  const party = by === node ? [node] : [node, by];
  const others = nodes
    .filter(({ id, up }) => voters.includes(id) && up && !party.includes(id))
    .sort(
      ({ view: a }, { view: b }) =>
        a.term - b.term || a.log.lastTerm - b.log.lastTerm || a.log.lastIndex - b.log.lastIndex,
    );
  const missing =
    Math.floor(voters.length / 2) + 1 - party.filter((id) => voters.includes(id)).length;
  if (others.length < missing) return [];
  return [...party, ...others.slice(0, Math.max(0, missing)).map(({ id }) => id)];
}
