/** The command `raft-sim replay`: its options, and which run they mean. */
import type { Command } from 'commander';
import { toSeed } from '../../../campaign/engine/seeds.ts';
import { conflictOfRun } from '../../../campaign/failures/conflict.ts';
import {
  compare,
  replay,
  requireApplicable,
  type Comparison,
  type TraceSink,
} from '../../../campaign/failures/replay.ts';
import type { OpenedLabRun } from '../../../campaign/kinds/lab/open.ts';
import { sameRun } from '../../../campaign/kinds/lab/same-run.ts';
import { traceLab } from '../../../campaign/kinds/lab/trace.ts';
import { printable, RaftSimError } from '../../../lib/errors.ts';
import { subjectUnderTest } from '../../../project/config/under-test.ts';
import type { RecordedRun } from '../../../project/files/recorded-run.ts';
import { conflictOf, type Conflict } from '../../../record/cause/conflict.ts';
import { describeDecision } from '../../../record/format/decisions.ts';
import { describeExpected } from '../../../record/format/expected.ts';
import { formatMicros } from '../../../record/format/format.ts';
import { describeReason } from '../../../record/format/reasons.ts';
import { PREDICATE_HELP } from '../../../record/predicates/predicate.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { formatSeed } from '../../../sim/random/choose.ts';
import type { RunResult } from '../../../sim/run.ts';
import { ENGINE_SEMANTICS, type ScheduleFile } from '../../../sim/schedule/file/schedule-file.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { filled } from '../../options/filled.ts';
import { labRunOf } from '../../options/lab-run.ts';
import { parseInteger, usage } from '../../options/parse.ts';
import {
  drawnBy,
  readWatched,
  withTarget,
  type TargetFlags,
  type WatchedFile,
} from '../../options/target.ts';
import { printCheckSummary } from '../../report/checks.ts';
import { printConflict } from '../../report/conflict.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { invocation, grouped, label, plural } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { place } from '../fuzz/report-failure.ts';
import { inspect, wantsInspector, type InspectOptions, type InspectedRun } from './inspect.ts';

const REPLAY_HELP = filled(`
Does the run twice and compares the hashes. A file also holds the recorded outcome: if the engine has the same semantics,
the run must reproduce it exactly; otherwise the outcomes are compared and reported. The exit code is that of the run: 1 if
it violates a property, even if the file expects that.

A schedule of decisions keeps its meaning when the peer's code changes: the report says whether the recorded violation
still occurs. A decision that can no longer be carried out is an error; --lenient skips it.

Event #k takes the run from position k to position k + 1.

How to read a line of the trace:
  #812  12.153200s  n2 <- n1  AppendEntries t3 ...  | follower t3 ...  -> n1 ...
is event, time, server (and sender), input | the state of the server afterwards, and its effects.
t3: term 3. 6/3: log index 6, term 3. disk: what is durable, where that lags behind. w18: the 18th write.
[LOST], [CUT], [CLOGGED], [TWICE], [HELD BACK]: what the network did to a message. !!: what else happened then.

--inspect-at, --break-at-cause, --break-at-violation and --break-on repeat the run under a JavaScript debugger, such as Chrome's or VS
Code's, which they wait for. The run stops before each event asked for: the locals are 'event' and 'before', the server
before the event, and one "step into" leads into the peer's code. The options can be combined. See docs/inspector.md.
${PREDICATE_HELP}

Examples
  ${invocation()} replay 42 --scenario crashes --peers 3
  ${invocation()} replay 2 --scenario canary --break-at-cause
  ${invocation()} replay 42 --break-on 'deliver at n2 && n2.role == leader'
  ${invocation()} replay failures/FILE.json --from 800 --to 900`);

interface ReplayFlags extends InspectOptions, TargetFlags {
  readonly trace?: true;
  readonly lenient?: true;
  readonly from?: number;
  readonly to?: number;
}

/** Adds the command to `program`. */
export function addReplayCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  withTarget(program.command('replay'))
    .description('repeat the run of a seed or of a schedule file')
    .option('--trace', 'print every event')
    .option('--from <K>', 'print events from this one on', (text) =>
      parseInteger('--from', text, 0, 10_000_000),
    )
    .option('--to <K>', 'print events up to this one', (text) =>
      parseInteger('--to', text, 0, 10_000_000),
    )
    .option('--lenient', 'skip decisions of a file that no longer apply')
    .option('--inspect-at <K>', 'wait for a JavaScript debugger and stop before event K', (text) =>
      parseInteger('--inspect-at', text, 0, 10_000_000),
    )
    .option('--break-at-cause', 'the same, before the first step that went wrong')
    .option('--break-at-violation', 'the same, before the event that violates a property')
    .option('--break-on <predicate>', 'the same, before each event that the predicate matches')
    .addHelpText('after', REPLAY_HELP)
    .action(async (target: string, flags: ReplayFlags) => {
      finish(await replayTarget(terminal, target, flags));
    });
}

async function replayTarget(
  terminal: Terminal,
  target: string,
  flags: ReplayFlags,
): Promise<ExitCode> {
  const { trace, lenient, from, to } = flags;
  const window = traceWindow(trace === true, from, to);
  const labRun = await labRunOf('replay', target, flags);
  if (labRun !== null) return replayLabRun(terminal, labRun, window, flags);
  const drawn = drawnBy('replay', target, flags);
  if (drawn === null) {
    return replayFile(terminal, readWatched(target, flags), window, lenient === true, flags);
  }
  if (lenient === true) throw usage('--lenient', target, 'a file beside this option');
  return replaySeed(terminal, drawn.seed, drawn.scenario, drawn.peers, window, flags);
}

/** `raft-sim replay`: runs one schedule again, from a seed or from a file, and says whether it comes out as before. */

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

/** `raft-sim replay` with a file that names a run of the lab. */

/** Does the run once more, with a trace if there is a window. Returns the exit code; throws RaftSimError on a divergence. */
export async function replayLabRun(
  terminal: Terminal,
  { path, file, run, recording, comparison }: OpenedLabRun,
  window: TraceWindow | null,
  stops: InspectOptions,
): Promise<ExitCode> {
  if (wantsInspector(stops)) {
    const hint = 'Put a debugger statement into the peer: see docs/lab.md.';
    throw usage('replay', 'a run of the lab', 'a schedule file or a seed to inspect', hint);
  }
  const { test } = file;
  const seed = BigInt(formatSeed(file.seed));
  const again = await traceLab(
    subjectUnderTest().without(file.without),
    test,
    seed,
    (number, lines) => {
      if (window === null || number < window.from || number > window.to) return;
      for (const line of lines) terminal.out(line);
    },
  );
  await sameRun(subjectUnderTest().without(file.without), { test: test.name, seed }, run, again);
  const { schedule, result } = recording;
  const title = `${printable(path)}: ${test.name}, seed ${seed}`;
  printResult(terminal, title, schedule, result, conflictOf(recording));
  describeComparison(comparison, { ...file, schedule }).forEach((words, i) => {
    terminal.out(`${label(i === 0 ? 'File' : '')}${words}`);
  });
  return exitCodeOf(result);
}

/** What `raft-sim replay` says of a run. */

/** `scenario chaos, 5 servers, 3 faults on the timeline`. */
export function worldOf({ scenario, config, faults, decisions, walk }: Schedule): string {
  const content =
    walk !== undefined
      ? `a walk of ${plural(walk.events, 'event')}`
      : decisions === undefined
        ? `${plural(faults.length, 'fault')} on the timeline`
        : plural(decisions.length, 'decision');
  return `scenario ${printable(scenario)}, ${plural(config.peers, 'server')}, ${content}`;
}

/** What came of a run that was done twice, below `title`. */
export function printResult(
  terminal: Terminal,
  title: string,
  schedule: Schedule,
  result: RunResult,
  conflict: Conflict | null,
): void {
  const out = (text: string): void => terminal.out(text);
  out(terminal.style('bold', title));
  out(`${label('Verdict')}${verdict(terminal, result)}`);
  if (result.violation !== null) {
    const { statement, source, message, kind } = result.violation;
    out(`${label('Property')}${printable(statement)} [${printable(source)}]`);
    out(`${label('Broken')}${printable(message)}`);
    out(`${label('When')}${place(result.events, result.simulatedUs, kind)}`);
    printConflict(terminal, conflict);
  }
  if (result.expected !== null) {
    out(`${label('Expected')}${printable(describeExpected(result.expected))}`);
    out(`${label('Excused')}${plural(result.excused ?? 1, 'violation')}; the first is above`);
  }
  if (result.checks !== undefined) printCheckSummary(terminal, result.checks);
  if (result.recovery !== null) out(`${label('Recovery')}${recoveryWords(schedule, result)}`);
  out(
    `${label('Events')}${grouped(result.events)} in ${formatMicros(result.simulatedUs)} of cluster time`,
  );
  out(`${label('Hash')}${result.hash}, in two runs`);
}

/** Whether the cluster went on once the faults had stopped, if not whose fault that is, and who was there. */
function recoveryWords(
  { config: { peers, lostForGood = [] } }: Schedule,
  { recovery, recoveryReason, violation }: RunResult,
): string {
  const ids = Array.from({ length: peers }, (_, i) => i + 1);
  const live = ids.filter((id) => !lostForGood.includes(id)).map((id) => `n${id}`);
  const lost = lostForGood.map((id) => `n${id}`);
  const who = `live: ${live.join(', ')}; lost for good: ${lost.length === 0 ? 'none' : lost.join(', ')}`;
  // A violation has been told already.
  const why =
    recovery === 'legitimately stuck' && violation === null ? `, as ${recoveryReason}` : '';
  return printable(`${recovery}${why} (${who})`);
}

function verdict(terminal: Terminal, { verdict: word, violation, limit }: RunResult): string {
  if (violation !== null) {
    return terminal.style('red', `VIOLATION of ${violation.property} (${violation.kind})`);
  }
  if (word === 'limit') {
    return terminal.style(
      'yellow',
      `UNKNOWN: a limit was reached (${printable(limit?.message ?? '')})`,
    );
  }
  return terminal.style('green', 'PASS: no property was violated');
}

/** The exit code that a run leads to. */
export function exitCodeOf({ verdict: word }: RunResult): ExitCode {
  if (word === 'violation') return ExitCode.Violation;
  return word === 'limit' ? ExitCode.Limit : ExitCode.Pass;
}
