/** The five properties of figure 3 in the Raft paper, for the minimal simulator. */
import type { State } from '../../cli/templates/pure/raft.ts';
import type { LogEntry } from '../../contract/index.ts';

export class Violation extends Error {}

export function check(holds: boolean, property: string): void {
  if (!holds) throw new Violation(property);
}

function isSame(a: LogEntry, b: LogEntry | undefined): boolean {
  return a.term === b?.term && a.command === b.command;
}

export class Invariants {
  /** The applied entries, each with the term of the server that applied it first. */
  readonly committed: { readonly entry: LogEntry; readonly term: number }[] = [];
  private readonly leaders = new Map<number, number>();
  /** Every entry that a log has held, by its position and then its term. */
  private readonly written: Map<number, { entry: LogEntry; previousTerm: number }>[] = [];

  stepped(id: number, before: State, { role, term, log }: State): void {
    if (role !== 'leader') return;
    if (before.role === 'leader' && before.term === term) {
      const isKept = log === before.log || before.log.every((entry, at) => entry === log[at]);
      return check(isKept, 'Leader Append-Only');
    }
    check((this.leaders.get(term) ?? id) === id, 'Election Safety');
    this.leaders.set(term, id);
    const hasAll = this.committed.every((it, at) => it.term >= term || isSame(it.entry, log[at]));
    check(hasAll, 'Leader Completeness');
  }

  /** If an index and a term determine the entry and the term before it, they determine the whole prefix. */
  appended({ log }: State, after: number): void {
    for (let at = after; at < log.length; at++) {
      const [entry, previousTerm] = [log[at]!, at === 0 ? 0 : log[at - 1]!.term];
      const byTerm = (this.written[at] ??= new Map());
      const known = byTerm.get(entry.term) ?? { entry, previousTerm };
      byTerm.set(entry.term, known);
      check(isSame(known.entry, entry) && known.previousTerm === previousTerm, 'Log Matching');
    }
  }

  applied({ term }: State, index: number, entry: LogEntry): void {
    const known = (this.committed[index - 1] ??= { entry, term });
    check(isSame(known.entry, entry), 'State Machine Safety');
  }
}
