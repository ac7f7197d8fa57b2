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
import { PAYLOAD_VERSION, type EventData, type RunData, type RunHeader } from './data/run-data.ts';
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
  const header = unpacker.json() as RunHeader & { readonly version: number };
  if (header.version !== PAYLOAD_VERSION) {
    throw new Error(
      `found a run in format ${String(header.version)}, expected format ${PAYLOAD_VERSION}`,
    );
  }
  const run =
    'test' in header ? toRun(header as unknown as TestRunData) : readColumns(header, unpacker);
  if (!unpacker.isAtEnd) throw new Error('found a damaged run: it has data after its end');
  return run;
}

/** Returns a run that keeps its columns, and builds events and servers when they are asked for. */
function readColumns(header: RunHeader, unpacker: Unpacker): RunData {
  const { length, servers, timedFrom } = header;
  const events = new EventColumns(unpacker, length);
  const packed = new MessageColumns(unpacker, events);
  const messages = Array.from(packed.from, (_, number) => new PackedMessage(packed, number));
  const entries = new EntryTable(unpacker);
  const readers = Array.from(
    { length: servers },
    (_, i) => new ServerReader(i + 1, servers, unpacker, entries),
  );
  let clocks: Clocks | undefined;

  function readerOf(node: number): ServerReader {
    const reader = readers[node - 1];
    if (reader === undefined) throw new RangeError(`server ${node} is outside 1..${servers}`);
    return reader;
  }

  function event(number: number): EventData {
    if (!Number.isInteger(number) || number < 0 || number >= length) {
      throw new RangeError(`event ${number} is outside 0..${length - 1}`);
    }
    const name = events.names.at(number)! as EventName;
    const node = events.nodes[number]!;
    const message = events.message[number]!;
    const from = message < 0 ? 0 : messages[message]!.from;
    const note = events.notes.at(number);
    const subject = message < 0 ? events.subjects.at(number)! : messages[message]!.says;
    const ticks = events.ticks[number]!;
    const hasFiles = name === 'persisted' && readerOf(node).at(number + 1).files !== undefined;
    const firstSent = events.firstSent[number]!;
    const endSent = events.firstSent[number + 1]!;
    return {
      number,
      timeUs: events.times[number]!,
      isTimed: number >= timedFrom,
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
        ...describeSent(node, messages.slice(firstSent, endSent)),
      ],
      logs: events.logsOf(number),
      note,
      touches: events.touchesOf(number),
      firstSent,
      endSent,
    };
  }

  return {
    ...header,
    messages,
    histories: events.histories(servers),
    times: events.times,
    joined: events.joined,
    nodes: Uint8Array.from(events.nodes),
    event,
    serverAt: (node, position) => readerOf(node).at(position),
    turningPoints: (node) => readerOf(node).turningPoints(),
    changesIn: (number) =>
      events.touchesOf(number).flatMap((node) => readerOf(node).changesIn(number)),
    isBefore(early, late) {
      clocks ??= new Clocks(events.nodes, packed.causes(), servers);
      return clocks.isBefore(early, late);
    },
  };
}
