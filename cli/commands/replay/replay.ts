/** `raft-sim replay`: runs one schedule again, from a seed or from a file, and says whether it comes out as before. */
import { describeReason } from '../../../record/format/reasons.ts';
import type { RecordedRun } from '../../../project/files/recorded-run.ts';
import {
  compare,
  replay,
  requireApplicable,
  type Comparison,
  type TraceSink,
} from '../../../campaign/failures/replay.ts';
import { toSeed } from '../../../campaign/engine/seeds.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { describeDecision } from '../../../record/format/decisions.ts';
import type { ExitCode } from '../../terminal/exit-codes.ts';
import { printable, RaftSimError } from '../../../lib/errors.ts';
import type { RunResult } from '../../../sim/run.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { ENGINE_SEMANTICS, type ScheduleFile } from '../../../sim/schedule/file/schedule-file.ts';
import { grouped, label, plural } from '../../terminal/format.ts';
import { inspect, type InspectedRun } from './inspect.ts';
import { wantsInspector, type InspectOptions } from './inspect-stops.ts';
import { exitCodeOf, printResult, worldOf } from './result.ts';
import type { WatchedFile } from '../../options/target.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { conflictOfRun } from '../../../campaign/failures/conflict.ts';

/** So many decisions that could not be carried out are listed; the others are counted. */
const PASSED_OVER_TOLD = 10;

/** Which events to print, both ends included. */
export interface TraceWindow {
  readonly from: number;
  readonly to: number;
}

/** Runs the schedule that `seed` draws. Returns the exit code; throws RaftSimError on a divergence. */
export function replaySeed(
  terminal: Terminal,
  seed: bigint,
  scenario: Scenario,
  peers: number,
  window: TraceWindow | null,
  stops: InspectOptions = {},
): ExitCode {
  const value = toSeed(seed);
  const schedule = { scenario: scenario.name, seed: value, ...scenario.draw(value, peers) };
  const watched = { peer: scenario.peer, schedule, source: `seed ${seed}` };
  const run = replayWatched(terminal, watched, window, { lenient: false, stops });
  const conflict = conflictOfRun(scenario.peer, schedule, run.result);
  printResult(terminal, `Seed ${seed}: ${worldOf(schedule)}`, schedule, run.result, conflict);
  return exitCodeOf(run.result);
}

/**
 * Runs the schedule of a file. `lenient`: decisions that cannot be carried out are listed and no error. Returns the exit
 * code; throws RaftSimError on a divergence.
 */
export function replayFile(
  terminal: Terminal,
  watchedFile: WatchedFile,
  window: TraceWindow | null,
  lenient: boolean,
  stops: InspectOptions = {},
): ExitCode {
  const { path, file, scenario, hasOtherRules } = watchedFile;
  const watched = { peer: scenario.peer, schedule: file.schedule, source: path };
  const run = replayWatched(terminal, watched, window, { lenient, stops });
  const title = `${printable(path)}: ${worldOf(file.schedule)}`;
  const conflict = conflictOfRun(scenario.peer, file.schedule, run.result);
  printResult(terminal, title, file.schedule, run.result, conflict);
  printPassedOver(terminal, file.schedule, run.result);
  const lines = hasOtherRules
    ? ['not compared with what it recorded, as other rules watched then']
    : describeComparison(compare(file, run, path), file);
  lines.forEach((words, i) => {
    terminal.out(`${label(i === 0 ? 'File' : '')}${words}`);
  });
  return exitCodeOf(run.result);
}

/** Runs it, traced or stopped before events if that was asked for. Throws RaftSimError as `replay` and `inspect` do. */
function replayWatched(
  terminal: Terminal,
  watched: Omit<InspectedRun, 'run'>,
  window: TraceWindow | null,
  { lenient, stops }: { readonly lenient: boolean; readonly stops: InspectOptions },
): RecordedRun {
  const { peer, schedule, source } = watched;
  const sink = sinkFor(terminal, window);
  const inspects = wantsInspector(stops);
  // With stops the lines come as the events happen.
  const run = replay(peer, schedule, source, inspects ? undefined : sink);
  if (!lenient) requireApplicable(run.result, source);
  if (inspects) inspect(terminal, { ...watched, run }, stops, sink);
  return run;
}

function printPassedOver(
  terminal: Terminal,
  { decisions = [] }: Schedule,
  { inapplicable }: RunResult,
): void {
  if (inapplicable.length === 0) return;
  terminal.out(
    `${label('Skipped')}${grouped(inapplicable.length)} of ${plural(decisions.length, 'decision')}, which no longer applied:`,
  );
  for (const { at, decision, reason } of inapplicable.slice(0, PASSED_OVER_TOLD)) {
    terminal.out(
      `    decisions[${at}]: ${printable(describeDecision(decision))}: ${printable(describeReason(reason))}`,
    );
  }
  const more = inapplicable.length - PASSED_OVER_TOLD;
  if (more > 0) terminal.out(`    and ${grouped(more)} more`);
}

function sinkFor(terminal: Terminal, window: TraceWindow | null): TraceSink | undefined {
  if (window === null) return undefined;
  return (number, lines) => {
    if (number < window.from || number > window.to) return;
    for (const line of lines) terminal.out(line);
  };
}

/** What the report says of the file, in lines. */
export function describeComparison(
  comparison: Comparison,
  { engine, expect }: ScheduleFile,
): readonly string[] {
  const version = printable(`${engine.name} ${engine.version}`);
  switch (comparison.kind) {
    case 'unknown':
      return ['records no outcome to compare with'];
    case 'same':
      return [`reproduced: the same events and verdict as recorded by ${version}`];
    case 'other-semantics': {
      const recorded = printable(expect?.property ?? expect?.verdict ?? '');
      const words = comparison.reproduced ? 'reproduced' : 'NOT reproduced';
      const why = `it comes from ${version} with engine semantics ${comparison.semantics}, this is ${ENGINE_SEMANTICS}, so the steps may differ`;
      return [`${words}: it recorded ${recorded}; ${why}`];
    }
    case 'changed': {
      const why = `the peer, the checks or the file has changed since ${version} recorded it`;
      return [changedWords(comparison, recordedWords(expect)), why];
    }
  }
}

function changedWords(
  { outcome, sameSteps }: Extract<Comparison, { kind: 'changed' }>,
  recorded: string,
): string {
  const steps = sameSteps ? 'in the same steps' : 'in other steps';
  if (outcome === 'same') return `reproduced, ${steps}: it recorded ${recorded}`;
  if (outcome === 'gone') return `the recorded violation is gone: it recorded ${recorded}`;
  return `NOT reproduced, ${steps}: it recorded ${recorded}`;
}

/** `a violation of Vote Once (local) by n1`. */
function recordedWords(expect: ScheduleFile['expect']): string {
  if (expect?.verdict !== 'violation') return expect?.verdict === 'limit' ? 'a limit' : 'a pass';
  const { property, kind, peer } = expect;
  const by = peer === null ? '' : ` by n${peer}`;
  return `a violation of ${printable(property ?? '?')} (${kind ?? '?'})${by}`;
}

/** Trace options without a trace would be ignored in silence. Throws RaftSimError E_USAGE on a window that is none. */
export function traceWindow(
  trace: boolean,
  from: number | undefined,
  to: number | undefined,
): TraceWindow | null {
  if (!trace && from === undefined && to === undefined) return null;
  const window = { from: from ?? 0, to: to ?? Infinity };
  if (window.from <= window.to) return window;
  throw new RaftSimError('E_USAGE', {
    source: '--from, --to',
    found: `${window.from} and ${window.to}`,
    expected: 'a range that does not end before it begins',
  });
}
