/** The help of `export`. It lists the formats, which no other command should have to load. */
import { Option, type Command } from 'commander';
import { describeValue, didYouMean, printable, RaftSimError } from '../../../lib/errors.ts';
import { isReplaceable, writeArtefactTo } from '../../../project/files/artefact.ts';
import { readTextFile } from '../../../project/files/read-text.ts';
import {
  windowOf,
  type ExportOptions,
  type ExportWindow,
} from '../../../record/exports/format/options.ts';
import { allExports, type ExportFormat, type ExportTime } from '../../../record/exports/index.ts';
import { traceOf } from '../../../record/exports/trace/from-recording.ts';
import { parseTrace } from '../../../record/exports/trace/parse.ts';
import { printTrace } from '../../../record/exports/trace/print.ts';
import { recordingOfTrace } from '../../../record/exports/trace/stored/recording.ts';
import { TRACE_FORMAT, type Trace } from '../../../record/exports/trace/trace.ts';
import { compareTrace, scheduleOfTrace } from '../../../record/exports/trace/verify.ts';
import { describeUnwatched } from '../../../record/format/rules.ts';
import { Recording } from '../../../record/recording.ts';
import { scenarioNamed, scenarios } from '../../../scenarios/index.ts';
import { ownRaft } from '../../../scenarios/subject.ts';
import { ENGINE_SEMANTICS } from '../../../sim/schedule/file/schedule-file.ts';
import { filled } from '../../options/filled.ts';
import { labRunOf } from '../../options/lab-run.ts';
import { outputFile, requireOther } from '../../options/output.ts';
import { parseInteger, usage } from '../../options/parse.ts';
import { runOf, withTarget, type TargetFlags, type TargetRun } from '../../options/target.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { invocation, grouped, label, plural } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { exportText, parseFormat } from './format.ts';

const command = invocation();

export const EXPORT_HELP = filled(`
Formats
${allExports()
  .map(({ name, description }) => `  ${name.padEnd(10)}  ${description}`)
  .join('\n')}

FILE is a schedule file or a trace. The run is repeated; a run that differs from the trace is an error. The same run gives
the same bytes everywhere. See docs/exports.md for what each format is good for.

Examples
  ${command} export trace 42 -o run.jsonl
  ${command} export perfetto 2 --scenario canary --time virtual -o run.json
  ${command} export shiviz run.jsonl --from 100 --to 300`);

/** `raft-sim export`: a recorded run for other programs to show, and for people to keep. */

interface ExportFlags extends TargetFlags {
  readonly output?: string;
  readonly from?: number;
  readonly to?: number;
  readonly time?: ExportTime;
}

/** Adds the command to `program`. */
export function addExportCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  const names = allExports()
    .map(({ name }) => name)
    .join(', ');
  withTarget(program.command('export').argument('<format>', names, parseFormat))
    .description('write a run for another program')
    .option('-o, --output <file>', 'file to write (default: stdout)', outputFile('--output'))
    .option('--from <K>', 'export events from this one on', (text) =>
      parseInteger('--from', text, 0, 10_000_000),
    )
    .option('--to <K>', 'export events up to this one', (text) =>
      parseInteger('--to', text, 0, 10_000_000),
    )
    .addOption(
      new Option('--time <kind>', 'perfetto: events at even distances, or at their virtual times')
        .argParser(parseTime)
        .default(undefined, 'logical'),
    )
    .addHelpText('after', EXPORT_HELP)
    .action(async (format: ExportFormat, target: string, flags: ExportFlags) => {
      finish(await exportRun(terminal, format, target, flags));
    });
}

function parseTime(text: string): ExportTime {
  if (text === 'logical' || text === 'virtual') return text;
  throw usage('--time', text, 'logical or virtual');
}

async function exportRun(
  terminal: Terminal,
  format: ExportFormat,
  target: string,
  flags: ExportFlags,
): Promise<ExitCode> {
  const { from, to, time, output } = flags;
  if (time !== undefined && format.timed !== true) {
    const timed = allExports()
      .filter((each) => each.timed === true)
      .map(({ name }) => name);
    throw usage('--time', format.name, `a format that has a choice of times: ${timed.join(', ')}`);
  }
  if (output !== undefined) {
    requireOther('--output', output, [target], 'another file than the one that is read');
  }
  const { recording, text, window } = await exportTarget(terminal, format, target, flags);
  if (window.end - window.from < recording.length && from === undefined && to === undefined) {
    terminal.err(
      `Only events ${grouped(window.from)} to ${grouped(window.end - 1)} of ${grouped(recording.length)}; --from and --to tell others.`,
    );
  }
  const { inapplicable, unwatched } = recording.result;
  if (unwatched.length > 0) terminal.err(`Unwatched: ${printable(describeUnwatched(unwatched))}`);
  if (inapplicable.length > 0) {
    terminal.err(`${plural(inapplicable.length, 'decision')} no longer applied: see replay.`);
  }
  if (output === undefined) {
    // In one piece: `out` puts the last line end behind it.
    if (text !== '') terminal.data(text.slice(0, -1));
    return ExitCode.Pass;
  }
  writeArtefactTo(output, text, '--output');
  const size = `${grouped(Buffer.byteLength(text))} bytes`;
  // Whoever reads the export from a pipe reads nothing else there.
  const stream = isReplaceable(output) ? 'out' : 'err';
  terminal[stream](
    `${label('Written')}${printable(output)}: ${format.name}, events ${grouped(window.from)} to ${grouped(window.end - 1)} of ${grouped(recording.length)}, ${size}`,
  );
  return ExitCode.Pass;
}

/** Versions whose walks and verdicts differ from today's for some peers, with equal semantics. */
const BEFORE_CORRECTIONS: readonly string[] = ['0.1.0', '0.2.0'];

/** Exports a seed, a schedule file, a lab run or a trace. */
async function exportTarget(
  terminal: Terminal,
  format: ExportFormat,
  target: string,
  flags: ExportFlags,
): Promise<Exported> {
  const options = { from: flags.from, to: flags.to, time: flags.time };
  const labRun = await labRunOf('export', target, flags);
  const trace = labRun === null ? traceIn(target, flags) : null;
  if (trace !== null && trace.header.engine.semantics !== ENGINE_SEMANTICS) {
    return exportStored(terminal, trace, target, format, options);
  }
  const run = (): Omit<TargetRun, 'expect'> =>
    trace === null ? runOf('export', target, flags) : runOfTrace(trace, target);
  const recording = labRun?.recording ?? record(run());
  if (trace !== null) {
    const isOld = BEFORE_CORRECTIONS.includes(trace.header.engine.version);
    if (isOld && compareTrace(trace, recording) !== null)
      return exportStored(terminal, trace, target, format, options);
    requireSame(trace, recording, target);
  }
  const text = exportText(recording, format, options);
  return { recording, text, window: windowOf(recording, options, format.mostEvents) };
}

function record({ scenario, schedule }: Omit<TargetRun, 'expect'>): Recording {
  return new Recording(scenario.peer, schedule);
}

/** The trace that `target` names; null if it is a seed or another kind of file. */
function traceIn(target: string, flags: TargetFlags): Trace | null {
  const isSeed = /^[0-9]+$/.test(target);
  const hasFlags = flags.scenario ?? flags.strategy ?? flags.peers;
  if (isSeed || hasFlags !== undefined) return null;
  const text = readTextFile(target, 'a schedule file or a trace');
  return text.startsWith(`{"format":"${TRACE_FORMAT}"`) ? parseTrace(text, target) : null;
}

function runOfTrace(trace: Trace, target: string): Omit<TargetRun, 'expect'> {
  const { schedule, peer } = trace.header;
  const scenario = scenarioNamed(schedule.scenario);
  if (scenario === undefined || scenario.peer.name !== peer.name) {
    const names = scenarios.map(({ name }) => name);
    throw new RaftSimError('E_UNKNOWN_SCENARIO', {
      source: target,
      path: 'line 1.schedule.scenario',
      found: describeValue(schedule.scenario),
      expected: `the name of a scenario with the peer ${describeValue(peer.name)}, as shown by raft-sim list`,
      hint: didYouMean(schedule.scenario, names),
    });
  }
  return {
    scenario,
    schedule: scheduleOfTrace(trace.header, (seed, peers) => scenario.draw(seed, peers)),
    source: target,
  };
}

/** A trace tells of steps: other code, or other hands, may have made others of them. */
function requireSame(trace: Trace, recording: Recording, source: string): void {
  const difference = compareTrace(trace, recording);
  if (difference === null) return;
  const { event, recorded, found } = difference;
  throw new RaftSimError('E_DIVERGED', {
    source,
    path: `event ${event}`,
    found: found === null ? 'no such event' : `hash ${found}`,
    expected: `hash ${recorded ?? 'none'} and the same steps, as the trace recorded`,
    hint: 'The peer or the simulator has changed since, or the trace was edited.',
  });
}

/** Exports a trace that this engine cannot run again, from the events that it stores. */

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
