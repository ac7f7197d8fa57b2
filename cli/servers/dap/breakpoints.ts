/**
 * The editor's breakpoints and their conditions. They may be set before the run is open. A
 * breakpoint in a source file stops at its line, and every other kind stops just before an event.
 */
import { basename } from 'node:path';
import type { DebugProtocol as Dap } from '@vscode/debugprotocol';
import { factsOf, vocabularyOf } from '../../../debugger/event-facts.ts';
import { changesRole, type Direction, type Line, type Session } from '../../../debugger/session.ts';
import { rejectArgument, parseField } from '../../../debugger/stepper/command.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { conflictOf } from '../../../record/cause/conflict.ts';
import { align } from '../../../record/align.ts';
import { SURROUNDINGS } from '../../../record/paths.ts';
import { parsePredicate } from '../../../record/predicates/predicate.ts';
import type { Recording } from '../../../record/recording.ts';
import { allRules } from '../../../sim/check/invariants/rules.ts';
import { usageError } from '../../options/parse.ts';
import { errorText } from '../../output/protocol.ts';
import type { Place } from '../../../project/source/scripts.ts';
import { executes, findSourceLine, scanFurther, type SourceLine } from '../code/source-line.ts';
import { traceCode, type TracedLine } from '../../../project/source/trace.ts';
import type { Frame, Debuggee } from './debuggee.ts';
import { evaluateExpression } from './variables.ts';
import { shownAt } from '../../../record/shown/server.ts';
import { show, WHOLE } from '../../../record/shown/values.ts';

export interface BreakpointRequest {
  readonly reason: 'breakpoint' | 'function breakpoint' | 'data breakpoint' | 'exception';
  /** Where to stop: before the events that a trigger selects, or at a 1-based source line. */
  readonly at: MakeTrigger | Place;
  /** An event predicate. */
  readonly condition?: string;
  /** Stop from this hit on. */
  readonly hitCondition?: string;
  /** Makes it a logpoint, which prints this instead of stopping. `{n2.term}` is interpolated. */
  readonly logMessage?: string;
}

export interface Breakpoint extends BreakpointRequest {
  readonly id: number;
  /** All must hold for a hit. Null if the breakpoint is not verified. */
  triggers: readonly Trigger[] | null;
  /** The line of a breakpoint in a source file. Null for one that stops before an event. */
  sourceLine: SourceLine | null;
  hits: number;
}

export class Breakpoints {
  private readonly groups = new Map<string, readonly Breakpoint[]>();
  private all: readonly Breakpoint[] = [];
  private made = 0;

  /** Replaces all breakpoints of a group, as the protocol's requests do. */
  set(
    group: string,
    wanted: readonly BreakpointRequest[],
    debuggee: Debuggee | null,
  ): Dap.Breakpoint[] {
    const made = wanted.map((each) => ({
      ...each,
      id: ++this.made,
      triggers: null,
      sourceLine: null,
      hits: 0,
    }));
    this.all = [...this.groups.set(group, made).values()].flat();
    return made.map((each) => verify(each, debuggee));
  }

  /** Verifies all breakpoints and resets their hit counts, after a launch or a restart. */
  verifyAll(debuggee: Debuggee): Dap.Breakpoint[] {
    return this.all.map((each) => verify(each, debuggee));
  }

  /** The breakpoints that stop before the next event. Logpoints call `log` instead. */
  hitBeforeEvent(debuggee: Debuggee, log: (text: string) => void): Breakpoint[] {
    const { position } = debuggee.session;
    return this.all.filter(
      (each) => each.sourceLine === null && holds(each, position) && countHit(each, debuggee, log),
    );
  }

  /** Prepares {@link hitInCode} for the next event in short parts. Yields the event that it has reached. */
  *prepare({ session: { recording, position } }: Debuggee): Generator<number> {
    for (const { sourceLine } of recording.canResume ? this.all : []) {
      if (sourceLine === null) continue;
      for (let at; (at = scanFurther(recording, sourceLine, position)) !== null;) yield at;
    }
  }

  /**
   * Moves to the nearest source breakpoint within the next event. The search starts at the current
   * line, or at the event's first or last line. Without a hit, the debuggee leaves the code.
   */
  hitInCode(debuggee: Debuggee, direction: Direction, log: (text: string) => void): Breakpoint[] {
    const { code, session } = debuggee;
    const { recording, position } = session;
    debuggee.code = null;
    const candidates = this.all.filter(
      (each) =>
        each.sourceLine !== null &&
        recording.canResume &&
        executes(recording, each.sourceLine, position) &&
        holds(each, position),
    );
    if (candidates.length === 0) return [];
    const lines = [...(code?.lines ?? traceCode(recording, position, { locals: true }).lines)];
    for (const { sourceLine } of candidates) {
      if (!lines.some((line) => isAt(line, sourceLine!))) lines.push(untracedLine(sourceLine!));
    }
    const start = code?.at ?? (direction === 1 ? -1 : lines.length);
    for (let at = start + direction; lines[at] !== undefined; at += direction) {
      const line = lines[at]!;
      const hits = candidates.filter(
        (each) => isAt(line, each.sourceLine!) && countHit(each, debuggee, log, line),
      );
      if (hits.length === 0) continue;
      debuggee.code = { lines, at };
      return hits;
    }
    return [];
  }
}

function isAt(a: Place, b: Place): boolean {
  return a.line === b.line && a.file === b.file;
}

/**
 * Stands for a line that an event executes but its trace lacks: in `view`, in a custom invariant,
 * or after the trace was cut. The debugger stops there without locals.
 */
function untracedLine({ file, line }: Place): TracedLine {
  const call = {
    file,
    line,
    name: '(outside the traced step)',
    caller: null,
    depth: 0,
    gets: null,
  };
  return { file, line, call, locals: {} };
}

function holds({ triggers }: Breakpoint, position: number): boolean {
  return triggers?.every((trigger) => trigger(position)) === true;
}

/** Counts a hit and prints the message of a logpoint. Returns whether to stop. */
function countHit(
  breakpoint: Breakpoint,
  { session }: Debuggee,
  log: (text: string) => void,
  line?: TracedLine,
): boolean {
  const { hitCondition, logMessage } = breakpoint;
  if (++breakpoint.hits < Number(hitCondition ?? 0)) return false;
  if (!logMessage) return true;
  log(
    interpolate(logMessage, session.recording, {
      position: session.position,
      ...(line && { line }),
    }),
  );
  return false;
}

function verify(breakpoint: Breakpoint, debuggee: Debuggee | null): Dap.Breakpoint {
  const { id, at, condition, hitCondition, logMessage } = breakpoint;
  if (debuggee === null) return { id, verified: false, reason: 'pending' };
  try {
    if (!/^[0-9]*$/.test(hitCondition ?? ''))
      rejectArgument('hit count', `'${hitCondition}'`, 'a number');
    const conditions = condition ? [whenTrue(condition)(debuggee)] : [];
    breakpoint.hits = 0;
    if (typeof at === 'function') {
      if (logMessage) interpolate(logMessage, debuggee.session.recording, { position: 0 });
      breakpoint.triggers = [at(debuggee), ...conditions];
      return { id, verified: true };
    }
    // The message of a source logpoint may name locals, so it cannot be checked before a hit.
    breakpoint.sourceLine = requireSourceLine(debuggee, at);
    breakpoint.triggers = conditions;
    return { id, verified: true, line: breakpoint.sourceLine.line - 1 + debuggee.firstLine };
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    return { id, verified: false, reason: 'failed', message: errorText(error) };
  }
}

function requireSourceLine({ session }: Debuggee, { file, line }: Place): SourceLine {
  const { canResume } = session.recording;
  const found = canResume ? findSourceLine(file, line) : null;
  if (found !== null) return found;
  const message = canResume
    ? `the peer has no JavaScript or TypeScript code at or after ${basename(file)}:${line}`
    : 'breakpoints in source files do not work in a lab run';
  throw usageError(message);
}

/** Replaces each `{expression}` in the message of a logpoint with its value. */
function interpolate(template: string, recording: Recording, frame: Omit<Frame, 'node'>): string {
  return template.replaceAll(/\{([^{}]*)\}/g, (_, text: string) =>
    show(evaluateExpression(recording, frame, text.trim())),
  );
}

/** Whether to stop at this position of the current run or branch. */
type Trigger = (position: number) => boolean;

/** Creates a trigger once the run is open. Throws E_USAGE if it is invalid for that run. */
type MakeTrigger = (debuggee: Debuggee) => Trigger;

/** A breakpoint on a line of a schedule document, which shows one event on each line. */
export function atScheduleLine(sourceReference: number, line: number): MakeTrigger {
  return ({ session, firstLine }) => {
    const run =
      session.lines[sourceReference - 1] ??
      rejectArgument('source', String(sourceReference), 'a schedule');
    if (line - firstLine > run.recording.length)
      rejectArgument('breakpoint', `line ${line}`, 'an event');
    return (position) => session.line === run && position === line - firstLine;
  };
}

export function whenTrue(text: string): MakeTrigger {
  return ({ session }) => {
    const predicate = parsePredicate(text, vocabularyOf(session.recording), 'breakpoint');
    return (position) =>
      position < session.recording.length &&
      predicate.matches(factsOf(session.recording, position));
  };
}

export function whenChanged(field: string): MakeTrigger {
  return ({ session }) => {
    const { node, path } = parseField('breakpoint', field, session.recording.size);
    const isOfPeer = path.length > 0 && !SURROUNDINGS.includes(path[0]!);
    const read = (position: number): string =>
      show(shownAt(session.recording, node, position, path), WHOLE);
    // This throws if the field does not exist.
    read(session.position);
    return (position) => {
      const touches = session.recording.events[position]?.touches;
      if (touches === undefined || (isOfPeer && !touches.some((each) => each.node === node)))
        return false;
      return read(position) !== read(position + 1);
    };
  };
}

/** The exception filters, in addition to one for each invariant. */
const FILTERS: Readonly<
  Record<
    string,
    {
      readonly label: string;
      readonly isOn?: true;
      readonly at: (session: Session, position: number) => boolean;
    }
  >
> = {
  violation: {
    label: 'Any violation',
    isOn: true,
    at: ({ recording }, position) => recording.violationAt === position,
  },
  conflict: {
    label: 'The conflict and its cause',
    isOn: true,
    at({ recording }, position) {
      const conflict = conflictOf(recording);
      return (
        conflict !== null &&
        [conflict.cause, conflict.earlier?.event, conflict.later.event].includes(position)
      );
    },
  },
  role: {
    label: 'A change of role',
    at: ({ recording }, position) =>
      position < recording.length && changesRole(recording, position),
  },
  divergence: {
    label: 'A branch diverges from its parent',
    at: (session, position) => findDivergence(session) === position,
  },
};

export function exceptionFilters(): Dap.ExceptionBreakpointsFilter[] {
  const conditional = {
    supportsCondition: true,
    conditionDescription: 'a predicate: at n2 && term > 3',
  };
  return [
    ...Object.entries(FILTERS).map(([filter, { label, isOn = false }]) => ({
      filter,
      label,
      default: isOn,
      ...conditional,
    })),
    ...allRules().map(({ name }) => ({ filter: name, label: name, ...conditional })),
  ];
}

export function whenFiltered(filter: string): MakeTrigger {
  return ({ session }) => {
    if (Object.hasOwn(FILTERS, filter)) return (position) => FILTERS[filter]!.at(session, position);
    if (!allRules(session.recording.peer).some(({ name }) => name === filter))
      rejectArgument('filter', `'${filter}'`, 'the name of an invariant');
    return (position) =>
      session.recording.violationAt === position &&
      session.recording.violation!.property === filter;
  };
}

const divergences = new WeakMap<Line, number>();

/** The first position at which a branch differs from its parent, or -1. */
function findDivergence({ line, lines }: Session): number {
  const { origin, recording } = line;
  if (origin === null) return -1;
  return divergences.getOrInsertComputed(line, () => {
    const { rows, first } = align(lines[origin.parent]!.recording, recording);
    return first < 0 ? -1 : (rows.slice(first).find(({ b }) => b >= 0)?.b ?? recording.length);
  });
}
