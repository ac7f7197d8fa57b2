/**
 * Runs a schedule for a test, and turns a failed run into an error with a counterexample. This
 * module does not depend on Node, because `raft-sim/testing` uses it; simulate.ts adds the files.
 */
import type { Operation, Peer, PeerId, PeerMessage, PeerView } from '../../contract/index.ts';
import { printable } from '../../lib/errors.ts';
import { COLUMNS, wrap, wrapBelow } from '../../lib/wrap.ts';
import { locateConflict, locateEvents } from '../../project/source/locate.ts';
import { diagnosisRows } from '../../record/cause/conflict.ts';
import { Recording } from '../../record/recording.ts';
import { printCounterexample } from '../../record/counterexample/print.ts';
import { plural } from '../../record/format/format.ts';
import { describeFault } from '../../record/format/notes.ts';
import {
  describeContinuation,
  describeDisabled,
  isStricterThanSafety,
} from '../../record/format/checks.ts';
import { TraceLines } from '../../record/format/trace-lines.ts';
import { shrinkIfPossible } from '../../search/shrink/driver.ts';
import type { Failing } from '../../search/shrink/trial.ts';
import type { Invariant } from '../../sim/check/invariant.ts';
import type { Violation } from '../../sim/check/violation.ts';
import type { LimitReached } from '../../sim/engine/run-limits.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { unobserved } from '../../sim/peer/printing.ts';
import { formatSeed } from '../../sim/random/choose.ts';
import { runToEnd, summarise, type RunResult } from '../../sim/run.ts';
import type { SimulationConfig } from '../../sim/schedule/config.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';

/** A server at the end of a run. One that is down has the view that it had when it crashed. */
export interface FinalView extends Pick<
  PeerView,
  'role' | 'term' | 'votedFor' | 'leader' | 'commitIndex' | 'lastApplied' | 'log'
> {
  readonly id: PeerId;
  readonly up: boolean;
}

/** The result of a run. The members added to `RunResult` are not enumerable. */
export interface SimulatedRun extends RunResult {
  readonly schedule: Schedule;
  /**
   * The operations of the clients, in the order in which they began. One without an answer has the
   * `output` undefined. Those that the peer's own store has refused are left out.
   */
  readonly history: readonly Operation[];
  /** The servers at the end of the run; n1 comes first. */
  readonly views: readonly FinalView[];
  /** What the peer threw, if it did. */
  readonly thrown: unknown;
  /** The shrunk counterexample or the last events, line by line. Each call repeats the run. */
  story(): readonly string[];
}

export interface CheckOptions {
  /** The invariants to check. Default: those that the schedule selects. */
  readonly invariants?: readonly Invariant[] | undefined;
  /** Freezes states and messages, to detect a peer that mutates them. About twice as slow. */
  readonly strict?: boolean | undefined;
}

/** Saves a failing schedule, and returns the lines that say where it is and how to open it. */
export type SaveFailure = (schedule: Schedule, violation: Violation, hash: string) => string[];

/** What it takes to repeat a run for its report. */
interface Origin {
  readonly peer: Peer;
  readonly schedule: Schedule;
  readonly options: CheckOptions;
  readonly save: SaveFailure | undefined;
}

const origins = new WeakMap<RunResult, Origin>();

/** Runs `schedule` to its end or to the first violation. `save` is called if that is reported. */
export function runForTest<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  schedule: Schedule,
  { invariants, strict }: CheckOptions = {},
  save?: SaveFailure,
): SimulatedRun {
  const options = { strict, ...(invariants === undefined ? {} : { invariants }) };
  const simulation = runToEnd(peer, schedule, options);
  const result = summarise(simulation);
  const origin = { peer: peer as Peer, schedule, options, save };
  origins.set(result, origin);
  const views = simulation.nodes.slice(1).map(({ id, up, view }): FinalView => {
    const { role, term, votedFor, leader, commitIndex, lastApplied, log } = view;
    return { id, up, role, term, votedFor, leader, commitIndex, lastApplied, log };
  });
  const { history } = simulation.ledger;
  let operations: readonly Operation[] | undefined;
  return Object.defineProperties(result, {
    history: { get: () => (operations ??= history?.operations ?? []) },
    views: { value: views },
    schedule: { value: schedule },
    thrown: { value: simulation.thrown },
    story: { value: () => unobserved(() => explain(origin, result, LONG_TAIL).lines) },
  }) as SimulatedRun;
}

/**
 * A run violated an invariant. The message holds the counterexample, and `cause` is what the peer
 * threw, if it did. If the cluster failed to recover, `name` is `LivenessViolation`.
 */
export class SafetyViolation extends Error {
  override readonly name: 'SafetyViolation' | 'LivenessViolation';
  /** The name of the invariant, such as `Vote Once`. */
  readonly property: string;
  /** The violation of `schedule`. The message describes the shrunk run, if there is one. */
  declare readonly violation: Violation;
  /** What was run; null if the result did not come from `simulate`. */
  declare readonly schedule: Schedule | null;

  constructor(result: RunResult, violation: Violation) {
    const hasCause = violation.code === 'threw' && 'thrown' in result;
    const message = isExplainedLate(result) ? PENDING : describeViolation(result, violation);
    super(message, hasCause ? { cause: result.thrown } : {});
    this.name = violation.kind === 'liveness' ? 'LivenessViolation' : 'SafetyViolation';
    this.property = violation.property;
    defineHidden(this, { violation, schedule: origins.get(result)?.schedule ?? null });
    if (message === PENDING) explainWhenRead(this, () => describeViolation(result, violation));
  }
}

const PENDING = '(explained when read)';

/**
 * fast-check discards all errors but its last. Shrinking each would take minutes for a mutable peer,
 * such as a hosted class, whose runs are slow.
 */
function isExplainedLate(result: RunResult): boolean {
  return origins.get(result)?.peer.states === 'mutable';
}

const UNCAUGHT = 'uncaughtExceptionMonitor';

/** Node prints an uncaught error only after the exit handlers have stopped the peer's programs. */
function readMessages(thrown: unknown): void {
  const seen = new Set<unknown>();
  for (let error = thrown; error instanceof Error && !seen.has(error); error = error.cause) {
    seen.add(error);
    if (error instanceof SafetyViolation) void error.message;
  }
}

/** Computes the message, which also begins the stack trace, when either is first read. */
function explainWhenRead(error: Error, describe: () => string): void {
  if (!process.listeners(UNCAUGHT).includes(readMessages)) process.on(UNCAUGHT, readMessages);
  let text: string | undefined;
  const frames = (error.stack ?? '').split(PENDING)[1] ?? '';
  const message = (): string => (text ??= describe());
  const stack = (): string => `${error.name}: ${message()}${frames}`;
  for (const [name, get] of Object.entries({ message, stack })) {
    const set = (value: unknown): void =>
      void Object.defineProperty(error, name, { value, writable: true, configurable: true });
    Object.defineProperty(error, name, { get, set, configurable: true });
  }
}

/** A limit cut the run short. Nothing is known about the invariants, so the run is not a pass. */
export class NothingProven extends Error {
  override readonly name = 'NothingProven';
  declare readonly limit: LimitReached;
  /** What was run; null if the result did not come from `simulate`. */
  declare readonly schedule: Schedule | null;

  constructor(result: RunResult, limit: LimitReached) {
    super(describeLimit(result, limit));
    defineHidden(this, { limit, schedule: origins.get(result)?.schedule ?? null });
  }
}

/** Adds non-enumerable fields. Vitest would otherwise print a whole schedule below the message. */
function defineHidden(error: Error, fields: Readonly<Record<string, unknown>>): void {
  for (const [name, value] of Object.entries(fields)) Object.defineProperty(error, name, { value });
}

/** Throws unless the run passed. The stack trace starts at the call of `caller`. */
export function throwIfFailed(
  result: RunResult,
  caller: (...args: never[]) => void = throwIfFailed,
): void {
  const { violation, limit } = result;
  if (violation === null && limit === null) return;
  const error =
    violation !== null ? new SafetyViolation(result, violation) : new NothingProven(result, limit!);
  // Capturing reads the message.
  if (!isExplainedLate(result)) Error.captureStackTrace(error, caller);
  throw error;
}

/** Jest indents the cause of fast-check's error by ten columns. */
const WIDTH = COLUMNS - 10;

/** Runners print the name of the error before the first line. */
const NAME_WIDTH = 'LivenessViolation: '.length;

/** The message for a violation. It shrinks the run, and saves it if the run has a `save`. */
export function describeViolation(result: RunResult, original: Violation): string {
  const origin = origins.get(result);
  const explained =
    origin && unobserved(() => explain(origin, result, origin.save ? SHORT_TAIL : LONG_TAIL));
  const shrunk = explained?.shrunk ?? null;
  // Shrinking renumbers servers and terms. The headline must agree with the counterexample.
  const { schedule, violation } = shrunk ?? { schedule: origin?.schedule, violation: original };
  const { property, kind, statement, source, message } = violation;
  const saved =
    (schedule && unobserved(() => origin?.save?.(schedule, violation, result.hash))) ?? [];
  return [
    ...headline(`${property} violated: ${message}`),
    // A counterexample states the invariant itself.
    ...(shrunk === null ? row('Invariant', `${statement} [${source}] (${kind})`) : []),
    ...describeRun(result),
    ...(isStricterThanSafety(violation)
      ? row('Continue', describeContinuation(`{ without: ['${property}'] }`))
      : []),
    ...(explained === undefined ? [] : ['', ...explained.lines]),
    ...(saved.length === 0 ? [] : ['', ...saved]),
  ].join('\n');
}

/** The message for a run that reached a limit. */
export function describeLimit(result: RunResult, { code, message }: LimitReached): string {
  const origin = origins.get(result);
  return [
    ...headline(`Nothing proven: the run reached a limit (${code}): ${message}`),
    ...describeRun(result),
    ...(origin === undefined ? [] : ['', ...unobserved(() => lastEvents(origin, LONG_TAIL))]),
  ].join('\n');
}

function headline(unsafe: string): string[] {
  const text = printable(unsafe);
  const first = wrap(text, WIDTH - NAME_WIDTH)[0]!;
  const rest = text.slice(first.length).trimStart();
  return rest === '' ? [first] : [first, ...wrap(rest, WIDTH)];
}

function row(label: string, text: string): string[] {
  return wrapBelow(`  ${label.padEnd(11)}${printable(text)}`, 13, WIDTH);
}

/** Prose of a message, wrapped. */
export function paragraph(text: string): string[] {
  return wrap(printable(text), WIDTH);
}

const MAX_FAULTS_LISTED = 10;

function describeRun(result: RunResult): string[] {
  const seconds = (result.simulatedUs / 1_000_000).toFixed(6);
  const when = row('When', `${seconds}s into the run, after ${result.events} events`);
  const names = describeDisabled(result.unwatched);
  const disabled = names === '' ? [] : row('Disabled', names);
  const schedule = origins.get(result)?.schedule;
  if (schedule === undefined) return [...when, ...disabled];
  const conditions = describeConditions(schedule.config).join('; ');
  const unlisted = schedule.faults.length - MAX_FAULTS_LISTED;
  return [
    ...when,
    ...row('Schedule', summariseSchedule(schedule)),
    ...(conditions === '' ? [] : row('Throughout', conditions)),
    ...schedule.faults
      .slice(0, MAX_FAULTS_LISTED)
      .flatMap((fault) => row('Fault', `at ${fault.atUs / 1_000} ms: ${describeFault(fault)}`)),
    ...(unlisted > 0 ? row('', `and ${unlisted} more`) : []),
    ...disabled,
  ];
}

/** `3 servers, 1 client, 2 faults, seed 7`. */
export function summariseSchedule({ config, faults, seed, decisions }: Schedule): string {
  const contents =
    decisions === undefined
      ? `${plural(faults.length, 'fault')}, seed ${formatSeed(seed)}`
      : plural(decisions.length, 'decision');
  return `${plural(config.peers, 'server')}, ${plural(config.clients.count, 'client')}, ${contents}`;
}

function describeConditions({
  network,
  disk,
  service,
  clocks,
  adversaries,
}: SimulationConfig): string[] {
  const { lossPpm, duplicatePpm, stragglerPpm, stragglerMaxUs } = network;
  const words: (string | false)[] = [
    lossPpm > 0 && `${lossPpm / 10_000} % of messages lost`,
    duplicatePpm > 0 && `${duplicatePpm / 10_000} % duplicated`,
    stragglerPpm > 0 && `${stragglerPpm / 10_000} % delayed by up to ${stragglerMaxUs / 1_000} ms`,
    network.transport === 'connections' && 'messages travel on connections',
    network.transport !== 'connections' && !network.fifo && 'messages may be reordered',
    disk.onCrash === 'lose' && 'crashes lose unfinished writes',
    disk.onCrash === 'tear' && 'crashes lose and tear unfinished writes',
    service.snapshotEvery > 0 && `a snapshot every ${service.snapshotEvery} entries`,
    clocks.ratePpm.some((rate) => rate !== 0) && `clock rates (ppm) ${clocks.ratePpm.join(' ')}`,
    ...adversaries.map(({ name }) => `adversary ${name}`),
  ];
  return words.filter((word) => word !== false);
}

/** The number of events shown for a run that is not shrunk: fewer if it is also in a file. */
const LONG_TAIL = 30;
const SHORT_TAIL = 10;

/** fast-check fails a property many times while it shrinks, so each failure gets a small budget. */
const BUDGET = { runs: 300, events: 200_000 };
const MAX_STEPS_SHOWN = 40;

/** The shrunk counterexample if it is short, or else the last `tail` events. Safe to print. */
function explain(
  origin: Origin,
  result: RunResult,
  tail: number,
): { readonly shrunk: Failing | null; readonly lines: string[] } {
  const { peer, schedule, options } = origin;
  // The shrinker checks the default invariants, and freezes nothing.
  const isPlain = options.invariants === undefined && options.strict !== true;
  const isSafety = result.violation !== null && result.violation.kind !== 'liveness';
  const found =
    isPlain && isSafety
      ? shrinkIfPossible(peer, schedule, { ...BUDGET, locate: locateEvents })
      : null;
  if (found === null || found.result.best.decisions.length > MAX_STEPS_SHOWN) {
    return {
      shrunk: null,
      lines: [
        ...(isPlain ? diagnosisLines(peer, schedule, result) : []),
        ...lastEvents(origin, tail),
      ],
    };
  }
  const shrunk = found.result.best;
  const title = `Shrunk from ${result.events} events to ${plural(shrunk.decisions.length, 'step')}:`;
  return {
    shrunk,
    lines: [title, ...printCounterexample(found.story, undefined, WIDTH + 2)],
  };
}

/** The cause or the suspects of a run that was not shrunk, with their lines of code. */
export function diagnosisLines(
  peer: Peer,
  schedule: Schedule,
  { events, hash }: RunResult,
): string[] {
  // A recording holds every state.
  if (events > BUDGET.events || peer.states === 'unrepeatable') return [];
  const recording = new Recording(peer, schedule, { strict: false });
  const conflict = recording.result.hash === hash ? locateConflict(recording) : null;
  const lines = (conflict === null ? [] : diagnosisRows(conflict)).flatMap(
    ({ label, text, below }) => [
      ...wrapBelow(`${label}: ${text}`, 2, WIDTH),
      ...below(WIDTH - 2).map((line) => `  ${line}`),
    ],
  );
  return lines.length === 0 ? [] : [...lines, ''];
}

function lastEvents({ peer, schedule, options }: Origin, keep: number): string[] {
  const trace = new TraceLines(completePeer(peer), { keep });
  const simulation = simulate({ peer, ...schedule, ...options, observer: trace });
  trace.attach(simulation);
  simulation.run();
  const { position } = simulation;
  const which = position <= keep ? `all ${position}` : `the last ${keep} of ${position}`;
  return [
    `${which} events; entries are index/term, w1 is a write:`,
    ...trace.lines().flatMap((line) => wrapBelow(`  ${line}`, 6, WIDTH)),
  ];
}
