/**
 * Minimizes a failing schedule, deterministically. The shrinker converts the schedule to decisions,
 * removes as many as it can, and searches around the result, until it finds nothing more or the
 * budget is spent. Every intermediate result violates the same invariant in the same way. It
 * follows delta debugging (Zeller and Hildebrandt), the Hypothesis shrinker, and DEMi (Scott et
 * al., NSDI 2016).
 */
import type { OptionValues, Peer, PeerMessage } from '../../contract/peer.ts';
import type { Seed } from '../../sim/random/choose.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { mix32 } from '../../sim/random/mix.ts';
import type { Schedule, ScheduleLike } from '../../sim/schedule/schedule.ts';
import { Trials, type Offers, type Failing } from './trial.ts';
import { BEGINNING, FINISHING, PASSES } from './passes.ts';
import { searchNeighbors } from './neighbors.ts';
import { outlineOf } from './outline.ts';
import { replot } from './replot.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { scheduleOf } from '../../sim/schedule/arguments.ts';

export interface ShrinkProgress {
  /** The original run, as decisions. */
  readonly first: Failing;
  /** The number of events in the original run. */
  readonly eventsGiven: number;
  readonly runs: number;
  /** The number of events in those runs. */
  readonly events: number;
  /** The name of the current pass. */
  readonly pass: string;
  readonly best: Failing;
}

export interface ShrinkResult {
  /** The original run, as decisions. */
  readonly first: Failing;
  /** The number of events in the original run. */
  readonly eventsGiven: number;
  readonly best: Failing;
  /** The number of runs used. */
  readonly runs: number;
  /**
   * Whether removing any single decision loses the violation; false if the budget ran out before
   * that was known.
   */
  readonly isMinimal: boolean;
}

/**
 * Shrinks with at most `maxRuns` runs. Returns null if `schedule` has no violation with this peer.
 * Throws RaftSimError E_TIMING if the order of its events alone does not reproduce the violation.
 */
export function shrink<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  givenSchedule: ScheduleLike,
  maxRuns: number,
): ShrinkResult | null {
  argumentsOf('shrink').number('maxRuns', maxRuns);
  const schedule = scheduleOf(givenSchedule, 'shrink');
  const steps = shrinkSteps(peer, schedule, maxRuns);
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
  }
}

/**
 * Like {@link shrink}, but yields after every run. The caller may stop at any time; the last
 * progress holds the best result so far.
 */
export function shrinking<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  schedule: ScheduleLike,
  maxRuns: number,
): Generator<ShrinkProgress, ShrinkResult | null> {
  argumentsOf('shrinking').number('maxRuns', maxRuns);
  return shrinkSteps(peer, scheduleOf(schedule, 'shrinking'), maxRuns);
}

function* shrinkSteps<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  schedule: Schedule,
  maxRuns: number,
): Generator<ShrinkProgress, ShrinkResult | null> {
  const written = toDecisions(peer, schedule);
  if (written.violation === null) return null;
  const trials = new Trials(peer, written.violation);
  const first = trials.first(written.schedule);
  if (first === null) throw timingError();
  const shrinker = new Shrinker(peer, trials, first, written.events, maxRuns);
  yield* shrinker.run(schedule.seed);
  const { best, isMinimal } = shrinker;
  return { first, eventsGiven: written.events, best, runs: trials.runs, isMinimal };
}

/** The local search is split into this many rounds, with the removal passes in between. */
const ROUNDS = 4;

/** A run of more decisions is hard to read, so its outline is shrunk too. */
const LONG = 30;
/** For a run of more decisions the outline comes first, because its trials are much shorter. */
const VERY_LONG = 1_000;
const BLIND_TRIES = 100;

class Shrinker<S, M extends PeerMessage> {
  best: Failing;
  isMinimal = false;
  private readonly peer: Peer<S, M>;
  private readonly trials: Trials<S, M>;
  private readonly first: Failing;
  private readonly eventsGiven: number;
  private readonly maxRuns: number;

  constructor(
    peer: Peer<S, M>,
    trials: Trials<S, M>,
    first: Failing,
    eventsGiven: number,
    maxRuns: number,
  ) {
    this.peer = peer;
    this.trials = trials;
    this.best = first;
    this.first = first;
    this.eventsGiven = eventsGiven;
    this.maxRuns = maxRuns;
  }

  *run(seed: Seed): Generator<ShrinkProgress> {
    const { trials, maxRuns } = this;
    if (this.best.decisions.length > VERY_LONG) yield* this.replot(otherSeed(seed, -1));
    // The first passes leave half of the runs to the outline, except for a liveness failure.
    const isStalled = (): boolean =>
      2 * trials.runs >= maxRuns && this.isLong && this.best.violation.kind !== 'liveness';
    for (const { name, offer } of BEGINNING)
      yield* this.try(name, offer(this.best), maxRuns, isStalled);
    if (this.isLong) yield* this.replot(otherSeed(seed, 0));
    // The passes are deterministic, so skip them on a schedule that they failed to reduce.
    let exhausted: Failing | null = null;
    for (let round = 1; round <= ROUNDS; round++) {
      const end = maxRuns - reserve(this.best);
      const before = this.best;
      if (before !== exhausted) {
        for (const { name, offer } of PASSES) yield* this.try(name, offer(this.best), end);
      }
      if (this.best === before) exhausted = before;
      if (this.isLong && round < ROUNDS) yield* this.replot(otherSeed(seed, ROUNDS + round));
      const share = Math.floor((end - trials.runs) / (ROUNDS + 1 - round));
      const mutants = searchNeighbors(this.best, otherSeed(seed, round), share);
      yield* this.try('local search', mutants, trials.runs + share);
    }
    for (const { name, offer } of FINISHING) {
      this.isMinimal = yield* this.try(name, offer(this.best), maxRuns);
    }
  }

  private get isLong(): boolean {
    return this.best.decisions.length > LONG;
  }

  /** Shrinks the outline of the best run, with at most half of the remaining runs. */
  private *replot(seed: Seed): Generator<ShrinkProgress> {
    const { peer, trials, maxRuns, best } = this;
    const limit = (trials.runs + maxRuns) >> 1;
    if (limit <= trials.runs) return;
    // Mutants rarely repair a very long outline, or the exact state in which a cluster is stuck.
    const isHopeless = best.decisions.length > VERY_LONG || best.violation.kind === 'liveness';
    const blindTries = isHopeless ? 0 : BLIND_TRIES;
    const offers = replot(
      best,
      outlineOf(peer, best.schedule),
      plainOptionsOf(peer),
      seed,
      blindTries,
    );
    yield* this.try('shorten the outline', offers, limit);
  }

  /**
   * Tries the candidates until `limit` runs have been used in all, or `stops`. Returns whether it
   * tried every one.
   */
  private *try(
    pass: string,
    offers: Offers,
    limit: number,
    stops = (): boolean => false,
  ): Generator<ShrinkProgress, boolean> {
    let found: Failing | null = null;
    while (this.trials.runs < limit && !stops()) {
      const { done, value: candidate } = offers.next(found);
      if (done === true) return true;
      found = this.trials.run(candidate);
      if (found !== null && isNotWorse(found, this.best)) this.best = found;
      const { first, eventsGiven, trials, best } = this;
      yield { first, eventsGiven, runs: trials.runs, events: trials.events, pass, best };
    }
    return false;
  }
}

/** Turns off every switch that a campaign may turn off. */
function plainOptionsOf({ options = {} }: Pick<Peer, 'options'>): OptionValues {
  const switches = Object.entries(options).filter(([, spec]) =>
    [spec.default, ...(spec.tries ?? [])].includes(false),
  );
  return Object.fromEntries(switches.map(([name]) => [name, false]));
}

/** Runs reserved for the passes after the search. */
function reserve({ decisions }: Failing): number {
  return 5 * decisions.length + 10;
}

function otherSeed({ high, low }: Seed, round: number): Seed {
  return { high: mix32(high, round), low: mix32(low, round) };
}

/** Whether `a` may replace `b`: it has fewer decisions, or as many and no more servers. */
function isNotWorse(a: Failing, b: Failing): boolean {
  const saved = b.decisions.length - a.decisions.length;
  return saved > 0 || (saved === 0 && a.schedule.config.peers <= b.schedule.config.peers);
}

function timingError(): RaftSimError {
  return new RaftSimError('E_TIMING', {
    source: 'the schedule',
    found: 'a liveness failure that does not recur when the same events happen in the same order',
    expected: 'one that depends on the order of events',
    hint: 'The failure depends on timing, which shrinking cannot preserve. Check the election timeouts.',
  });
}
