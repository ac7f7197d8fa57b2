/** What the invariants of one run have found so far: the violation at which it stops, and how often each was evaluated. */
import type { PeerId } from '../../contract/peer.ts';
import type { Finding } from './finding.ts';
import { hooksOf, type HooksByName } from './hooks.ts';
import type { Invariant, InvariantContext } from './invariant.ts';
import type { Unwatched } from './unwatched.ts';
import { violationOf, type Violation } from './violation.ts';

/** Whether any server has shown each optional member of its view; null: none had the occasion. */
type ViewMembers = Record<NonNullable<Invariant['readsView']>, boolean | null>;

/** A checkpoint's copy of the checker's state; the ledger is saved separately. */
export interface FindingsImage {
  readonly violation: Violation | null;
  readonly expected: Violation | null;
  readonly excused: number;
  readonly shows: ViewMembers;
  readonly evaluations: readonly number[];
}

export class Findings {
  /** The first violation of the run; the simulation stops at it. Liveness and contract checks report here as well. */
  violation: Violation | null = null;
  /** The first excused violation: clocks outside their bounds explain it, so the run continues. */
  expected: Violation | null = null;
  /** The number of excused violations. */
  excused = 0;
  shows: ViewMembers = { progress: null, configuration: null };
  /**
   * How often each invariant was evaluated, by its place in `invariants`. One is evaluated only when its subject changes.
   */
  readonly evaluations: Float64Array;

  readonly invariants: readonly Invariant[];
  readonly unwatched: readonly Unwatched[];
  protected readonly world: InvariantContext;
  protected readonly hooks: HooksByName;
  /** Whether peers have set lease timers in a run whose clocks leave their bounds. */
  readonly leasesAreUnsafe: () => boolean;

  constructor(
    world: InvariantContext,
    invariants: readonly Invariant[],
    unwatched: readonly Unwatched[] = [],
    leasesAreUnsafe: () => boolean = () => false,
  ) {
    this.world = world;
    this.leasesAreUnsafe = leasesAreUnsafe;
    this.invariants = invariants;
    this.unwatched = unwatched;
    this.hooks = hooksOf(invariants);
    this.evaluations = new Float64Array(invariants.length);
  }

  /** Records a violation found by another part of the world, unless its property is not being checked. */
  report(violation: Violation): void {
    if (this.unwatched.some(({ name }) => name === violation.property)) return;
    this.violation ??= violation;
  }

  /** How often the invariant at place `at` was evaluated; 0 if the peer never showed its subject. */
  timesEvaluated(at: number): number {
    const { readsView } = this.invariants[at]!;
    return readsView === undefined || this.shows[readsView] === true ? this.evaluations[at]! : 0;
  }

  /** The checker's own state between two events. The ledger has its own `clone`. */
  save(): FindingsImage {
    const { violation, expected, excused } = this;
    return {
      violation,
      expected,
      excused,
      shows: { ...this.shows },
      evaluations: [...this.evaluations],
    };
  }

  /** Restores what `save` returned. */
  load(image: FindingsImage): void {
    this.violation = image.violation;
    this.expected = image.expected;
    this.excused = image.excused;
    this.shows = { ...image.shows };
    this.evaluations.set(image.evaluations);
  }

  /** Counts one evaluation and keeps the first finding of the run, unless clocks excuse it. */
  protected note(at: number, peer: PeerId, finding: Finding | null): void {
    this.evaluations[at]!++;
    if (finding === null) return;
    const invariant = this.invariants[at]!;
    const violation = violationOf(invariant, peer, finding);
    if (invariant.trustsClocks === true && this.leasesAreUnsafe()) this.excuse(violation);
    else this.violation ??= violation;
  }

  /** Like {@link note}, but never excuses the finding. */
  protected noteStrictly(at: number, peer: PeerId, finding: Finding | null): void {
    this.evaluations[at]!++;
    if (finding !== null) this.violation ??= violationOf(this.invariants[at]!, peer, finding);
  }

  protected excuse(violation: Violation): void {
    this.expected ??= violation;
    this.excused++;
  }
}
