/** `raft-sim replay` under a JavaScript debugger: repeats a run and stops before chosen events. */
import inspector from 'node:inspector';
import { createServer, type AddressInfo } from 'node:net';
import { Worker } from 'node:worker_threads';
import type { TraceSink } from '../../../campaign/failures/replay.ts';
import { NONE, type Peer, type PeerId } from '../../../contract/peer.ts';
import { summariseServer, factsOf, vocabularyOf } from '../../../debugger/event-facts.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { withoutStepTimeout } from '../../../lib/node/program-waits.ts';
import type { RecordedRun } from '../../../project/files/recorded-run.ts';
import { conflictOf } from '../../../record/cause/conflict.ts';
import { describeEvent, wordsOf } from '../../../record/format/events.ts';
import { formatMicros } from '../../../record/format/format.ts';
import { TraceLines } from '../../../record/format/trace-lines.ts';
import { parsePredicate, requirePlaces } from '../../../record/predicates/predicate.ts';
import { Recording } from '../../../record/recording.ts';
import {
  beforeWorldEvent,
  HALTS,
  inspectable,
  type Gate,
  type Stop,
} from '../../../sim/peer/inspectable.ts';
import { unobserved } from '../../../sim/peer/printing.ts';
import { enterStep, leaveStep, stepUnderWay } from '../../../sim/peer/purity-guard.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { simulate } from '../../../sim/simulate.ts';
import type { Observer } from '../../../sim/world/observer.ts';
import { usageError, usage } from '../../options/parse.ts';
import { breakOnCall } from '../../../project/source/own-inspector.ts';
import { label, plural, grouped } from '../../output/format.ts';
import type { Terminal } from '../../output/terminal.ts';
import type { InspectOptions } from './flags.ts';

/** A schedule that has been replayed without stops. */
interface InspectedRun {
  readonly peer: Peer;
  readonly schedule: Schedule;
  readonly source: string;
  readonly run: RecordedRun;
  /** Prints the peer's console output, if there is no trace to hold it. */
  readonly printer: Observer;
}

/**
 * Waits for a debugger and repeats the run under it. Throws RaftSimError: E_USAGE, before the
 * inspector opens, if no event is selected, and E_NONDETERMINISM if the run differs.
 */
export async function inspect(
  terminal: Terminal,
  { peer, schedule, source, run, printer }: InspectedRun,
  options: InspectOptions,
  sink: TraceSink | undefined,
): Promise<void> {
  const recording = unobserved(() => new Recording(peer, schedule));
  const stops = unobserved(() => selectStops(recording, options));
  const withSteps = unobserved(() => eventsWithSteps(peer, schedule));
  const wasOpen = inspector.url() !== undefined;
  const port = wasOpen ? null : await findPort();
  const session = new inspector.Session();
  session.connect();
  try {
    breakAt(session, HALTS);
    const hash = withoutStepTimeout(() => {
      const onOpen = (): void => unobserved(() => announce(terminal, recording, stops, wasOpen));
      if (port === null) onOpen();
      else waitForDebugger(port, onOpen);
      return runWithStops({ peer, recording, stops, withSteps, sink, printer });
    });
    if (hash === run.result.hash) return;
    throw new RaftSimError('E_NONDETERMINISM', {
      source,
      found: `hash ${hash} with stops`,
      expected: `${run.result.hash}, as without`,
      hint: 'Something was changed during a stop.',
    });
  } finally {
    session.disconnect();
    if (!wasOpen) inspector.close();
  }
}

/** The events that call the peer. The others have no code to step into. */
function eventsWithSteps(peer: Peer, schedule: Schedule): ReadonlySet<number> {
  const numbers = new Set<number>();
  let isCalled = false;
  const gate: Gate = () => {
    isCalled = true;
    return null;
  };
  const note = (number: number): void => {
    if (isCalled) numbers.add(number);
    isCalled = false;
  };
  const simulation = simulate({
    peer: inspectable(peer, gate),
    ...schedule,
    strict: true,
    observer: { onEvent: ({ number }) => note(number) },
  });
  // Starting the servers belongs to no event.
  isCalled = false;
  simulation.run();
  return numbers;
}

interface StoppingRun {
  /** The unwrapped peer, so that "step into" reaches the user's code. */
  readonly peer: Peer;
  readonly recording: Recording;
  readonly stops: Stops;
  readonly withSteps: ReadonlySet<number>;
  readonly sink: TraceSink | undefined;
  readonly printer: Observer;
}

/** Returns the hash of the run. */
function runWithStops({ peer, recording, stops, withSteps, sink, printer }: StoppingRun): string {
  const { schedule } = recording;
  let next: number | null = null;
  const gate: Gate = (server) => {
    if (next === null) return null;
    const number = next;
    next = null;
    return unobserved(() => stopAt(recording, number, stops, server));
  };
  const trace = sink === undefined ? null : new TraceLines(recording.peer, { keep: 0, sink });
  const simulation = simulate({
    peer: inspectable(peer, gate),
    ...schedule,
    strict: true,
    observer: trace ?? printer,
  });
  trace?.attach(simulation);
  for (const number of stops.keys()) {
    simulation.runTo(number);
    if (withSteps.has(number)) {
      next = number;
      simulation.runTo(number + 1);
    } else {
      const { event, before } = unobserved(() => stopAt(recording, number, stops, NONE));
      beforeWorldEvent(event, before, simulation, number);
    }
  }
  simulation.run();
  return simulation.hash.digest();
}

/** The locals to show before event `number`. `server` takes its step, or is NONE. */
function stopAt(recording: Recording, number: number, stops: Stops, server: PeerId): Stop {
  const stoppedBy = stops.get(number)!;
  const recorded = recording.events[number];
  if (recorded === undefined) {
    const event = { number, kind: 'the peer throws', server: `n${server}`, stoppedBy };
    return { event, before: summariseServer(recording, server, number) };
  }
  const { name, timeUs, message, from } = recorded;
  const place = server === NONE ? recorded.node : server;
  const { outcome } = wordsOf(recording, number);
  const event = {
    number,
    time: formatMicros(timeUs),
    timeUs,
    kind: KIND_DESCRIPTIONS[name],
    server: place === NONE ? 'none' : `n${place}`,
    from: from === NONE ? 'none' : `n${from}`,
    sentence: eventTitle(recording, number),
    message: recording.messages[message]?.message ?? null,
    leadsTo: outcome,
    stoppedBy,
  };
  return {
    event,
    before:
      place === NONE ? allServersAt(recording, number) : summariseServer(recording, place, number),
  };
}

const KIND_DESCRIPTIONS = {
  deliver: 'a message arrives',
  timer: 'a timer fires',
  persisted: 'a write is durable',
  refused: 'the disk fails a write',
  applied: 'the service has applied entries',
  snapshot: 'the service takes a snapshot',
  ask: 'a server receives a request',
  propose: 'a client proposes a command',
  client: 'a client finds no server',
  crash: 'a server crashes',
  restart: 'a server restarts',
  disconnect: 'a connection breaks',
  sendFailed: 'a server learns that a message may not have arrived',
  fault: 'a fault begins or ends',
  heal: 'all faults stop',
  note: 'something else',
} as const;

/** An event without its outcome: `#812 12.153200s n2 receives AppendEntries t3 ...`. */
function eventTitle(recording: Recording, number: number): string {
  const event = recording.events[number];
  if (event === undefined) return `#${number} in which a peer throws`;
  return `#${number} ${formatMicros(event.timeUs)} ${describeEvent(event)}`;
}

function allServersAt(recording: Recording, position: number): object {
  const ids = Array.from({ length: recording.size }, (_, i) => i + 1);
  return Object.fromEntries(ids.map((id) => [`n${id}`, summariseServer(recording, id, position)]));
}

function announce(terminal: Terminal, recording: Recording, stops: Stops, wasOpen: boolean): void {
  const url = inspector.url()!;
  const [first = 0] = stops.keys();
  const err = (name: string, text: string): void => terminal.err(`${label(name)}${text}`);
  const more = stops.size === 1 ? '' : `, the first of ${plural(stops.size, 'stop')}`;
  err('Stops', `before event ${eventTitle(recording, first)}${more}`);
  err('Debugger', url);
  if (wasOpen) {
    err('', 'It was already open, so replay does not wait.');
    return;
  }
  const { port } = new URL(url);
  err('', `Chrome: chrome://inspect, with localhost:${port} among the targets to discover`);
  err('', `VS Code: attach to port ${port}; examples/editors has a launch.json`);
  err('Then', '"step into" enters the peer; "continue" goes to the next stop');
  err('Waiting', 'for a debugger; Ctrl-C cancels');
}

/** For each event to stop before, in ascending order, the options that selected it. */
type Stops = ReadonlyMap<number, readonly string[]>;

/** Throws RaftSimError E_USAGE if an option selects no event or the predicate is invalid. */
function selectStops(recording: Recording, options: InspectOptions): Stops {
  const { inspectAt, breakAtCause, breakAtViolation, breakOn } = options;
  const stops = new Map<number, string[]>();
  const add = (number: number, reason: string): number =>
    stops.getOrInsert(number, []).push(reason);
  if (inspectAt !== undefined) add(checkNumber(recording, inspectAt), `--inspect-at ${inspectAt}`);
  if (breakAtCause === true) add(findCause(recording), '--break-at-cause');
  if (breakAtViolation === true)
    add(findViolation(recording, '--break-at-violation'), '--break-at-violation');
  if (breakOn !== undefined) {
    for (const number of findMatches(recording, breakOn)) add(number, `--break-on ${breakOn}`);
  }
  return new Map([...stops].sort(([a], [b]) => a - b));
}

function checkNumber(recording: Recording, number: number): number {
  const last = recording.length - 1;
  if (number <= last) return number;
  throw usage('--inspect-at', String(number), `an event from #0 to #${last}`);
}

function findCause(recording: Recording): number {
  const cause = conflictOf(recording)?.cause ?? Infinity;
  return cause < recording.length ? cause : findViolation(recording, '--break-at-cause');
}

function findViolation(recording: Recording, option: string): number {
  const { violation, violationAt } = recording;
  if (violation === null) {
    const hint = 'To stop elsewhere: --inspect-at K, or --break-on PREDICATE.';
    throw usageError(`${option} needs a violation, but this run has none`, hint);
  }
  const { property, kind } = violation;
  if (kind === 'liveness') {
    const hint = `Try --break-on heal, or --inspect-at ${recording.length - 1} for the last event.`;
    throw usageError(`${option}: no single event violates ${property} (liveness)`, hint);
  }
  if (violationAt >= 0) return violationAt;
  throw usageError(`${option}: ${property} was violated before the first event`);
}

function findMatches(recording: Recording, text: string): readonly number[] {
  const { events } = recording;
  const predicate = parsePredicate(text, vocabularyOf(recording), '--break-on');
  const numbers = events.map(({ number }) => number);
  const matches = numbers.filter((number) => predicate.matches(factsOf(recording, number)));
  if (matches.length > 0) return matches;
  requirePlaces(predicate, '--break-on');
  const hint = `--trace prints all ${grouped(events.length)} events of this run.`;
  throw usageError(`--break-on: no event matches '${text}'`, hint);
}

const HOST = '127.0.0.1';

/** The inspector's usual port, or any free one if that is in use. */
function findPort(wanted = process.debugPort): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', (error) => (wanted === 0 ? reject(error) : resolve(findPort(0))));
    server.listen(wanted, HOST, () => {
      const { port } = server.address() as AddressInfo;
      server.close(() => resolve(port));
    });
  });
}

/** The event on `process` with which a helper thread interrupts the wait. */
const WAITING = 'raft-sim: waiting';

/**
 * Emits {@link WAITING} in the main thread until that has no listener. The thread then stays alive,
 * because Node aborts if it ends before the main thread has noticed the end of its session.
 */
const REMINDER = `
  const session = new (process.getBuiltinModule('inspector').Session)();
  session.connectToMainThread();
  const expression = ${JSON.stringify(`process.emit('${WAITING}')`)};
  const remind = () => session.post('Runtime.evaluate', { expression }, (_, reply) => {
    setTimeout(reply?.result.value === true ? remind : () => session.disconnect(), 10);
  });
  remind();
  setInterval(() => {}, 60_000);`;

/**
 * Opens the inspector, calls `onOpen`, and blocks until a debugger attaches or a signal ends the
 * process. Opening and waiting must be one call: a debugger that attached between two would resume
 * nothing, and the wait would never end. So another thread has `onOpen` called during the wait.
 */
function waitForDebugger(port: number, onOpen: () => void): void {
  const events: NodeJS.EventEmitter = process;
  const notify = (): void => {
    if (inspector.url() === undefined || events.listenerCount(WAITING) === 0) return;
    events.off(WAITING, notify);
    onOpen();
  };
  events.on(WAITING, notify);
  new Worker(REMINDER, { eval: true, execArgv: [] }).unref();
  inspector.open(port, HOST, true);
  // The debugger may have been faster than the helper.
  notify();
}

/**
 * A session in this thread cannot resume the thread, but it can set breakpoints that stop every
 * session. Without another session, nothing stops.
 */
function breakAt(session: inspector.Session, functions: readonly unknown[]): void {
  suspendTripwires(session);
  session.post('Debugger.enable');
  for (const each of functions) breakOnCall(session, each);
}

/**
 * Lets the user evaluate `Date.now()` or `console.log(...)` while paused inside a step. The
 * listeners run synchronously in this thread, when it pauses and before it resumes.
 */
function suspendTripwires(session: inspector.Session): void {
  let step: ReturnType<typeof stepUnderWay> = null;
  session.on('Debugger.paused', () => {
    step = stepUnderWay();
    leaveStep();
  });
  session.on('Debugger.resumed', () => {
    if (step !== null) enterStep(step.peer, step.input);
    step = null;
  });
}
