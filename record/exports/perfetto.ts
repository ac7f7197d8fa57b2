/**
 * Exports a run as Chrome trace-event JSON, for Perfetto and similar viewers. Each server has a
 * lane for its events and one for its role. Messages are arrows, and slices of the network lane
 * while in flight.
 *
 * The output is limited to what Perfetto's importer accepts without warnings
 * (json_trace_tokenizer.cc, json_trace_parser.cc, flow_tracker.cc). testing/perfetto-checks.ts
 * lists the rules.
 */
import { NONE, type PeerView } from '../../contract/peer.ts';
import { jsonText, printable } from '../../lib/errors.ts';
import { formatSeed } from '../../sim/random/choose.ts';
import { describeDisabled } from '../format/checks.ts';
import { wordsOf } from '../format/events.ts';
import { fatesOf } from '../message-fate.ts';
import {
  windowOf,
  type AnyRecording,
  type ExportFormat,
  type ExportOptions,
  type ExportWindow,
  type ExportTime,
} from './format/options.ts';
import { tokenOf } from '../../sim/random/seed-token.ts';
import { serverIds } from '../../sim/schedule/bootstrap.ts';
import { spansOf } from '../fault-intervals.ts';

export const perfetto: ExportFormat = {
  name: 'perfetto',
  description: 'Chrome trace-event JSON for ui.perfetto.dev: lanes, arrows, counters',
  extension: 'json',
  timed: true,
  print: printPerfetto,
};

/** Throws RaftSimError E_USAGE if the window is invalid. */
export function printPerfetto(recording: AnyRecording, options: ExportOptions = {}): string {
  const window = windowOf(recording, options);
  const timeline = new Timeline(recording, window, options.time ?? 'logical');
  const { schedule, size, result } = recording;
  const unwatched = describeDisabled(result.unwatched);
  const entries: Entry[] = [
    ...eventEntries(recording, window, timeline),
    ...serverIds(size).flatMap((id) => roleEntries(recording, window, timeline, id)),
    ...networkEntries(recording, window, timeline),
    ...violationEntries(recording, window, timeline),
  ];
  // The sort is stable, so an arrow stays after the slice that it belongs to.
  entries.sort((a, b) => a.ts! - b.ts!);
  const title = printable(`seed ${tokenOf(schedule)}`);
  const lines = [...names(title, size), ...entries].map((entry) => jsonText(inMicros(entry)));
  const head = {
    displayTimeUnit: 'ns',
    otherData: {
      format: 'raft-sim/1',
      scenario: printable(schedule.scenario),
      seed: formatSeed(schedule.seed),
      time: options.time ?? 'logical',
      ...(unwatched === '' ? {} : { unwatched }),
    },
  };
  return `${jsonText(head).slice(0, -1)},"traceEvents":[\n${lines.join(',\n')}\n]}\n`;
}

/**
 * Converts nanoseconds to fractional microseconds. The numbers are small enough for this to be
 * exact.
 */
function inMicros(entry: Entry): object {
  const { ts, dur, ...rest } = entry;
  return {
    ...rest,
    ...(ts === undefined ? {} : { ts: ts / 1_000 }),
    ...(dur === undefined ? {} : { dur: Number(dur) / 1_000 }),
  };
}

function process(pid: number, name: string): Entry {
  return { ph: 'M', name: 'process_name', pid, args: { name } };
}

function lane(pid: number, tid: number, name: string, order: number): Entry[] {
  return [
    { ph: 'M', name: 'thread_name', pid, tid, args: { name } },
    { ph: 'M', name: 'thread_sort_index', pid, tid, args: { sort_index: order } },
  ];
}

function names(title: string, size: number): Entry[] {
  return [
    process(CLUSTER, title),
    ...serverIds(size).flatMap((id) => [
      ...lane(CLUSTER, id, `n${id}`, 2 * id),
      ...lane(CLUSTER, ROLES + id, `n${id} role`, 2 * id + 1),
    ]),
    ...lane(CLUSTER, size + 1, 'world', 0),
    process(NETWORK, 'messages'),
    ...lane(NETWORK, 1, 'in flight', 0),
  ];
}

function eventEntries(recording: AnyRecording, window: ExportWindow, timeline: Timeline): Entry[] {
  const { events, messages, size } = recording;
  const entries: Entry[] = [];
  for (let number = window.from; number < window.end; number++) {
    const { name, node, timeUs, message, sent: left } = events[number]!;
    const place = { pid: CLUSTER, tid: node === NONE ? size + 1 : node, ts: timeline.at(number) };
    const { what, outcome } = wordsOf(recording, number);
    entries.push({
      ph: 'X',
      name: printable(name === 'deliver' ? messages[message]!.kind : what, 100),
      cat: name,
      ...place,
      dur: timeline.lengthOf(number),
      args: {
        event: number,
        vt: timeUs,
        what: printable(what, MAX_TEXT),
        ...(message < 0 ? {} : { m: message, from: `n${events[number]!.from}` }),
        ...(outcome.length > 0 ? { outcome: printable(outcome.join('; '), MAX_TEXT) } : {}),
      },
    });
    for (const sent of left) {
      // A message that does not arrive within the window has no arrow.
      if (!sent.arrivals.some((arrival) => arrival < window.end)) continue;
      entries.push({ ph: 's', name: 'message', cat: 'message', id: sent.number + 1, ...place });
    }
    if (message >= 0 && messages[message]!.sentIn >= window.from) {
      entries.push({
        ph: 'f',
        bp: 'e',
        name: 'message',
        cat: 'message',
        id: message + 1,
        ...place,
      });
    }
  }
  return entries;
}

function violationEntries(
  { violation, violationAt, length }: AnyRecording,
  { end }: ExportWindow,
  timeline: Timeline,
): Entry[] {
  if (violation === null || end < length) return [];
  return [
    {
      ph: 'i',
      s: 'g',
      name: printable(`INVARIANT ${violation.property}`, 100),
      cat: 'check',
      pid: CLUSTER,
      tid: violation.peer === NONE ? 1 : violation.peer,
      ts: violationAt < length ? timeline.at(violationAt) : timeline.end,
      args: { event: violationAt, message: printable(violation.message, MAX_TEXT) },
    },
  ];
}

export const CLUSTER = 1;
const NETWORK = 2;
/**
 * The first thread id of the role lanes. Roles need separate lanes because the slices of a lane
 * must nest.
 */
export const ROLES = 100;
export const MAX_TEXT = 500;

/** An entry of `traceEvents`; `ts` and `dur` are nanoseconds here and microseconds in the file. */
export type Entry = Readonly<Record<string, unknown>> & { readonly ts?: number };

/** Returns the counters of a server, and a slice for each interval in which it keeps its role and term. */
function roleEntries(
  recording: AnyRecording,
  { from, end }: ExportWindow,
  timeline: Timeline,
  id: number,
): Entry[] {
  if (from === end) return [];
  const own = recording.historyOf(id).filter((number) => number >= from && number < end);
  const views = [
    [timeline.at(from), recording.viewAt(id, from)] as const,
    ...own.map((number) => [timeline.at(number), recording.viewAt(id, number + 1)] as const),
  ];
  const roles = views.map(([ts, view]) => [ts, roleOf(view)] as const);
  const place = { cat: 'role', pid: CLUSTER, tid: ROLES + id };
  return [
    ...views.flatMap(([ts, view], i) => counters(id, views[i - 1]?.[1] ?? null, view, ts)),
    ...spansOf(roles, timeline.end).flatMap(({ from: ts, to, value: name }) =>
      to > ts ? { ph: 'X', name, ...place, ts, dur: to - ts } : [],
    ),
  ];
}

function roleOf(view: PeerView | null): string {
  return view === null ? 'down' : `${view.role} T${view.term}`;
}

function counters(
  id: number,
  before: PeerView | null,
  after: PeerView | null,
  ts: number,
): Entry[] {
  if (after === null) return [];
  return (['term', 'commitIndex'] as const)
    .filter((name) => before?.[name] !== after[name])
    .map((name) => ({
      ph: 'C',
      name,
      pid: CLUSTER,
      tid: id,
      ts,
      args: { [`n${id}`]: after[name] },
    }));
}

/** Returns a slice for each message sent in the window, from sending to its last arrival. */
function networkEntries(
  recording: AnyRecording,
  window: ExportWindow,
  timeline: Timeline,
): Entry[] {
  const fates = fatesOf(recording);
  const entries: Entry[] = [];
  for (const { number, from, to, kind, says, sentIn, arrivals } of recording.messages) {
    if (sentIn < window.from || sentIn >= window.end) continue;
    const { outcome } = fates[number]!;
    const place = {
      name: printable(`${kind} n${from} -> n${to}`, 100),
      cat: 'net',
      id: number + 1,
      pid: NETWORK,
      tid: 1,
    };
    const start = timeline.at(sentIn);
    const args = { m: number, says: printable(says, MAX_TEXT) };
    entries.push({ ph: 'b', ...place, ts: start, args });
    const seen = arrivals.filter((arrival) => arrival < window.end);
    for (const arrival of seen.slice(0, -1)) {
      entries.push({ ph: 'n', ...place, ts: timeline.at(arrival), args: { event: arrival } });
    }
    const last = seen.at(-1);
    const isOver = outcome === 'lost' || outcome === 'cut';
    const stop =
      last !== undefined
        ? timeline.at(last)
        : isOver
          ? start + timeline.lengthOf(sentIn)
          : timeline.end;
    const shown = arrivals.length > 0 && last === undefined ? 'in-flight' : outcome;
    entries.push({ ph: 'e', ...place, ts: stop, args: { outcome: shown } });
  }
  return entries;
}

/** In logical time, the distance between events and the length of each. */
const SPACING_NS = 20_000;
const LENGTH_NS = 10_000;

/**
 * Places events on the time axis, in nanoseconds. No two share a time, so their order is visible.
 */
export class Timeline {
  private readonly from: number;
  private readonly starts: readonly number[];
  private readonly lengths: readonly number[];

  constructor({ events }: AnyRecording, { from, end }: ExportWindow, time: ExportTime) {
    this.from = from;
    const shown = events.slice(from, end);
    let last = -1;
    this.starts = shown.map(({ number, timeUs }) => {
      // Events of the same instant are one nanosecond apart.
      last = time === 'logical' ? number * SPACING_NS : Math.max(timeUs * 1_000, last + 1);
      return last;
    });
    /** For each lane, where its next event begins. */
    const next = new Map<number, number>();
    const lengths: number[] = [];
    for (let i = shown.length - 1; i >= 0; i--) {
      const { node } = shown[i]!;
      const gap = (next.get(node) ?? Infinity) - this.starts[i]!;
      lengths[i] = Math.min(LENGTH_NS, gap);
      next.set(node, this.starts[i]!);
    }
    this.lengths = lengths;
  }

  at(event: number): number {
    return this.starts[event - this.from]!;
  }

  /** The drawn length of an event. In the simulation, events take no time. */
  lengthOf(event: number): number {
    return this.lengths[event - this.from]!;
  }

  /** The end of the window. */
  get end(): number {
    return (this.starts.at(-1) ?? 0) + (this.lengths.at(-1) ?? 0);
  }
}
