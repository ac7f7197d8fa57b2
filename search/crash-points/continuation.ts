/**
 * What follows a crash. One continuation is the rest of the run, with the server back at once or down until the faults stop.
 * Most of its decisions no longer apply, though, so there are *takeovers* as well. The server's last messages arrive and are
 * answered while its own writes are still pending; it crashes and restarts. Then one server wins an election and replicates
 * in a majority of the crashed server and those that know least. If the crash made the server forget a promise, nobody in
 * this majority remembers it.
 */
import type { PeerId, PeerMessage } from '../../contract/peer.ts';
import { electorateOf } from '../../sim/check/quorum.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';

export interface Takeover {
  readonly kind: 'takeover';
  /** Who stands for election; it may be the crashed server itself. */
  readonly by: PeerId;
  /** Whether the candidate has missed everything since just before it got its newest term or entries. */
  readonly behind: boolean;
}

/** The run goes on, with the crashed server back at once or down until the faults stop; or a takeover follows. */
export type Continuation = { readonly kind: 'restart' | 'down' } | Takeover;

/** The continuations in a cluster of this size. */
export function continuationsFor(size: number): readonly Continuation[] {
  const takeovers = [false, true].flatMap((behind) =>
    Array.from({ length: size }, (_, i): Continuation => ({ kind: 'takeover', by: i + 1, behind })),
  );
  return [{ kind: 'restart' }, { kind: 'down' }, ...takeovers];
}

/** In words: `it restarts at once`. */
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
 * The smallest majority with `node` and `by`, completed by the voters that know least: the lowest terms, then the oldest
 * logs. Empty if too few of them are up, or if `by` has no vote.
 */
export function partyOf<S, M extends PeerMessage>(
  { nodes }: Simulation<S, M>,
  node: PeerId,
  by: PeerId,
): readonly PeerId[] {
  const voters = electorateOf(nodes[by]!.configuration);
  if (!nodes[by]!.up || !voters.includes(by)) return [];
  const party = by === node ? [node] : [node, by];
  const others = nodes
    .filter(({ id, up }) => voters.includes(id) && up && !party.includes(id))
    .map(({ id, view: { term, log } }) => ({ id, known: [term, log.lastTerm, log.lastIndex] }))
    .sort((a, b) => comparison(a.known, b.known) || a.id - b.id);
  const missing =
    Math.floor(voters.length / 2) + 1 - party.filter((id) => voters.includes(id)).length;
  if (others.length < missing) return [];
  return [...party, ...others.slice(0, Math.max(0, missing)).map(({ id }) => id)];
}

function comparison(a: readonly number[], b: readonly number[]): number {
  const at = a.findIndex((value, i) => value !== b[i]);
  return at < 0 ? 0 : a[at]! - b[at]!;
}
