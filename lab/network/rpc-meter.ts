/**
 * Counts RPCs and bytes as the course's network does.
 *
 * All byte counts come from one size model. It approximates Go's gob encoding with a new encoder
 * per message, which repeats the type descriptions each time. The measured gob sizes are 171 bytes
 * for a heartbeat, 20 for each further entry with a number, 87 for a vote request, 51 for its reply
 * and 68 for the persisted state.
 */
import type { PeerId, PeerMessage, LogEntry } from '../../contract/peer.ts';
import type { Envelope } from '../../sim/node/envelope.ts';
import type { Happening, Observer } from '../../sim/world/observer.ts';

/** An observer that has no effect on the run. */
export class RpcMeter<M extends PeerMessage> implements Observer<M> {
  /** All calls, including failed ones. */
  calls = 0;
  /** The bytes of all requests, and of the replies that arrived. */
  bytes = 0;
  /** Requests delivered to the current incarnation of each server, by peer id. */
  private readonly handled: number[];
  private readonly isReply: (envelope: Envelope<M>) => boolean;
  private readonly bytesOf: (message: M) => number;

  constructor(
    servers: number,
    isReply: (envelope: Envelope<M>) => boolean,
    bytesOf: (message: M) => number,
  ) {
    this.bytesOf = bytesOf;
    this.handled = Array.from({ length: servers + 1 }, () => 0);
    this.isReply = isReply;
  }

  handledBy(peer: PeerId): number {
    return this.handled[peer]!;
  }

  /** Resets the count of a server that has restarted. */
  started(peer: PeerId): void {
    this.handled[peer] = 0;
  }

  onSend(envelope: Envelope<M>): void {
    if (!this.isReply(envelope)) {
      this.calls++;
      this.bytes += this.bytesOf(envelope.message);
    }
  }

  onEvent({ event, discarded }: Happening<M>): void {
    if (event.envelope !== null && discarded === null) {
      const { message } = event.envelope;
      if (this.isReply(event.envelope)) this.bytes += this.bytesOf(message);
      else this.handled[event.node]!++;
    }
  }
}

/** The name, type number and delimiter in a struct's description. */
const STRUCT_BYTES = 24;
/** Length and type number of a value that needs no description. */
const PLAIN_BYTES = 4;
/** The size of a field's description, excluding its name. */
const FIELD_BYTES = 6;
/** The description of a list of entries and of the entries themselves. */
const LIST_BYTES = 55;
/** A value of an interface type also carries the name of its concrete type. */
const OPEN_TYPE_BYTES = 14;
/** The term, the vote and the description of the persisted state. */
const STATE_BYTES = 68;

/** The size of a struct with the fields of `message`, except `type`. */
export function messageBytes(message: object): number {
  let bytes = STRUCT_BYTES;
  const fields = message as Readonly<Record<string, unknown>>;
  for (const name of Object.keys(fields)) {
    if (name !== 'type') bytes += name.length + FIELD_BYTES + valueBytes(fields[name]);
  }
  return bytes;
}

/** The size of a message that is not a struct, such as a string. */
export function plainBytes(value: unknown): number {
  return PLAIN_BYTES + valueBytes(value);
}

/** The size of the persisted term, vote and log. */
export function stateBytes(entries: readonly LogEntry[]): number {
  return entries.reduce((sum, entry) => sum + entryBytes(entry), STATE_BYTES);
}

function entryBytes({ term, command }: LogEntry): number {
  return valueBytes(term) + OPEN_TYPE_BYTES + valueBytes(command);
}

/** Bytes of a value without the description of its type. */
function valueBytes(value: unknown): number {
  if (typeof value === 'number') return numberBytes(value);
  if (typeof value === 'string') return numberBytes(value.length) + value.length;
  if (value instanceof Uint8Array) return numberBytes(value.length) + value.length;
  if (Array.isArray(value)) return value.reduce(addItem, LIST_BYTES);
  if (typeof value === 'object' && value !== null) {
    return Object.values(value).reduce((sum: number, each) => sum + 1 + valueBytes(each), 1);
  }
  return 1;
}

function addItem(sum: number, item: unknown): number {
  return sum + (isEntry(item) ? entryBytes(item) : valueBytes(item));
}

function isEntry(value: unknown): value is LogEntry {
  return typeof value === 'object' && value !== null && 'term' in value && 'command' in value;
}

/** Small numbers take one byte. Others take a length byte plus their significant bytes. */
function numberBytes(value: number): number {
  if (!Number.isSafeInteger(value)) return 9;
  let rest = Math.abs(value);
  if (rest < 64) return 1;
  let bytes = 1;
  for (; rest >= 1; rest = Math.floor(rest / 256)) bytes++;
  return bytes;
}
