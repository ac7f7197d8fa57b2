/**
 * Decodes the payload (see payload.ts) into a run. It runs in browsers, so it must not use Node.
 * Columns are read eagerly, and strings and objects are built on demand.
 */
import {
  eventPhrase,
  describeSent,
  describeActor,
  describeInput,
} from '../record/format/events.ts';
import type { EventName } from '../record/recorder/run-event.ts';
import { Clocks } from '../record/causality.ts';
import { EventColumns, MessageColumns, PackedMessage } from './columns/run-columns.ts';
import {
  PAYLOAD_VERSION,
  type ChangeData,
  type EventData,
  type MessageData,
  type RunData,
  type ServerData,
  type RunHeader,
} from './data/run-data.ts';
import type { TestRunData } from './data/test-run.ts';
import { toRun } from './decode-test.ts';
import { EntryTable, ServerReader } from './servers/reader.ts';
import { Unpacker, unzip } from './columns/unpack.ts';

/** Decodes the page's `#run` element. Throws Error if it is damaged or of another version. */
export async function decodeRun(base64: string): Promise<RunData> {
  return unpackRun(await unzip(base64));
}

/** Reads what `packRun` has written. Throws Error if it is damaged or of another version. */
export function unpackRun(bytes: Uint8Array): RunData {
  const unpacker = new Unpacker(bytes);
  const header = unpacker.json() as RunHeader;
  if (header.version !== PAYLOAD_VERSION) {
    throw new Error(
      `found a run in format ${String(header.version)}, expected format ${PAYLOAD_VERSION}`,
    );
  }
  const run =
    'test' in header ? toRun(header as unknown as TestRunData) : new PackedRun(header, unpacker);
  if (!unpacker.isAtEnd) throw new Error('found a damaged run: it has data after its end');
  return run;
}

class PackedRun implements RunData {
  readonly scenario: string;
  readonly seed: string;
  readonly seedToken: string | undefined;
  readonly isDerived: boolean | undefined;
  readonly peer: string;
  readonly servers: number;
  readonly length: number;
  readonly hash: string;
  readonly verdict: RunData['verdict'];
  readonly verdictText: string;
  readonly violation: RunData['violation'];
  readonly conflict: RunData['conflict'];
  readonly opensAt: RunData['opensAt'];
  readonly timedFrom: number;
  readonly invariants: RunData['invariants'];
  readonly unwatched: RunData['unwatched'];
  readonly story: RunData['story'];
  readonly sources: RunData['sources'];
  readonly executed: RunData['executed'];
  readonly commands: RunData['commands'];
  readonly stretches: RunData['stretches'];
  readonly unseen: RunData['unseen'];
  readonly messages: readonly MessageData[];
  readonly histories: readonly (readonly number[])[];
  readonly times: Float64Array;
  readonly joined: Float64Array;
  readonly nodes: Uint8Array;
  private readonly events: EventColumns;
  private readonly packed: MessageColumns;
  private readonly readers: readonly ServerReader[];
  private clocks: Clocks | null = null;

  constructor(header: RunHeader, unpacker: Unpacker) {
    this.scenario = header.scenario;
    this.seed = header.seed;
    this.seedToken = header.seedToken;
    this.isDerived = header.isDerived;
    this.peer = header.peer;
    this.servers = header.servers;
    this.length = header.length;
    this.hash = header.hash;
    this.verdict = header.verdict;
    this.verdictText = header.verdictText;
    this.violation = header.violation;
    this.conflict = header.conflict;
    this.opensAt = header.opensAt;
    this.timedFrom = header.timedFrom;
    this.invariants = header.invariants;
    this.unwatched = header.unwatched;
    this.story = header.story;
    this.sources = header.sources;
    this.executed = header.executed;
    this.commands = header.commands;
    this.stretches = header.stretches;
    this.unseen = header.unseen;
    this.events = new EventColumns(unpacker, header.length);
    this.packed = new MessageColumns(unpacker, this.events);
    this.messages = Array.from(
      { length: this.packed.from.length },
      (_, number) => new PackedMessage(this.packed, number),
    );
    const entries = new EntryTable(unpacker);
    this.readers = Array.from(
      { length: header.servers },
      (_, i) => new ServerReader(i + 1, header.servers, unpacker, entries),
    );
    this.histories = this.events.histories(header.servers);
    this.times = this.events.times;
    this.joined = this.events.joined;
    this.nodes = Uint8Array.from(this.events.nodes);
  }

  event(number: number): EventData {
    const { events, messages } = this;
    if (!Number.isInteger(number) || number < 0 || number >= this.length) {
      throw new RangeError(`event ${number} is outside 0..${this.length - 1}`);
    }
    const name = events.names.at(number)! as EventName;
    const node = events.nodes[number]!;
    const message = events.message[number]!;
    const from = message < 0 ? 0 : messages[message]!.from;
    const note = events.notes.at(number);
    const subject = message < 0 ? events.subjects.at(number)! : messages[message]!.says;
    const ticks = events.ticks[number]!;
    const hasFiles = name === 'persisted' && this.serverAt(node, number + 1).files !== undefined;
    const firstSent = events.firstSent[number]!;
    const endSent = events.firstSent[number + 1]!;
    return {
      number,
      timeUs: events.times[number]!,
      isTimed: number >= this.timedFrom,
      name,
      node,
      from,
      message,
      who: describeActor({ node }),
      what: describeInput(
        { name, from },
        eventPhrase(name, subject, hasFiles) + (ticks > 1 ? ` ${ticks} times` : ''),
        note,
      ),
      subject,
      labels: events.labelsOf(number),
      outcome: [
        ...events.outcomeOf(number),
        ...describeSent(node, this.packed.sent(firstSent, endSent)),
      ],
      logs: events.logsOf(number),
      note,
      touches: events.touchesOf(number),
      firstSent,
      endSent,
    };
  }

  serverAt(node: number, position: number): ServerData {
    return this.readerOf(node).at(position);
  }

  turningPoints(node: number): readonly number[] {
    return this.readerOf(node).turningPoints();
  }

  changesIn(number: number): readonly ChangeData[] {
    const { events } = this;
    return events.touchesOf(number).flatMap((node) => this.readerOf(node).changesIn(number));
  }

  isBefore(early: number, late: number): boolean {
    this.clocks ??= new Clocks(this.events.nodes, this.packed.causes(), this.servers);
    return this.clocks.isBefore(early, late);
  }

  private readerOf(node: number): ServerReader {
    const reader = this.readers[node - 1];
    if (reader === undefined) throw new RangeError(`server ${node} is outside 1..${this.servers}`);
    return reader;
  }
}
