/**
 * The `bugs` campaign kind, which runs trials for planted bugs: its runner, its stored form, and
 * how its shards merge.
 */
import { z } from 'zod';
import { RETIRED_BUGS } from '../../../scenarios/uncatalogued-bugs.ts';
import { PLANTED_BUGS } from '../../../scenarios/bugs/index.ts';
import { strategyNamed } from '../../../search/strategies/index.ts';
import { int, MAX_PEERS, oneOf, text } from '../../../sim/schedule/file/fields.ts';
import { list, longList } from '../../../sim/schedule/file/list.ts';
import { ruleChoice } from '../../../sim/schedule/file/schema.ts';
import { runCampaign, type CampaignHost, type Outcome } from '../../engine/campaign.ts';
import type { Plan } from '../../engine/kind.ts';
import { sizeOf } from '../../engine/shard.ts';
import { startThreads, type Workers } from '../../engine/workers.ts';
import type { CampaignKind } from '../../journal/campaign-kind.ts';
import {
  amount,
  count,
  name as nameField,
  seed,
  shard,
  type FieldsOf,
} from '../../journal/fields.ts';
import {
  trialAt,
  trialCount,
  trialRange,
  MAX_REPEAT,
  MAX_SERIES,
  trialJobs,
  type TrialRequest,
  type Trial,
  type TrialId,
} from './trial.ts';

const detection = z.strictObject({
  seed,
  peers: int(1, MAX_PEERS),
  property: nameField,
  kind: text(100),
  position: count,
});

const stateSchema = z.strictObject({
  // The trials, sorted by `number`, their zero-based index in the request.
  hunts: longList(
    z.strictObject({
      number: count,
      caught: detection.nullable(),
      events: count,
      runs: count,
      limited: count,
      seconds: amount,
    }),
  ),
  elapsedMs: amount,
});

type TrialsState = z.infer<typeof stateSchema>;

export const bugsKind: CampaignKind<TrialRequest, TrialsState, TrialsOutcome, never> = {
  name: 'bugs',
  request: z.strictObject({
    bugs: list(oneOf([...PLANTED_BUGS, ...RETIRED_BUGS].map(({ name }) => name)), 1),
    strategies: list(nameField, 1),
    oracles: list(oneOf(['all', 'end-to-end']), 1),
    repeat: int(1, MAX_REPEAT),
    cap: count,
    peersMin: int(1, MAX_PEERS),
    peersMax: int(1, MAX_PEERS),
    series: int(1, MAX_SERIES),
    rules: ruleChoice.optional(),
    shard: shard.optional(),
  } satisfies FieldsOf<TrialRequest>),
  done: stateSchema,
  validate(request, { hunts }, check) {
    const unknown = request.strategies.find((name) => strategyNamed(name) === undefined);
    check(unknown === undefined, 'request.strategies', unknown, 'names of strategies');
    const { first, last } = trialRange(request);
    hunts.forEach(({ number }, i) => {
      const min = i === 0 ? Number(first) : hunts[i - 1]!.number + 1;
      const ok = number >= min && number <= last;
      check(ok, `done.hunts[${i}].number`, number, `a number from ${min} to ${last}`);
    });
  },
  shardOf: (request) => request.shard,
  withShard: (request, selected) => ({ ...request, shard: selected }),
  sizeOf: (request) => sizeOf(trialRange(request)),
  emptyState: { hunts: [], elapsedMs: 0 },
  add: (sum, more) => ({
    hunts: [...sum.hunts, ...more.hunts].toSorted((a, b) => a.number - b.number),
    elapsedMs: sum.elapsedMs + more.elapsedMs,
  }),
  restore: ({ request, state: { hunts, elapsedMs } }) =>
    Promise.resolve({
      request,
      trials: hunts.map(({ number, ...result }) => ({ ...trialAt(request, number)!, ...result })),
      isComplete: hunts.length === trialCount(request),
      error: null,
      elapsedMs,
    }),
};

/** The stored state of a completed campaign. */
export function toTrialsState({ request, trials, elapsedMs }: TrialsOutcome): TrialsState {
  const first = Number(trialRange(request).first);
  return {
    hunts: trials.map(({ caught, events, runs, limited, seconds }, i) => {
      return { number: first + i, caught, events, runs, limited, seconds };
    }),
    elapsedMs,
  };
}

export interface TrialsOutcome extends Pick<Outcome<never>, 'error' | 'elapsedMs'> {
  readonly request: TrialRequest;
  /** In the order of the request, without gaps unless shards are missing. */
  readonly trials: readonly Trial[];
  /** Whether all requested trials are present. */
  readonly isComplete: boolean;
}

/**
 * Runs the trials on workers. Apart from timings, the outcome depends only on the request. Rejects
 * only on internal errors.
 */
export async function runTrials(
  request: TrialRequest,
  jobs: number,
  host: CampaignHost,
  workers: Workers<TrialId, Trial> = startThreads(trialJobs, request, jobs),
): Promise<TrialsOutcome> {
  const done: Trial[] = [];
  const { first, last } = trialRange(request);
  const plan: Plan<TrialId, Trial, never, never> = {
    jobAt(index) {
      const number = Number(first) + index;
      return number > last ? undefined : trialAt(request, number);
    },
    progressOf: ({ caught, events }) => ({ done: 1, events, found: caught === null ? 0 : 1 }),
    add(result) {
      done.push(result);
      return {};
    },
    signatureOf: (failure) => failure,
    triage: (failure) => failure,
  };
  const { error, elapsedMs } = await runCampaign(plan, { jobs }, workers, host);
  const isComplete = BigInt(done.length) === last - first + 1n;
  return { request, trials: done, isComplete, error, elapsedMs };
}
