/** Finds the lines of an application that produced a state or an answer, within one traced step. */
import { basename } from 'node:path';
import type { SourceLocation, SourceNote } from '../../contract/index.ts';
import { stateLabel } from '../../record/cause/replicas.ts';
import { USES, type Application } from './application.ts';
import type { Stack } from './symbols.ts';

interface Lines {
  wrote?: Stack;
  returned?: Stack;
  /** The return of the state machine whose result the goroutine has taken. */
  used?: Stack | undefined;
}

/** A note for one request or state. */
type LabelledNote = SourceNote & { readonly request: string };

export class ApplicationLines {
  /** What each goroutine has run since its last note. */
  private readonly goroutines = new Map<string, Lines>();
  private readonly results: Application['results'];

  constructor(results: Application['results'] = new Map()) {
    this.results = results;
  }

  /** Records an assignment or a return statement, if it is the application's. */
  ran(goroutine: string, kind: 'wrote' | 'returned', whole: Stack): void {
    if (whole[0]?.owner !== 'application') return;
    const lines = this.goroutines.getOrInsert(goroutine, {});
    const before = lines[kind]?.[0];
    // The glue's line counts only if the application has none, because it mostly passes a result on.
    if (isGlue(whole[0])) {
      if (before === undefined || isGlue(before)) lines[kind] = whole.slice(0, 1);
      return;
    }
    // The stack ends at the function that the library or the glue has called.
    const end = whole.findIndex((each) => each.owner !== 'application' || isGlue(each));
    lines[kind] = end < 0 ? whole : whole.slice(0, end);
  }

  /** The note for a call of the state machine: its last assignment, or else its return. */
  shown(goroutine: string, use: number, index: number): LabelledNote {
    const { wrote, returned } = this.take(goroutine);
    const after = USES[use]!;
    if (after === 'apply') this.results.set(index, returned);
    const stack = (after === 'snapshot' ? returned : (wrote ?? returned)) ?? [];
    // A helper that Restore calls usually serves Apply too, where it is right.
    const named = after === 'apply' ? stack : stack.slice(-1);
    return { action: 'apply', request: stateLabel({ after, index }), stack: named };
  }

  usesResult(goroutine: string, index: number): void {
    this.goroutines.set(goroutine, { ...this.take(goroutine), used: this.results.get(index) });
  }

  /** The note for the end of a client's call: the state machine's return, if it was used, and then the API's. */
  answered(goroutine: string, request: string): LabelledNote {
    const { used = [], returned = [] } = this.take(goroutine);
    return { action: 'answer', request, stack: [...used, ...returned.slice(-1)] };
  }

  private take(goroutine: string): Lines {
    const lines = this.goroutines.get(goroutine) ?? {};
    this.goroutines.delete(goroutine);
    return lines;
  }
}

/** Go ignores a file whose name begins with an underscore, so only the glue has such a name. */
export function isGlue({ file }: SourceLocation): boolean {
  return basename(file).startsWith('_');
}
