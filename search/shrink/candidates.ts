/**
 * Offers smaller variants of a run that violates nothing, for a failure that only the caller can see, such
 * as the assertion of a test. It uses the shrinker's removal passes, and the caller decides in their place
 * which candidates still fail.
 *
 * A pass is a generator and cannot be rewound, whereas the caller may return to any earlier result. So the
 * passes begin anew for each result, and get the recorded answers to the candidates that led to it.
 */
import type { Peer } from '../../contract/peer.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { decisionsOf } from '../../sim/scheduler/decisions/decision-scheduler.ts';
import { simulate } from '../../sim/simulate.ts';
import { passingConversionsOf, withDecisions } from '../../sim/to-decisions.ts';
import { BEGINNING, FINISHING, PASSES } from './passes.ts';
import { Punctuality } from './punctuality.ts';
import { isNotWorse } from './search.ts';
import type { Candidate, Offers, Settled } from './trial.ts';

/** A candidate that was tried. `accepted` is its run if that still failed. */
interface Answer {
  readonly accepted: Settled | null;
  readonly events: number;
}

/** The candidates that led to a result, oldest first. The trail of the original run is empty. */
export type Trail = readonly Answer[];

/** The effort for one failure. The caller runs each candidate again, and then its own assertion. */
const MAX_CANDIDATES = 2_000;
const MAX_EVENTS = { immutable: 300_000, mutable: 60_000, unrepeatable: 0 } as const;

/**
 * Yields the candidates that follow the result at the end of `trail`, each with the trail to continue from
 * if it still fails. Deterministic. `sizes` lists the other cluster sizes that may be tried; default: any.
 */
export function* smallerRuns(
  peer: Peer,
  original: Schedule,
  trail: Trail,
  sizes?: readonly number[],
): Generator<readonly [Schedule, Trail]> {
  const maxEvents = MAX_EVENTS[peer.states ?? 'immutable'];
  const first = trail[0]?.accepted ?? null;
  if (first === null) {
    for (const schedule of maxEvents === 0 ? [] : passingConversionsOf(peer, original)) {
      const { accepted } = settle(peer, schedule, { isOriginal: true });
      if (accepted !== null) yield [accepted.schedule, [{ accepted, events: 0 }]];
    }
    return;
  }
  const offers = allOffers(first);
  let next = offers.next();
  for (const { accepted } of trail.slice(1)) next = offers.next(accepted);
  const current = trail.at(-1)!.accepted!;
  const { config } = first.schedule;
  const heals = config.healAtUs < config.durationUs;
  const answers = [...trail];
  let spent = trail.reduce((sum, { events }) => sum + events, 0);
  for (; next.done !== true; next = offers.next(null)) {
    if (answers.length >= MAX_CANDIDATES || spent >= maxEvents) return;
    const { base, decisions, lineage = base.lineage, replacesLost } = next.value;
    const world = { ...base.schedule, config: next.value.config ?? base.schedule.config };
    const { peers } = world.config;
    const answer =
      peers === config.peers || (peers >= (peer.minVoters ?? 1) && sizes?.includes(peers) !== false)
        ? settle(peer, withDecisions(world, decisions, heals), { lineage, replacesLost })
        : { accepted: null, events: 0 };
    const { accepted, events } = answer;
    if (accepted !== null && isNotWorse(accepted, current))
      yield [accepted.schedule, [...answers, answer]];
    answers.push({ accepted: null, events });
    spent += events;
  }
}

/**
 * Yields the candidates of all passes, for as long as they gain something. The main passes come last, so
 * that they are offered again if the caller's condition changes after the final result.
 */
function* allOffers(first: Settled): Offers<Settled> {
  let best = first;
  function* run(passes: typeof PASSES): Offers<Settled> {
    for (const pass of passes) {
      const offers = pass.offer(best);
      for (let next = offers.next(); next.done !== true;) {
        const accepted = yield next.value;
        best = accepted ?? best;
        next = offers.next(accepted);
      }
    }
  }
  yield* run([...BEGINNING, ...PASSES]);
  for (let before = null; before === null || !isNotWorse(before, best);) {
    before = best;
    yield* run([...FINISHING, ...PASSES]);
  }
}

interface Settling {
  readonly lineage?: Candidate['lineage'];
  readonly replacesLost?: Candidate['replacesLost'];
  /** The original is real, even where its conversion to decisions has moved it by microseconds. */
  readonly isOriginal?: boolean;
}

/** Runs a candidate and drops the decisions that did not apply. It is not offered unless it passes. */
function settle(
  peer: Peer,
  schedule: Schedule,
  { isOriginal = false, lineage, replacesLost }: Settling,
): Answer {
  const { config } = schedule;
  const readsClock = peer.needs?.includes('clock') === true && !isOriginal;
  const observer = readsClock ? new Punctuality(peer, config) : undefined;
  const simulation = simulate({ peer, ...schedule, lineage, replacesLost, observer });
  simulation.run();
  const { violation, limit, position: events } = simulation;
  if (violation !== null || limit !== null || observer?.isBroken === true)
    return { accepted: null, events };
  const decided = decisionsOf(simulation)!;
  const decisions: readonly Decision[] = decided.applied;
  const settled = withDecisions(schedule, decisions, config.healAtUs < config.durationUs);
  return { accepted: { schedule: settled, decisions, lineage: decided.lineage }, events };
}
