/**
 * Follows the scheduling points of one server's goroutines, and tells which goroutine acts after others have
 * changed the server while it stood at one. A goroutine that only yields there is overtaken too.
 */
import type { SourceAction, SourcePause } from '../../contract/source.ts';
import type { Stack } from '../../host/goroutines/symbols.ts';

/** A pause names at most so many changed fields. */
const MAX_CHANGES = 3;

/** The changes that a paused goroutine is most likely to overlook come first. */
const ORDER: readonly SourceAction[] = [
  'term',
  'role',
  'log',
  'votedFor',
  'commitIndex',
  'progress',
];

interface Change {
  /** In the form of the trace, such as `.votedFor=2,-1`. */
  readonly change: string;
  readonly action: SourceAction;
}

function rankOf({ action }: Change): number {
  return ORDER.includes(action) ? ORDER.indexOf(action) : ORDER.length;
}

export class Pauses {
  private readonly describe: (change: string) => string;
  /** What others have changed, by field, since each goroutine has reached its point. */
  private readonly open = new Map<string, Map<string, Change>>();
  /** The goroutines that have only just got a request or a reply. If one of them pauses, that is a slow message. */
  private readonly fresh = new Set<string>();
  /** The instant at which each goroutine last passed a point. */
  private readonly passedAt = new Map<string, string>();
  /** The pause of each goroutine that was overtaken, until it reaches its next point. */
  private readonly overtaken = new Map<string, SourcePause>();

  constructor(describe: (change: string) => string) {
    this.describe = describe;
  }

  received(goroutine: string): void {
    this.fresh.add(goroutine);
    this.overtaken.delete(goroutine);
  }

  reached(goroutine: string, instant: string): void {
    if (this.passedAt.get(goroutine) !== instant) this.overtaken.delete(goroutine);
    if (!this.fresh.delete(goroutine)) this.open.set(goroutine, new Map());
  }

  passed(goroutine: string, instant: string, stack: Stack): void {
    const pause = this.open.get(goroutine);
    this.open.delete(goroutine);
    this.passedAt.set(goroutine, instant);
    if (pause === undefined || pause.size === 0 || stack.length === 0) return;
    const changes = [...pause.values()].toSorted((a, b) => rankOf(a) - rankOf(b));
    const named = changes.slice(0, MAX_CHANGES).map(({ change }) => this.describe(change));
    this.overtaken.set(goroutine, {
      stack,
      meanwhile: named.join(', '),
    });
  }

  /** Notes a change of the field at `path`, which is about `action`. */
  changed(path: string, change: string, action: SourceAction): void {
    for (const changes of this.open.values()) {
      // Of several changes, the first has the old value and the last the new one.
      const old = /^(.*),/.exec(changes.get(path)?.change ?? '')?.[1];
      const joined = old === undefined ? change : change.replace(/^.*,/, () => `${old},`);
      changes.set(path, { change: joined, action });
    }
  }

  /** The pause after which `goroutine` now acts, if it was overtaken in one. */
  of(goroutine: string): SourcePause | undefined {
    return this.overtaken.get(goroutine);
  }
}
