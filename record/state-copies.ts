/**
 * Mutable states of a recorded run as they were: copies of their fields, for people to read. What a class hides in private
 * fields is not among them. Such a state exists only while the peer is in it, so the recording has its own peer and takes it
 * to where somebody looks.
 */
import type { PeerMessage } from '../contract/peer.ts';
import type { CompletePeer } from '../sim/peer/complete-peer.ts';
import { CapturedLog } from '../sim/peer/mutable/captured-log.ts';
import type { Moment } from '../sim/peer/mutable/moment.ts';
import { RememberedPeer, type Memento } from '../sim/peer/mutable/remembered-peer.ts';
import { isEntry, isLog } from '../sim/node/values.ts';

/** Who goes back once goes on doing so: so many portraits are made on the way to one. */
const ON_THE_WAY = 32;
/** So many are kept; enough for the way of each server. */
const MOST = 512;
/** Longer arrays of bytes are memory, which nobody reads. */
const MOST_BYTES = 256;

export class Portraits<S, M extends PeerMessage> {
  private readonly peer: RememberedPeer<S, M>;
  /** The newest last. */
  private readonly known = new Map<Moment<M>, unknown>();

  constructor(peer: CompletePeer<S, M>) {
    this.peer = new RememberedPeer(peer);
  }

  of({ moment, view }: Memento<S, M>): unknown {
    if (!this.known.has(moment)) {
      const way = [moment];
      // Who goes forwards finds the moment before among the known ones.
      for (let at = moment.before; at !== null && !this.known.has(at); at = at.before) {
        if (way.push(at) === ON_THE_WAY) break;
      }
      for (const each of way.toReversed())
        this.keep(each, copyOf(this.peer.stateAt(each), new Map()));
    }
    const portrait = this.known.get(moment);
    const { log } = portrait as { readonly log?: unknown };
    // A log that the peer shows as it is need not be told twice: see `isShown`.
    const isShown = log instanceof CapturedLog && CapturedLog.of(log, view.log) === view.log;
    return isShown ? { ...(portrait as object), log: view.log } : portrait;
  }

  private keep(moment: Moment<M>, portrait: unknown): void {
    this.known.set(moment, portrait);
    if (this.known.size <= MOST) return;
    for (const oldest of this.known.keys()) {
      this.known.delete(oldest);
      return;
    }
  }
}

/** A copy without functions and classes. `copies` has those made so far, as objects may refer to each other. */
function copyOf(value: unknown, copies: Map<object, unknown>): unknown {
  if (typeof value !== 'object' || value === null || isEntry(value)) return value;
  const known = copies.get(value);
  if (known !== undefined) return known;
  const add = <T>(copy: T): T => {
    copies.set(value, copy);
    return copy;
  };
  if (isLog(value)) return add(CapturedLog.of(value, null));
  if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) {
    const { byteLength } = value;
    if (byteLength > MOST_BYTES || !(value instanceof Uint8Array)) return `${byteLength} bytes`;
    return add(value.slice());
  }
  if (Array.isArray(value)) {
    const copy: unknown[] = add([]);
    for (const item of value) copy.push(copyOf(item, copies));
    return copy;
  }
  if (value instanceof Map) {
    const copy = add(new Map<unknown, unknown>());
    for (const [key, item] of value) copy.set(copyOf(key, copies), copyOf(item, copies));
    return copy;
  }
  if (value instanceof Set) {
    const copy = add(new Set<unknown>());
    for (const item of value) copy.add(copyOf(item, copies));
    return copy;
  }
  const copy: Record<string, unknown> = add({});
  for (const [name, child] of Object.entries(value)) {
    if (typeof child !== 'function') copy[name] = copyOf(child, copies);
  }
  return copy;
}
