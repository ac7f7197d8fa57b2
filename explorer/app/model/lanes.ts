/** The role, term and membership of each server over the course of a run. */
import type { RunData, ServerData } from '../../data/run-data.ts';
import { countBelow } from './search.ts';

export interface Span {
  /** Positions. `from` is the position after the event that started the span, or 0. */
  readonly from: number;
  readonly to: number;
  readonly role: ServerData['role'];
  readonly term: number;
}

export class Lanes {
  /** Indexed by server, from 1. */
  private readonly spans: readonly (readonly Span[])[];
  private readonly starts: readonly Float64Array[];
  /** The events in which a server's role changed, ascending. */
  readonly roleChanges: readonly number[];
  /** The events in which a server reached a term higher than any before. */
  readonly newTerms: readonly number[];

  constructor(run: RunData) {
    const roles = new Set<number>();
    const terms: [term: number, event: number][] = [];
    this.spans = run.histories.map((_, node) => (node === 0 ? [] : computeSpans(run, node)));
    this.starts = this.spans.map((list) => Float64Array.from(list, ({ from }) => from));
    for (const list of this.spans) {
      list.forEach(({ from, role, term }, i) => {
        const before = list[i - 1];
        if (before === undefined) return;
        if (role !== before.role) roles.add(from - 1);
        if (term > before.term) terms.push([term, from - 1]);
      });
    }
    this.roleChanges = [...roles].sort((a, b) => a - b);
    this.newTerms = findNewTerms(terms);
  }

  /** Returns the spans of `node` in order. */
  of(node: number): readonly Span[] {
    return this.spans[node]!;
  }

  /** Returns the span of `node` at `position`. */
  at(node: number, position: number): Span {
    return this.spans[node]![Math.max(0, countBelow(this.starts[node]!, position + 1) - 1)]!;
  }

  /** Returns the spans of `node` that overlap the positions `from` to `to`. */
  within(node: number, from: number, to: number): readonly Span[] {
    const first = Math.max(0, countBelow(this.starts[node]!, from + 1) - 1);
    return this.spans[node]!.slice(first, countBelow(this.starts[node]!, to + 1));
  }
}

function computeSpans(run: RunData, node: number): Span[] {
  const list: Span[] = [];
  let { role, term } = run.serverAt(node, 0);
  let from = 0;
  for (const event of run.turningPoints(node)) {
    const now = run.serverAt(node, event + 1);
    if (now.role === role && now.term === term) continue;
    list.push({ from, to: event + 1, role, term });
    ({ role, term } = now);
    from = event + 1;
  }
  list.push({ from, to: run.length, role, term });
  return list;
}

function findNewTerms(terms: readonly (readonly [term: number, event: number])[]): number[] {
  // A skipped term can first appear after a higher one, and then it is not new.
  let highest = -1;
  return terms
    .toSorted((a, b) => a[1] - b[1])
    .flatMap(([term, event]) => {
      if (term <= highest) return [];
      highest = term;
      return [event];
    });
}

/**
 * Returns a server's membership in its own configuration, or null if it is an ordinary voter or
 * exposes no configuration.
 */
export function membershipOf({ id, configuration }: ServerData): string | null {
  if (configuration === null) return null;
  const { voters, outgoing, learners } = configuration;
  const votesStill = outgoing.includes(id);
  if (!voters.includes(id)) {
    if (votesStill) return 'leaving';
    return learners.includes(id) ? 'learner' : 'outside';
  }
  if (outgoing.length === 0) return null;
  return votesStill ? 'joint' : 'joining';
}
