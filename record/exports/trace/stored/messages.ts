/** Rebuilds the messages of a trace, and links each to the effect that asked for it. */
import type { PeerMessage } from '../../../../contract/peer.ts';
import { ANY_INCARNATION } from '../../../../sim/node/events.ts';
import { RunMessage } from '../../../recorder/run-message.ts';
import { fromPlain } from '../../format/plain.ts';
import type { TraceEvent, TraceSend } from '../trace.ts';

interface Waiting {
  readonly event: TraceEvent;
  readonly to: number;
  readonly message: PeerMessage;
}

export class StoredMessages {
  private readonly known: (RunMessage | undefined)[] = [];
  private readonly descriptions = new Map<PeerMessage, string>();
  private readonly requested = new Set<PeerMessage>();
  private waiting: Waiting[] = [];

  /** The description that the trace has for a message. */
  readonly describe = (message: PeerMessage): string => this.descriptions.get(message) ?? '';

  /** A message that waits for a write. A trace has its body only if it is sent later. */
  request(event: TraceEvent, to: number, says: string): PeerMessage {
    const message = { type: '' };
    this.descriptions.set(message, says);
    this.requested.add(message);
    this.waiting.push({ event, to, message });
    return message;
  }

  /** Whether `message` came from {@link request}. */
  wasRequested(message: PeerMessage): boolean {
    return this.requested.has(message);
  }

  /** Drops the waiting messages of a server that has crashed. */
  crash(node: number): void {
    this.waiting = this.waiting.filter(({ event }) => event.node !== node);
  }

  /** Records a message sent in `event`, or before the first stored event if that is omitted. */
  send(send: TraceSend, event?: TraceEvent): RunMessage {
    const at = this.waiting.findIndex(
      (each) =>
        (each.event === event || event?.name === 'persisted') &&
        each.event.node === send.from &&
        each.to === send.to &&
        this.describe(each.message) === send.says,
    );
    const message = at < 0 ? { type: send.kind } : this.waiting.splice(at, 1)[0]!.message;
    Object.assign(message, fromPlain(send.body));
    this.descriptions.set(message, send.says);
    return (this.known[send.message] = this.build(send, message, event));
  }

  /** The message that `event` delivers; null if it is not a delivery. */
  deliver({ number, message, from, node: to, what: says, body }: TraceEvent): RunMessage | null {
    if (message < 0) return null;
    const arrived =
      this.known[message] ??
      this.send({ ...UNKNOWN, message, from, to, kind: says.split(' ')[0]!, says, body });
    arrived.arrivals = [...arrived.arrivals, number];
    return arrived;
  }

  /** All messages by number. A placeholder stands for each that lies outside the stored events. */
  all(): RunMessage[] {
    const placeholder = this.build(UNKNOWN, { type: '' });
    return Array.from(this.known, (each) => each ?? placeholder);
  }

  private build(send: TraceSend, message: PeerMessage, event?: TraceEvent): RunMessage {
    const { message: number, from, to, kind, nth, fate } = send;
    const speaker = { messageKinds: [kind], describe: this.describe };
    const envelope = { ...NOT_STORED, from, to, kind: 0, nth, number, message };
    return new RunMessage(speaker, envelope, fate, event?.number ?? -1, event?.timeUs ?? 0);
  }
}

const NOT_STORED = {
  fromIncarnation: ANY_INCARNATION,
  incarnation: ANY_INCARNATION,
  term: 0,
  vote: 0,
  match: 0,
};

const UNKNOWN: TraceSend = {
  message: 0,
  from: 0,
  to: 0,
  kind: '',
  nth: 0,
  says: '',
  fate: 'sent',
  body: null,
};
