/**
 * All that the rest of the simulator has to know about mutable states. Whatever it keeps as the state of a peer goes through
 * here before it is compared, saved or handed to the user; an immutable state is returned as it is.
 */
import type { PeerMessage } from '../../../contract/index.ts';
import type { CompletePeer } from '../complete-peer.ts';
import { Memento, RememberedPeer } from './remembered-peer.ts';

/** `peer` with immutable states. They are of another type then, and only `peer` itself reads them. */
export function withValues<S, M extends PeerMessage>(peer: CompletePeer<S, M>): CompletePeer<S, M> {
  if (peer.states === 'immutable') return peer;
  return new RememberedPeer(peer) as unknown as CompletePeer<S, M>;
}

/** The state as the peer made it. A mutable one is valid until the run goes on. */
export function ownState<S>(kept: S): S {
  return kept instanceof Memento ? (kept.state as S) : kept;
}

/** The state as data that can be compared. Throws RaftSimError E_USAGE if a mutable one cannot be saved. */
export function savedState(kept: unknown): unknown {
  return kept instanceof Memento ? kept.saved : kept;
}

/** Prepares to come back to a state. Throws RaftSimError E_USAGE if there is no way back. */
export function keepState(kept: unknown): void {
  if (kept instanceof Memento) kept.keep();
}
