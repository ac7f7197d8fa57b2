/** Many hunts, spread over workers; they are taken in by the order of the request, so all but times depends on it alone. */
import { runCampaign, type CampaignHost, type Outcome } from '../../engine/campaign.ts';
import type { Plan } from '../../engine/kind.ts';
import { startThreads, type Workers } from '../../engine/workers.ts';
import { hunts, type Hunt, type HuntConditions } from './hunt.ts';
import { huntAt, huntsOf, type HuntId, type HuntRequest } from './request.ts';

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
