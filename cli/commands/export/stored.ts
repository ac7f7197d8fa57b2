/** Exports a trace that this engine cannot run again, from the events that it stores. */
import { printable } from '../../../lib/errors.ts';
import {
  windowOf,
  type ExportFormat,
  type ExportOptions,
  type ExportWindow,
} from '../../../record/exports/format/options.ts';
import { traceOf } from '../../../record/exports/trace/from-recording.ts';
import { printTrace } from '../../../record/exports/trace/print.ts';
import { recordingOfTrace } from '../../../record/exports/trace/stored/recording.ts';
import type { Trace } from '../../../record/exports/trace/trace.ts';
import type { Recording } from '../../../record/recording.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import { ownRaft } from '../../../scenarios/subject.ts';
import { ENGINE_SEMANTICS } from '../../../sim/schedule/file/schedule-file.ts';
import { usage } from '../../options/parse.ts';
import { plural } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { exportText } from './format.ts';

export interface Exported {
  readonly recording: Recording;
  readonly window: ExportWindow;
  readonly text: string;
}

/** Throws RaftSimError: E_USAGE for a range outside the trace, and what `recordingOfTrace` throws. */
export function exportStored(
  terminal: Terminal,
  trace: Trace,
  source: string,
  format: ExportFormat,
  options: ExportOptions,
): Exported {
  const { engine, schedule, from: first } = trace.header;
  for (const name of ['from', 'to'] as const) {
    const value = options[name] ?? first;
    if (value < first)
      throw usage(`--${name}`, String(value), `${first} or more, where the trace starts`);
  }
  const recording = recordingOfTrace(
    trace,
    scenarioNamed(schedule.scenario)?.peer ?? ownRaft,
    source,
  );
  const from = Math.max(first, windowOf(recording, options, format.mostEvents).from);
  const range = { ...options, from };
  const window = windowOf(recording, range);
  const text =
    format.name === 'trace'
      ? printTrace(sliceOf(trace, recording, range))
      : exportText(recording, format, range);
  const why =
    engine.semantics === ENGINE_SEMANTICS
      ? `is from version ${printable(engine.version)}, and its run now takes other steps`
      : `has engine semantics ${engine.semantics}, this version has ${ENGINE_SEMANTICS}`;
  terminal.err(
    `raft-sim: ${printable(source)} ${why}: exporting from its ${plural(trace.events.length, 'stored event')}, without a replay.`,
  );
  if (first > 0 || trace.end === null) terminal.err('The trace does not cover the whole run.');
  const hasReads = trace.events.some(
    ({ name, what }) => name === 'ask' && what.startsWith('read '),
  );
  if (hasReads && ['history', 'porcupine'].includes(format.name)) {
    terminal.err('Reads are omitted, because a trace does not store their replies.');
  }
  return { recording, window, text };
}

/** The header keeps naming the engine that produced the events. */
function sliceOf(trace: Trace, recording: Recording, range: ExportOptions): Trace {
  const { header, events, violation, end } = trace;
  const window = windowOf(recording, range);
  const reachesEnd = window.end === recording.length;
  return {
    header: { ...header, from: window.from, sent: window.from === 0 ? header.sent : [] },
    keyframes: traceOf(recording, range).keyframes,
    events: events.slice(window.from - header.from, window.end - header.from),
    violation: reachesEnd ? violation : null,
    end: reachesEnd ? end : null,
  };
}
