/** Hunts for planted bugs: what is in the files of their parts, and how these add up. */
import { z } from 'zod';
import { DEPRECATED_BUGS } from '../../../deprecated/scenarios/bugs.ts';
import { describeValue, RaftSimError } from '../../../lib/errors.ts';
import { PLANTED_BUGS } from '../../../scenarios/bugs/index.ts';
import { strategyNamed } from '../../../search/strategies/index.ts';
import { int, MAX_PEERS, oneOf, text } from '../../../sim/schedule/file/fields.ts';
import { ruleChoice } from '../../../sim/schedule/file/schema.ts';
import { runCampaign, type CampaignHost, type Outcome } from '../../engine/campaign.ts';
import type { Plan } from '../../engine/kind.ts';
import { sizeOf } from '../../engine/shard.ts';
import { startThreads, type Workers } from '../../engine/workers.ts';
import type { PartKind } from '../../journal/campaign-kind.ts';
import { amount, count, seed, shard } from '../../journal/fields.ts';
import {
  huntAt,
  huntCount,
  huntsOf,
  MAX_REPEAT,
  MAX_SERIES,
  hunts,
  type HuntResult,
  type HuntRequest,
  type Hunt,
  type HuntConditions,
  type HuntId,
} from './trial.ts';

/** A hunt by its number in the request, from 0 on. */
interface NumberedHunt extends HuntResult {
  readonly number: number;
  readonly seconds: number;
}

export interface HuntsState {
  /** By their numbers. */
  readonly hunts: readonly NumberedHunt[];
  readonly elapsedMs: number;
}

const names = z.array(text(100)).min(1);
const caught = z.strictObject({
  seed,
  peers: int(1, MAX_PEERS),
  property: text(100),
  kind: text(100),
  position: count,
});

export const huntsPart: PartKind<HuntRequest, HuntsState> = {
  name: 'bugs',
  request: z.strictObject({
    bugs: z.array(oneOf([...PLANTED_BUGS, ...DEPRECATED_BUGS].map(({ name }) => name))).min(1),
    strategies: names,
    oracles: z.array(oneOf(['all', 'end-to-end'])).min(1),
    repeat: int(1, MAX_REPEAT),
    cap: count,
    peersMin: int(1, MAX_PEERS),
    peersMax: int(1, MAX_PEERS),
    series: int(1, MAX_SERIES),
    rules: ruleChoice.optional(),
    shard: shard.optional(),
  }),
  done: z.strictObject({
    hunts: z.array(
      z.strictObject({
        number: count,
        caught: caught.nullable(),
        events: count,
        runs: count,
        limited: count,
        seconds: amount,
      }),
    ),
    elapsedMs: amount,
  }),
  check(request, { hunts }, source) {
    const strange = request.strategies.find((name) => strategyNamed(name) === undefined);
    if (strange !== undefined) {
      throw new RaftSimError('E_SCHEMA', {
        source,
        path: 'request.strategies',
        found: describeValue(strange),
        expected: 'names of strategies',
      });
    }
    const { first, last } = huntsOf(request);
    hunts.forEach(({ number }, i) => {
      const before = i === 0 ? Number(first) - 1 : hunts[i - 1]!.number;
      if (number > before && number <= last) return;
      throw new RaftSimError('E_SCHEMA', {
        source,
        path: `done.hunts[${i}].number`,
        found: describeValue(number),
        expected: `a number from ${before + 1} to ${last}`,
      });
    });
  },
  shardOf: (request) => request.shard,
  withShard: (request, part) => ({ ...request, shard: part }),
  sizeOf: (request) => sizeOf(huntsOf(request)),
  nothing: { hunts: [], elapsedMs: 0 },
  add: (sum, more) => ({
    hunts: [...sum.hunts, ...more.hunts].toSorted((a, b) => a.number - b.number),
    elapsedMs: sum.elapsedMs + more.elapsedMs,
  }),
};

/** What is kept of hunts that are all over. */
export function huntsState({ request, hunts, elapsedMs }: HuntsOutcome): HuntsState {
  const first = Number(huntsOf(request).first);
  return {
    hunts: hunts.map(({ caught: found, events, runs, limited, seconds }, i) => {
      return { number: first + i, caught: found, events, runs, limited, seconds };
    }),
    elapsedMs,
  };
}

/** The hunts as one machine would have done them. */
export function huntsOutcome(request: HuntRequest, { hunts, elapsedMs }: HuntsState): HuntsOutcome {
  return {
    request,
    hunts: hunts.map(({ number, ...result }) => ({ ...huntAt(request, number)!, ...result })),
    isComplete: hunts.length === huntCount(request),
    error: null,
    elapsedMs,
  };
}

/** Many hunts, spread over workers; they are taken in by the order of the request, so all but times depends on it alone. */

export interface HuntsOutcome extends Pick<Outcome<never>, 'error' | 'elapsedMs'> {
  readonly request: HuntRequest;
  /** In order. There is no gap, unless parts are missing. */
  readonly hunts: readonly Hunt[];
  /** Whether these are all that were asked for. */
  readonly isComplete: boolean;
}

/** Hunts until all is done. Rejects on errors of the simulator itself only. */
export async function runHunts(
  request: HuntRequest,
  jobs: number,
  host: CampaignHost,
  workers: Workers<HuntId, Hunt> = startThreads(hunts, conditionsOf(request), jobs),
): Promise<HuntsOutcome> {
  const done: Hunt[] = [];
  const { first, last } = huntsOf(request);
  const plan: Plan<HuntId, Hunt, never, never> = {
    jobAt(index) {
      const number = Number(first) + index;
      return number > last ? undefined : huntAt(request, number);
    },
    progressOf: ({ caught, events }) => ({ done: 1, events, found: caught === null ? 0 : 1 }),
    add(result) {
      done.push(result);
      return {};
    },
    signatureOf: (failure) => failure,
    investigate: (failure) => failure,
  };
  const { error, elapsedMs } = await runCampaign(plan, { jobs }, workers, host);
  const isComplete = BigInt(done.length) === last - first + 1n;
  return { request, hunts: done, isComplete, error, elapsedMs };
}

function conditionsOf({ cap, peersMin, peersMax, series, rules }: HuntRequest): HuntConditions {
  return { cap, peersMin, peersMax, series, rules };
}
