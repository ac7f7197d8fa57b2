/**
 * Tells which lines of a TypeScript server act in a lab test. A test's script cannot be resumed
 * under the inspector, so the stacks are taken while the run is recorded, and read only on demand.
 */
import type { SourceAction, SourceLocation, SourceNote } from '../../contract/index.ts';
import { variableNamed } from '../../lib/values/raft-fields.ts';
import { thrownAt } from '../../sim/peer/thrown.ts';
import { brief } from '../acts/brief.ts';

export class ClassTracer {
  private readonly report: (notes: readonly SourceNote[]) => void;
  /** Whether a handler is running, and where it last read the term. */
  private handler: { read: SourceNote | null } | null = null;

  constructor(report: (notes: readonly SourceNote[]) => void) {
    this.report = report;
  }

  /** Reports the line that has called the simulator. */
  note(action: SourceAction, details: Pick<SourceNote, 'to' | 'text'> = {}): void {
    this.report([noteHere(action, details)]);
  }

  /** Reports assignments to the fields of `raft` that have the names of Raft's variables. */
  watch(raft: object): void {
    for (const [name, own] of Object.entries(Object.getOwnPropertyDescriptors(raft))) {
      const action = variableNamed(name);
      if (action === null || own.writable !== true || own.configurable !== true) continue;
      let value: unknown = own.value;
      Object.defineProperty(raft, name, {
        get: () => {
          if (action === 'term' && this.handler !== null)
            this.handler.read = noteHere('handle', { text: 'handles the request' });
          return value;
        },
        set: (next: unknown) => {
          const isList = typeof next === 'object' && next !== null;
          const text = isList
            ? `replaces ${name}`
            : `sets ${name} from ${brief(value)} to ${brief(next)}`;
          if (next !== value) this.note(action, { text });
          value = next;
        },
      });
    }
  }

  /** Runs a handler. It usually reads the term for the last time where it builds its reply. */
  handle<T>(handler: () => T): T {
    const running = (this.handler = { read: null });
    try {
      return handler();
    } finally {
      this.handler = null;
      if (running.read !== null) this.report([running.read]);
    }
  }
}

function noteHere(action: SourceAction, details: Pick<SourceNote, 'to' | 'text'>): SourceNote {
  const error = new Error(action);
  return {
    action,
    ...details,
    get stack() {
      return String(error.stack).split('\n').flatMap(userFrame);
    },
  };
}

function userFrame(frame: string): SourceLocation[] {
  const place = thrownAt({ name: '', message: '', stack: frame });
  const [, file, line] = /^(.+):(\d+):\d+$/.exec(place) ?? [];
  const name = /^ +at (?:async |new )?(?:\S+\.)?([\w$#]+) /.exec(frame)?.[1];
  return file === undefined ? [] : [{ file, line: Number(line), function: name }];
}
