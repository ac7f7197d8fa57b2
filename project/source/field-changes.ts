/** Compares the views that a server has between the statements of one step. */
import type { PeerView, SourceAction } from '../../contract/index.ts';
import { keyOfChange, type Field } from '../../record/history/keys.ts';

export class FieldChanges {
  private readonly fields: readonly Field[];
  private readonly known = new Map<Field, string>();

  constructor(fields: readonly Field[]) {
    this.fields = fields;
  }

  /** Returns the changes since the last call. The first value of a field is no change. */
  see(
    getView: () => PeerView | undefined,
  ): { readonly action: SourceAction; readonly key: string }[] {
    const view = unlessInconsistent(getView);
    if (view === undefined) return [];
    return this.fields.flatMap((field) => {
      const key = unlessInconsistent(() => keyOfChange(field, view));
      if (key === undefined) return [];
      const before = this.known.get(field) ?? key;
      this.known.set(field, key);
      return before === key ? [] : { action: field.action, key };
    });
  }
}

/** A state that is halfway through a change need not have a view. */
function unlessInconsistent<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** A step of a pure peer may keep changing this many copies of its state. */
const MAX_COPIES = 4;

/** Finds the copies that a step of a pure peer makes of its state, and compares their views. */
export class StateCopies {
  private readonly copies: { readonly state: object; readonly changes: FieldChanges }[] = [];
  private readonly seen = new Set<string>();
  private readonly fields: readonly Field[];
  private readonly goal: readonly string[] | undefined;
  private readonly before: unknown;
  private readonly view: (state: unknown) => PeerView;

  /** `goal` has the keys of the changes that are wanted, if nothing else in the step is. */
  constructor(
    fields: readonly Field[],
    before: unknown,
    view: (state: unknown) => PeerView,
    goal?: readonly string[],
  ) {
    this.goal = goal;
    this.fields = fields;
    this.before = before;
    this.view = view;
  }

  /** Whether the rest of the step need not be traced. */
  get isDone(): boolean {
    return this.goal?.every((key) => this.seen.has(key)) ?? false;
  }

  /** Returns the values that any copy has for the first time. `fresh` are the objects that a line has just made. */
  see(fresh: readonly object[]): ReturnType<FieldChanges['see']> {
    const { copies, before, view, seen } = this;
    // A start has no earlier state.
    if (typeof before !== 'object' || before === null) return [];
    const names = Object.keys(before);
    for (const state of fresh) {
      if (state === before || !names.every((name) => name in state)) continue;
      const changes = new FieldChanges(this.fields);
      changes.see(() => view(before));
      copies.push({ state, changes });
    }
    return copies
      .slice(-MAX_COPIES)
      .flatMap(({ state, changes }) => changes.see(() => view(state)))
      .filter(({ key }) => !seen.has(key) && seen.add(key));
  }
}
