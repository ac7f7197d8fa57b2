/** `raft-sim replay`: runs a seed or a file again and reports whether the result is the same. */
import type { Command } from 'commander';
import { replay, type TraceSink } from '../../../campaign/failures/replay.ts';
import { decide, evidenceOfRun, type Verdict } from '../../../campaign/verdict.ts';
import type { Peer } from '../../../contract/peer.ts';
import { printable, RaftSimError } from '../../../lib/errors.ts';
import { LAB } from '../../../project/extension/lab.ts';
import { isTestRunFile } from '../../../project/files/lab-formats.ts';
import { currentSetup, describePeer } from '../../../project/config/under-test.ts';
import { requireOwnPass } from '../../../project/files/recorded-peer.ts';
import { locateConflict } from '../../../project/source/locate.ts';
import type { Conflict } from '../../../record/cause/conflict.ts';
import { describeExpected } from '../../../record/format/checks.ts';
import { describeLogLine } from '../../../record/format/events.ts';
import { formatMicros } from '../../../record/format/format.ts';
import { PREDICATE_HELP } from '../../../record/predicates/predicate.ts';
import { Recording } from '../../../record/recording.ts';
import { unobserved } from '../../../sim/peer/printing.ts';
import { formatSeed } from '../../../sim/random/choose.ts';
import type { RunResult } from '../../../sim/run.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import type { Observer } from '../../../sim/world/observer.ts';
import { fillHelp } from '../../output/help.ts';
import { checkLabRun, checkRun, resolveRun, toRunnable } from '../../options/open-run.ts';
import { outputFile } from '../../options/output.ts';
import { usage, usageError, parseInteger } from '../../options/parse.ts';
import { withTarget, type TargetFlags } from '../../options/target.ts';
import { printCheckSummary } from '../../output/campaign.ts';
import { printConflict } from '../../output/violation.ts';
import type { ExitCode } from '../../output/exit-codes.ts';
import { invocation, grouped, label, plural } from '../../output/format.ts';
import { wrapping, type Terminal } from '../../output/terminal.ts';
import { inspect, wantsInspector, type InspectOptions } from './inspect.ts';

const REPLAY_HELP = fillHelp(`
Runs the schedule twice and compares the hashes. The exit code is that of the run: 1 if it violates an invariant, even if the file expects that.

A file also holds the recorded result. If the peer's code has changed since, the report says whether the recorded violation still occurs and how many decisions no longer apply. With unchanged code, a run that diverges or a decision that does not apply is an error (exit code 4); --lenient skips such decisions. For a file with other engine semantics, only the verdicts are compared.

For a failure of a directory's own Go tests, replay runs the test once and shows what it prints, with virtual times. If changed code or another Go gives a different run that passes, the exit code is 6, because that proves no fix. See docs/go-lab.md.

A line of the trace shows the event number, time, server, sender and input, then the server's new state and its effects:
  #812  12.153200s  n2 <- n1  AppendEntries t3 ...  | follower t3 ...  -> n1 ...
t3: term 3. 6/3: log index 6, term 3. disk: the durable state, if it lags. w18: the 18th write.
[LOST], [CUT], [CLOGGED], [TWICE], [HELD BACK]: what the network did to a message. !!: anything else that happened in the event.

--inspect-at, --break-at-cause, --break-at-violation and --break-on wait for a JavaScript debugger, such as Chrome's or VS
Code's, and repeat the run under it. The run stops before each selected event. The locals are 'event' and 'before', the server's
state, and one "step into" enters the peer's code. The options can be combined. See docs/debugging.md.
${PREDICATE_HELP}

Examples
  ${invocation()} replay 42 --scenario crashes --servers 3
  ${invocation()} replay 2 --scenario canary --break-at-cause
  ${invocation()} replay 42 --break-on 'deliver at n2 && n2.role == leader'
  ${invocation()} replay failures/FILE.json --from 800 --to 900`);

interface ReplayFlags extends InspectOptions, TargetFlags {
  readonly trace?: true;
  readonly from?: number;
  readonly to?: number;
  readonly binary?: string;
}

/** Adds the command to `program`. */
export function addReplayCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  withTarget(program.command('replay'))
    .option('--lenient', 'skip the decisions of a file that no longer apply, instead of failing')
    .description('repeat the run of a seed or a file')
    .option('--trace', 'print every event')
    .option('--from <K>', 'print events from this one on', (text) =>
      parseInteger('--from', text, 0, 10_000_000),
    )
    .option('--to <K>', 'print events up to this one', (text) =>
      parseInteger('--to', text, 0, 10_000_000),
    )
    .option('--inspect-at <K>', 'wait for a JavaScript debugger and stop before event K', (text) =>
      parseInteger('--inspect-at', text, 0, 10_000_000),
    )
    .option('--break-at-cause', 'the same, before the first step that went wrong')
    .option('--break-at-violation', 'the same, before the event that violates an invariant')
    .option('--break-on <predicate>', 'the same, before each event that the predicate matches')
    .option(
      '--binary <file>',
      'own Go tests: write the test binary, and print the command for Delve',
      outputFile('--binary'),
    )
    .addHelpText('after', REPLAY_HELP)
    .action(async (target: string, flags: ReplayFlags, command: Command) => {
      if (currentSetup().ownTests !== undefined || isTestRunFile(target)) {
        const { replayTestRun } = await LAB.testRunFile();
        return finish(await replayTestRun(terminal, target, command));
      }
      if (flags.binary !== undefined)
        throw usage('--binary', target, "the file of a failure of a directory's own Go tests");
      finish(await replayTarget(terminal, target, flags));
    });
}

async function replayTarget(
  terminal: Terminal,
  target: string,
  flags: ReplayFlags,
): Promise<ExitCode> {
  const sink = createTraceSink(terminal, flags);
  const resolved = resolveRun(target, { ...flags, command: 'replay' });
  const { source } = resolved;
  if (resolved.kind === 'lab') return replayLabRun(terminal, source, sink, flags);
  const { scenario, schedule } = toRunnable(resolved);
  const { peer, bypassesPeer } = scenario;
  const inspects = wantsInspector(flags);
  const printer = createPrinter(terminal, schedule.config.peers);
  // Under a debugger, the trace is printed by the run that stops, as its events happen.
  const run = inspects
    ? unobserved(() => replay(peer, schedule, source))
    : replay(peer, schedule, source, sink, printer);
  if (resolved.kind === 'schedule') requireOwnPass(resolved.file.peer, run.result, source);
  const { rows, divergence, stale = [] } = unobserved(() => checkRun(resolved, run));
  if (inspects) await inspect(terminal, { peer, schedule, source, run, printer }, flags, sink);
  const name = resolved.kind === 'seed' ? `Seed ${resolved.seed}` : printable(source);
  const { result } = run;
  const verdict = decide({ ...evidenceOfRun(result), checks: result.checks, stale, bypassesPeer });
  const title = `${name}: ${describeSchedule(schedule)}`;
  printResult(
    terminal,
    { title, peer, schedule, result, verdict },
    unobserved(() => explainRun(peer, schedule, result)),
  );
  // Verifying the file is the purpose of this command, so --lenient does not excuse a divergence.
  if (divergence !== null) throw divergence;
  for (const row of rows) wrapping(terminal).out(row);
  const isUnnamed = resolved.kind === 'seed' && (flags.scenario ?? flags.strategy) === undefined;
  if (isUnnamed && run.result.verdict === 'pass') {
    // The seed may come from a release with another default, in which it failed.
    terminal.out(`${label('Note')}a seed from before version 0.4 needs --scenario portfolio`);
  }
  return verdict.exitCode;
}

async function replayLabRun(
  terminal: Terminal,
  path: string,
  sink: TraceSink | undefined,
  stops: InspectOptions,
): Promise<ExitCode> {
  if (wantsInspector(stops)) {
    const message = 'replay cannot stop a lab run under a debugger';
    const hint = 'Put a debugger statement into the peer: see docs/lab.md.';
    throw usageError(message, {
      source: 'replay',
      found: 'a lab run',
      expected: 'a schedule file or a seed',
      hint,
    });
  }
  const { openLabRun, repeatLabRun } = await LAB.labRunFile();
  const labRun = await openLabRun(path);
  const { file, recording } = labRun;
  requireOwnPass(file.peer, recording.result, path);
  const peer = await repeatLabRun(labRun, sink);
  const { schedule, result } = recording;
  const title = `${printable(path)}: ${file.test.name}, seed ${formatSeed(file.seed)}`;
  const verdict = decide(evidenceOfRun(result));
  printResult(terminal, { title, peer, schedule, result, verdict }, locateConflict(recording));
  for (const row of checkLabRun(labRun).rows) wrapping(terminal).out(row);
  return verdict.exitCode;
}

/** Prints the events that the flags select, if any. Throws E_USAGE for a reversed range. */
function createTraceSink(terminal: Terminal, flags: ReplayFlags): TraceSink | undefined {
  if ((flags.trace ?? flags.from ?? flags.to) === undefined) return undefined;
  const { from = 0, to = Infinity } = flags;
  if (from > to) {
    throw new RaftSimError('E_USAGE', {
      source: '--from, --to',
      found: `${from} and ${to}`,
      expected: 'a range that does not end before it begins',
    });
  }
  return (number, lines) => {
    if (number < from || number > to) return;
    for (const line of lines) terminal.out(line);
  };
}

/** Prints each line of a peer's console at once, so that a step that hangs has printed too. */
function createPrinter(terminal: Terminal, servers: number): Observer {
  let position = 0;
  let hasStarted = false;
  return {
    onEvent: ({ number }) => void (position = number + 1),
    onPrint(node, text) {
      const line = describeLogLine({ node, text, printed: hasStarted ? 'in-event' : 'at-start' });
      terminal.out(`#${position} ${printable(line)}`);
    },
    onStep: ({ node }) => void (hasStarted ||= node.id === servers),
  };
}

/** For example `scenario chaos, 5 servers, 3 faults on the timeline`. */
function describeSchedule({ scenario, config, faults, decisions, walk }: Schedule): string {
  const content =
    walk !== undefined
      ? `a walk of ${plural(walk.events, 'event')}`
      : decisions === undefined
        ? `${plural(faults.length, 'fault')} on the timeline`
        : plural(decisions.length, 'decision');
  return `scenario ${printable(scenario)}, ${plural(config.peers, 'server')}, ${content}`;
}

/** A recording holds every state, so a longer run is not explained. */
const MAX_EXPLAINED_EVENTS = 200_000;

/** The conflict of a run with its cause or suspects, or null if it has none. */
function explainRun(
  peer: Peer,
  schedule: Schedule,
  { violation, events }: RunResult,
): Conflict | null {
  if (violation === null || events > MAX_EXPLAINED_EVENTS || peer.states === 'unrepeatable')
    return null;
  const conflict = locateConflict(new Recording(peer, schedule, { strict: false }));
  // The facts of these failures only repeat the violation.
  const isRepeat = violation.kind === 'liveness' || violation.kind === 'contract';
  return conflict !== null && isRepeat ? { ...conflict, earlier: null } : conflict;
}

interface Replayed {
  readonly title: string;
  readonly peer: Pick<Peer, 'name'>;
  readonly schedule: Schedule;
  readonly result: RunResult;
  readonly verdict: Verdict;
}

function printResult(
  output: Terminal,
  { title, peer, schedule, result, verdict }: Replayed,
  conflict: Conflict | null,
): void {
  const terminal = wrapping(output);
  const row = (name: string, text: string): void => terminal.out(`${label(name)}${text}`);
  // Walks and decisions have no clock, so their virtual times mean nothing.
  const isTimed = schedule.walk === undefined && schedule.decisions === undefined;
  const time = isTimed ? formatMicros(result.simulatedUs) : null;
  terminal.out(terminal.style('bold', title));
  row('Peer', describePeer(peer));
  row('Verdict', describeVerdict(terminal, result, verdict));
  if (result.violation !== null) {
    const { statement, source, message } = result.violation;
    row('Invariant', `${printable(statement)} [${printable(source)}]`);
    row('Violation', printable(message));
    row('When', describeWhen(result, time));
    printConflict(terminal, conflict);
  }
  if (result.expected !== null) {
    row('Expected', printable(describeExpected(result.expected)));
    row('Excused', `${plural(result.excused ?? 1, 'violation')}; the first is above`);
  }
  if (result.checks !== undefined) printCheckSummary(terminal, result.checks);
  if (result.recovery !== null) row('Recovery', describeRecovery(schedule, result));
  row('Events', `${grouped(result.events)}${time === null ? '' : ` in ${time} of cluster time`}`);
  row('Hash', `${result.hash}, in two runs`);
}

function describeWhen({ events, violation }: RunResult, time: string | null): string {
  const elapsed = time === null ? '' : `, ${time} into the run`;
  if (violation?.kind === 'liveness')
    return `at the end${elapsed}, after ${grouped(events)} events`;
  return events === 0 ? 'as the servers start' : `at event #${events - 1}${elapsed}`;
}

/** Whether the cluster recovered after the faults stopped, and which servers were still alive. */
function describeRecovery(
  { config: { peers, lostForGood = [] } }: Schedule,
  { recovery, recoveryReason, violation }: RunResult,
): string {
  const ids = Array.from({ length: peers }, (_, i) => i + 1);
  const live = ids.filter((id) => !lostForGood.includes(id)).map((id) => `n${id}`);
  const failed = lostForGood.map((id) => `n${id}`);
  const servers = `live: ${live.join(', ')}; permanently failed: ${failed.join(', ') || 'none'}`;
  // If there is a violation, its own rows give the reason.
  const why =
    recovery === 'legitimately stuck' && violation === null ? `, as ${recoveryReason}` : '';
  return printable(`${recovery}${why} (${servers})`);
}

function describeVerdict(
  terminal: Terminal,
  { violation, limit }: RunResult,
  { verdict, summary }: Verdict,
): string {
  if (violation !== null) {
    return terminal.style('red', `VIOLATION of ${violation.property} (${violation.kind})`);
  }
  const text = limit === null ? summary : `UNKNOWN: a limit was reached (${limit.message})`;
  return terminal.style(verdict === 'passed' ? 'green' : 'yellow', printable(text));
}
