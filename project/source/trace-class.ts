/** Repeats the run of a hosted class under a {@link ClassTracer}. */
import type { SourceLocation, StepResult } from '../../contract/index.ts';
import { countBelow } from '../../lib/arrays.ts';
import type { ProbeChannel } from '../../lib/probes.ts';
import type { Field } from '../../record/history/keys.ts';
import type { Recording } from '../../record/recording.ts';
import { divergedAt, noteUntraced } from '../../record/untraced.ts';
import { hasFailedStart } from '../../record/cause/failed-start.ts';
import { simulate } from '../../sim/simulate.ts';
import { ClassTracer, kindOfInput } from './class-tracer.ts';
import type { SourceText } from './source-text.ts';
import { needsLaterInputs, notesInError, type TracedNote } from './traced-notes.ts';
import { RepeatedRun, type Step, type StepTracer } from './repeat-run.ts';

/** The callers of a task are known if it began at most this many events of its server earlier. */
const FOLLOWED_EVENTS = 40;

/** Takes a step of a class while `tracer` listens. If it gets `notes`, it adds those of the step. */
function followStep(
  tracer: ClassTracer,
  { node, take }: Step,
  probes: ProbeChannel,
  notes: TracedNote[] | undefined,
): StepResult<unknown> {
  probes.listener = tracer;
  try {
    const result = take({ probes });
    if (notes) for (const note of tracer.endStep(result.effects)) notes.push({ ...note, node });
    return result;
  } catch (error) {
    notes?.push(...notesInError(error), ...tracer.endFailedStep());
    throw error;
  } finally {
    probes.listener = null;
  }
}

/** Repeats a run with probes, up to the last of `followed` or until it `isDone`. Returns the event in which it diverged, if any. */
function repeat(
  recording: Recording,
  tracer: ClassTracer,
  followed: Iterable<number>,
  notes: ReadonlyMap<number, TracedNote[]>,
  isDone = (): boolean => false,
): number | undefined {
  const probes: ProbeChannel = { isConnected: false, listener: null };
  // The event that is under way, if it is followed.
  let current = notes.has(-1) ? -1 : undefined;
  const follow: StepTracer = (step) => {
    if (current === undefined) return step.take({ probes });
    tracer.beginStep(notes.has(current), kindOfInput(recording.peer, step.input));
    return followStep(tracer, step, probes, notes.get(current));
  };
  const peer = new RepeatedRun(recording.peer, follow, null);
  const simulation = simulate({ peer, ...recording.schedule, strict: false });
  current = undefined;
  const { isConnected, failure = "the class's engine takes no probes" } = probes;
  noteUntraced(recording, isConnected ? tracer.gap : failure);
  if (!isConnected) return undefined;
  const differsAfter = (number: number): boolean => {
    const differs = number >= 0 && simulation.hash.digest() !== recording.events[number]?.hash;
    noteUntraced(recording, tracer.gap ?? (differs ? divergedAt(number) : undefined));
    return differs;
  };
  for (const number of [...new Set(followed)].toSorted((a, b) => a - b)) {
    if (number < 0 || number >= recording.length) continue;
    simulation.runTo(number);
    if (differsAfter(number - 1)) return number - 1;
    current = number;
    simulation.runTo(number + 1);
    current = undefined;
    if (differsAfter(number)) return number;
    if (isDone()) break;
  }
  return undefined;
}

/** Returns event `number` and up to `count` events of its server before it. Event -1 is the first start. */
export function eventsUpTo(
  recording: Recording,
  number: number,
  count: number,
  node = recording.events[number]?.node,
): number[] {
  if (number < 0 || node === undefined) return [number];
  const own = recording.historyOf(node);
  const end = countBelow(own, number + 1);
  return own.slice(Math.max(0, end - count - 1), end);
}

/** Returns the notes of `events`, which are empty unless the peer has probes. See {@link ClassTracer} for the rest. */
export function traceClass(
  recording: Recording,
  events: readonly number[],
  fields: readonly Field[] | null,
  text: SourceText,
  listsLines = false,
): Map<number, TracedNote[]> {
  const notes = new Map(events.map((number) => [number, [] as TracedNote[]]));
  const first = new ClassTracer(text, fields, listsLines);
  if (needsLaterInputs(recording))
    repeat(recording, first, recording.events.slice(0, FOLLOWED_EVENTS).keys(), new Map());
  // A `show` that saves or draws random numbers changes the run, so the later events get a new one.
  for (let left = [...notes]; left.length > 0;) {
    const followed = left.flatMap(([number]) => eventsUpTo(recording, number, FOLLOWED_EVENTS));
    const tracer = new ClassTracer(text, fields, listsLines);
    tracer.inputs = new Map(first.inputs);
    tracer.notesChangedFiles = hasFailedStart(recording);
    const end = repeat(recording, tracer, followed, new Map(left)) ?? Infinity;
    const later = left.filter(([number]) => number > end);
    left = later.length < left.length ? later : [];
  }
  return notes;
}

/** The events after a request in which its task is followed. */
const MAX_WAITING_EVENTS = 5_000;
/** A task is stuck if it does not move in this many events of its server, nor as long after their timers. */
const QUIET_EVENTS = 250;

/**
 * Returns where the call of `request`, which began in event `asked`, waits. Tracing a whole stall takes
 * seconds, so this ends once the faults are over and the task is stuck.
 */
export function traceWait(
  recording: Recording,
  asked: number,
  request: string,
  text: SourceText,
): SourceLocation[] {
  const later = recording.historyOf(recording.events[asked]!.node).filter((each) => each >= asked);
  if (later.length > MAX_WAITING_EVENTS) {
    noteUntraced(recording, `${request} waited for too many events to be traced`);
    return [];
  }
  const tracer = new ClassTracer(text, []);
  const heal = recording.events.findIndex(({ name }) => name === 'heal');
  let moved = countBelow(later, heal);
  let [traced, end] = [0, 0];
  let promise: object | undefined;
  const isStuck = (): boolean => {
    const innermost = tracer.promisesOf(request).at(-1);
    if (innermost !== promise) moved = Math.max(moved, traced);
    promise = innermost;
    if (++traced >= end) end = endOfQuiet(recording, later, moved);
    return traced >= end;
  };
  const diverged = repeat(recording, tracer, later, new Map(), isStuck);
  return diverged === undefined ? tracer.waitOf(request) : [];
}

/** Returns how many of the events `own` must pass until a task that last moved at place `moved` is stuck. */
function endOfQuiet({ events }: Recording, own: readonly number[], moved: number): number {
  let end = moved + QUIET_EVENTS;
  const effects = own.slice(0, end).flatMap((each) => events[each]!.effects);
  const timers = new Set(effects.flatMap((each) => (each.type === 'setTimer' ? each.timer : [])));
  for (let at = end; at < own.length; at++) {
    const event = events[own[at]!]!;
    if (event.name === 'timer' && timers.delete(event.what)) end = at + QUIET_EVENTS;
  }
  return end;
}
