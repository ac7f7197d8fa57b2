/** Reads the event and message columns that payload.ts writes. */
import type { RunMessage } from '../../record/recorder/run-event.ts';
import type { LabelData, MessageData } from '../data/run-data.ts';
import { listAt, toOffsets, type TextColumn, type Unpacker } from './unpack.ts';

export class EventColumns {
  readonly length: number;
  readonly times: Float64Array;
  readonly names: TextColumn;
  readonly nodes: Float64Array;
  readonly notes: TextColumn;
  readonly subjects: TextColumn;
  readonly joined: Float64Array;
  /** The message delivered in each event, or -1. */
  readonly message: Int32Array;
  /** The first message sent in each event, followed by one end marker. */
  readonly firstSent: Uint32Array;
  /** How often the tick timer fired in each event. */
  readonly ticks: Float64Array;
  readonly outcomeOf: (event: number) => string[];
  readonly logsOf: (event: number) => string[];
  readonly labelsOf: (event: number) => LabelData[];
  readonly touchesOf: (event: number) => number[];

  constructor(unpacker: Unpacker, length: number) {
    this.length = length;
    this.times = unpacker.numbers();
    this.names = unpacker.texts();
    this.nodes = unpacker.numbers();
    this.notes = unpacker.texts();
    this.message = new Int32Array(length).fill(-1);
    const deliveries = unpacker.numbers();
    const arrived = unpacker.numbers();
    deliveries.forEach((event, i) => (this.message[event] = arrived[i]!));
    const sent = unpacker.numbers();
    this.firstSent = toOffsets(sent.subarray(1), sent[0]);
    this.subjects = unpacker.texts();
    this.joined = unpacker.numbers();
    this.outcomeOf = unpacker.lists(() => unpacker.texts());
    this.logsOf = unpacker.lists(() => unpacker.texts());
    this.ticks = unpacker.numbers();
    this.labelsOf = unpacker.lists(() => {
      const [nodes, texts] = [unpacker.numbers(), unpacker.texts()];
      return { at: (place) => ({ node: nodes[place]!, text: texts.at(place)! }) };
    });
    this.touchesOf = unpacker.lists(() => unpacker.numbers());
  }

  /** Returns, for each server, the events that happened at it or changed it. */
  histories(servers: number): number[][] {
    const histories: number[][] = Array.from({ length: servers + 1 }, () => []);
    for (let event = 0; event < this.length; event++) {
      const node = this.nodes[event]!;
      histories[node]!.push(event);
      for (const other of this.touchesOf(event)) if (other !== node) histories[other]!.push(event);
    }
    return histories;
  }
}

export class MessageColumns {
  readonly from: Float64Array;
  readonly to: Float64Array;
  readonly kinds: TextColumn;
  readonly terms: Float64Array;
  readonly says: TextColumn;
  readonly fates: TextColumn;
  readonly outcomes: TextColumn;
  readonly overtaken: Float64Array;
  readonly replies: Float64Array;
  readonly bodies: TextColumn;
  /** The event in which each message was sent. */
  readonly sentIn: Int32Array;
  private readonly events: EventColumns;
  /** The arrivals of all messages, concatenated, and the offset of each message's arrivals. */
  private readonly arrivals: Uint32Array;
  private readonly firstArrival: Uint32Array;

  constructor(unpacker: Unpacker, events: EventColumns) {
    this.from = unpacker.numbers();
    this.to = unpacker.numbers();
    this.kinds = unpacker.texts();
    this.terms = unpacker.numbers();
    this.says = unpacker.texts();
    this.fates = unpacker.texts();
    this.outcomes = unpacker.texts();
    this.overtaken = unpacker.numbers();
    this.replies = unpacker.numbers();
    this.bodies = unpacker.texts();
    this.events = events;
    const count = this.from.length;
    const { length, firstSent, message } = events;
    // Messages can also be sent at start-up, or in a final event that did not complete.
    this.sentIn = new Int32Array(count).fill(-1, 0, firstSent[0]).fill(length, firstSent[length]);
    for (let event = 0; event < length; event++) {
      this.sentIn.fill(event, firstSent[event], firstSent[event + 1]);
    }
    const counts = new Float64Array(count);
    for (let event = 0; event < length; event++) {
      if (message[event]! >= 0) counts[message[event]!]!++;
    }
    this.firstArrival = toOffsets(counts);
    this.arrivals = new Uint32Array(this.firstArrival[count]!);
    const next = this.firstArrival.slice();
    for (let event = 0; event < length; event++) {
      if (message[event]! >= 0) this.arrivals[next[message[event]!]!++] = event;
    }
  }

  arrivalsOf(message: number): number[] {
    return listAt(this.arrivals, this.firstArrival, message);
  }

  /**
   * Returns, for each event, the event that sent the delivered message. It is -1 if nothing was
   * delivered or the message was sent at start-up.
   */
  causes(): Int32Array {
    return this.events.message.map((message) => (message < 0 ? -1 : this.sentIn[message]!));
  }
}

/** One message, read from its columns. */
export class PackedMessage implements MessageData {
  readonly number: number;
  readonly #columns: MessageColumns;

  constructor(columns: MessageColumns, number: number) {
    this.#columns = columns;
    this.number = number;
  }

  get from(): number {
    return this.#columns.from[this.number]!;
  }

  get to(): number {
    return this.#columns.to[this.number]!;
  }

  get kind(): string {
    return this.#columns.kinds.at(this.number)!;
  }

  get says(): string {
    return this.#columns.says.at(this.number)!;
  }

  get term(): number {
    return this.#columns.terms[this.number]!;
  }

  get sentIn(): number {
    return this.#columns.sentIn[this.number]!;
  }

  get arrivals(): readonly number[] {
    return this.#columns.arrivalsOf(this.number);
  }

  get fate(): RunMessage['fate'] {
    return this.#columns.fates.at(this.number)! as RunMessage['fate'];
  }

  get outcome(): MessageData['outcome'] {
    return this.#columns.outcomes.at(this.number)! as MessageData['outcome'];
  }

  get overtaken(): boolean {
    return this.#columns.overtaken[this.number] === 1;
  }

  get isReply(): boolean {
    return this.#columns.replies[this.number] === 1;
  }

  get body(): string {
    return this.#columns.bodies.at(this.number)!;
  }
}
