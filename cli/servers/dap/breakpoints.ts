/** The breakpoints that an editor has set, with their conditions. They may come before the run is open. */
import type { DebugProtocol as Dap } from '@vscode/debugprotocol';
import { refuse } from '../../../debugger/stepper/command.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { textOf } from '../../../sim/node/values.ts';
import { errorText } from '../../terminal/protocol.ts';
import type { Debuggee } from './debuggee.ts';
import { valueOf } from './expressions.ts';
import { whenTrue, type MakeTrigger, type Trigger } from './triggers.ts';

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
