/** Serialises a trace; `parseTrace` documents the format. */
import { printScheduleFile } from '../../../sim/schedule/file/schedule-file.ts';
import { jsonText } from '../../../lib/errors.ts';
import {
  LineDigest,
  TRACE_FORMAT,
  TRACE_VERSION,
  type Trace,
  type TraceEvent,
  type TraceHeader,
  type TraceKeyframe,
  type TraceSend,
} from './trace.ts';
import { SCALARS, type ServerState } from './server-state.ts';
import { convertEvent, convertKeyframe, convertSends, TraceValues } from './values.ts';

/** Returns the whole text of a trace. */
export function printTrace(trace: Trace): string {
  return [...traceLines(trace)].join('');
}

/** Yields one JSON text and a newline at a time, with fields in a fixed order and empty ones omitted. */
export function* traceLines(trace: Trace): Generator<string, void> {
  const digest = new LineDigest();
  for (const value of valuesOfLines(trace)) {
    const line = jsonText(value);
    yield `${line.slice(0, -1)},"digest":"${digest.next(line)}"}\n`;
  }
}

function* valuesOfLines({ header, keyframes, events, violation, end }: Trace): Generator<object> {
  const { write } = new TraceValues();
  yield headerLine({ ...header, sent: convertSends(header.sent, write) });
  for (const keyframe of keyframes) yield keyframeLine(convertKeyframe(keyframe, write));
  const sent = new Set(header.sent.map(({ message }) => message));
  for (const event of events) {
    // A message that arrives has its body only if no earlier line has sent it.
    yield eventLine(
      convertEvent(sent.has(event.message) ? { ...event, body: null } : event, write),
    );
    for (const { message } of event.sends) sent.add(message);
  }
  if (violation !== null) {
    const { at, property, kind, statement, source, message, node } = violation;
    yield { violation: property, kind, at, node, message, statement, source };
  }
  if (end !== null) yield { end: end.events, t: end.timeUs, verdict: end.verdict, h: end.hash };
}

function headerLine({ schedule, isWalk, unwatched, from, sent, ...origin }: TraceHeader): object {
  const text = printScheduleFile({ ...origin, schedule, expect: null });
  const file = JSON.parse(text) as Readonly<Record<string, unknown>>;
  const { format: _format, formatVersion: _version, expect: _expect, engine, peer, ...run } = file;
  return {
    format: TRACE_FORMAT,
    formatVersion: TRACE_VERSION,
    engine,
    peer,
    // Decisions keep their order, because they hold the user's values.
    schedule: { ...run, config: inOrder(run['config']), faults: inOrder(run['faults']) },
    walk: isWalk,
    ...(unwatched.length > 0 ? { unwatched } : {}),
    from,
    ...(sent.length > 0 ? { sends: sent.map(sendItem) } : {}),
  };
}

/** Returns a copy in which the fields of every object are sorted. */
function inOrder(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item: unknown) => inOrder(item));
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(fields.map(([key, item]) => [key, inOrder(item)]));
}

function keyframeLine({ position, hash, servers }: TraceKeyframe): object {
  return { key: position, servers: servers.map(serverItem), h: hash };
}

function serverItem(server: ServerState): object {
  return {
    node: server.node,
    ...Object.fromEntries(SCALARS.map((name) => [name, server[name]])),
    log: server.log,
    progress: server.progress,
  };
}

function eventLine(event: TraceEvent): object {
  const { number, timeUs, name, node, from, message, what, body, note, hash } = event;
  const { asides, crashes, answers, effects, sends, changes } = event;
  return {
    event: number,
    t: timeUs,
    k: name,
    at: node,
    ...(message < 0 ? {} : { from, m: message }),
    what,
    ...(body === null ? {} : { body }),
    ...(note === null ? {} : { note }),
    ...(asides.length > 0 ? { asides } : {}),
    ...(crashes.length > 0
      ? {
          crashes: crashes.map(({ node: who, writes, torn, cause, power }) => [
            who,
            writes,
            torn === null ? null : [torn.parts, torn.entries],
            cause,
            ...(power === undefined ? [] : [power]),
          ]),
        }
      : {}),
    ...(answers.length > 0 ? { answers } : {}),
    ...(effects.length > 0 ? { effects } : {}),
    ...(sends.length > 0 ? { sends: sends.map(sendItem) } : {}),
    ...(changes.length > 0 ? { state: changes } : {}),
    h: hash,
  };
}

function sendItem({ message, from, to, kind, nth, says, fate, body }: TraceSend): unknown[] {
  return [message, from, to, kind, nth, says, fate, body];
}
