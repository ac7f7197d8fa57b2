/** The breakpoints that an editor has set, with their conditions. They may come before the run is open. */
import type { DebugProtocol as Dap } from '@vscode/debugprotocol';
import type { PeerMessage } from '../../../contract/peer.ts';
import { factsOf, vocabularyOf } from '../../../debugger/event-facts.ts';
import type { Line, Session } from '../../../debugger/session.ts';
import { refuse, fieldIn } from '../../../debugger/stepper/command.ts';
import { changesRole } from '../../../debugger/turning-points.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { conflictOf } from '../../../record/cause/conflict.ts';
import { align } from '../../../record/compare/align.ts';
import { SURROUNDINGS } from '../../../record/paths.ts';
import { parsePredicate } from '../../../record/predicates/predicate.ts';
import { placeAt } from '../../../record/server.ts';
import { allRules } from '../../../sim/check/invariants/rules.ts';
import { textOf } from '../../../sim/node/values.ts';
import { errorText } from '../../terminal/protocol.ts';
import type { Debuggee } from './debuggee.ts';
import { valueOf } from './variables.ts';

export interface Wanted {
  readonly reason: 'breakpoint' | 'function breakpoint' | 'data breakpoint' | 'exception';
  readonly make: MakeTrigger;
  /** A predicate. */
  readonly condition?: string;
  /** Stop from this hit on. */
  readonly hitCondition?: string;
  /** Print this instead of stopping; `{n2.term}` stands for its value. */
  readonly logMessage?: string;
}

export interface Breakpoint extends Wanted {
  readonly id: number;
  /** All must hold. Null: it is not verified. */
  triggers: readonly Trigger[] | null;
  hits: number;
}

export class Breakpoints {
  private readonly groups = new Map<string, readonly Breakpoint[]>();
  private all: readonly Breakpoint[] = [];
  private made = 0;

  /** Replaces the breakpoints of a group, as each request of the protocol does. */
  set(group: string, wanted: readonly Wanted[], debuggee: Debuggee | null): Dap.Breakpoint[] {
    const made = wanted.map((each) => ({ ...each, id: ++this.made, triggers: null, hits: 0 }));
    this.all = [...this.groups.set(group, made).values()].flat();
    return made.map((each) => verify(each, debuggee));
  }

  /** The run is open, or starts again. */
  verifyAll(debuggee: Debuggee): Dap.Breakpoint[] {
    return this.all.map((each) => verify(each, debuggee));
  }

  /** Those that stop at the debuggee's position. Those with a message `log` it instead. */
  hit(debuggee: Debuggee, log: (text: string) => void): Breakpoint[] {
    const { position } = debuggee.session;
    return this.all.filter((each) => {
      if (each.triggers?.every((holds) => holds(position)) !== true) return false;
      if (++each.hits < Number(each.hitCondition ?? 0)) return false;
      if (each.logMessage) log(filledIn(debuggee, each.logMessage, position));
      return !each.logMessage;
    });
  }
}

function verify(breakpoint: Breakpoint, debuggee: Debuggee | null): Dap.Breakpoint {
  const { id, make, condition, hitCondition, logMessage } = breakpoint;
  if (debuggee === null) return { id, verified: false, reason: 'pending' };
  try {
    if (!/^[0-9]*$/.test(hitCondition ?? '')) refuse('hit count', `'${hitCondition}'`, 'a number');
    if (logMessage) filledIn(debuggee, logMessage, 0);
    breakpoint.triggers = [make(debuggee), ...(condition ? [whenTrue(condition)(debuggee)] : [])];
    breakpoint.hits = 0;
    return { id, verified: true };
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    return { id, verified: false, reason: 'failed', message: errorText(error) };
  }
}

function filledIn({ session }: Debuggee, template: string, position: number): string {
  return template.replaceAll(/\{([^{}]*)\}/g, (_, text: string) =>
    textOf(valueOf(session.recording, { position }, text.trim())),
  );
}

/** What each kind of breakpoint means in a run. All stop just before the event. */

/** Whether to stop at this position of the current run or branch. */
export type Trigger = (position: number) => boolean;

/** Makes a trigger once the run is open. Throws RaftSimError E_USAGE if it can mean nothing there. */
export type MakeTrigger = (debuggee: Debuggee) => Trigger;

export function atLine({ sourceReference = 0 }: Dap.Source, line: number): MakeTrigger {
  return ({ session, firstLine }) => {
    const hint = "To get into the peer's code, stop at an event and step into it.";
    const run =
      session.lines[sourceReference - 1] ??
      refuse('breakpoint', 'a file', 'a line of the schedule', hint);
    if (line - firstLine > run.recording.length) refuse('breakpoint', `line ${line}`, 'an event');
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
    const { node, path } = fieldIn('breakpoint', field, session.recording.size);
    const isOfPeer = path.length > 0 && !SURROUNDINGS.includes(path[0]!);
    const read = (position: number): string =>
      textOf(placeAt(session.recording, node, position, path), 100_000);
    // Throws if the run does not have it.
    read(session.position);
    return (position) => {
      const touches = session.recording.events[position]?.touches;
      if (touches === undefined || (isOfPeer && !touches.some((each) => each.node === node)))
        return false;
      return read(position) !== read(position + 1);
    };
  };
}

/** The filters besides those of single properties. */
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
    label: 'A branch parts from its parent',
    at: (session, position) => partingOf(session) === position,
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
    if (!allRules().some(({ name }) => name === filter))
      refuse('filter', `'${filter}'`, 'the name of a property');
    return (position) =>
      session.recording.violationAt === position &&
      session.recording.violation!.property === filter;
  };
}

const partings = new WeakMap<Line<unknown, PeerMessage>, number>();

/** The first position of a branch that its parent does not share; -1: there is none. */
function partingOf({ line, lines }: Session): number {
  if (line.origin === null) return -1;
  if (!partings.has(line)) {
    const { rows, first } = align(lines[line.origin.parent]!.recording, line.recording);
    partings.set(
      line,
      first < 0 ? -1 : (rows.slice(first).find(({ b }) => b >= 0)?.b ?? line.recording.length),
    );
  }
  return partings.get(line)!;
}
