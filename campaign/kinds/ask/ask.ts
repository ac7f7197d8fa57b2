/** Evaluates a temporal query on many runs. The answer does not depend on the number of workers. */
import { parseQuery } from '../../../record/predicates/query.ts';
import { runCampaign, type CampaignHost, type Outcome } from '../../engine/campaign.ts';
import type { Plan } from '../../engine/kind.ts';
import { seedAt, seedCount, type SeedSet } from '../../engine/seed-set.ts';
import { startThreads } from '../../engine/workers.ts';
import {
  askJobs,
  recordSeed,
  type Population,
  type Question,
  type Replies,
  type Reply,
  type Seeds,
} from './runs.ts';

const SEEDS_PER_JOB = 20n;
const MATCHES_KEPT = 10;

export interface QueryTally {
  runs: number;
  matching: number;
  /** The numbers of runs with {@link Reply.isCut} and with {@link Reply.isUntimed}. */
  cut: number;
  untimed: number;
  /** The first runs that match. */
  readonly first: Reply[];
  /** Names in the query that had no value in any run. */
  nowhere: readonly string[];
}

/** Validates `query` against these runs. Throws RaftSimError E_USAGE if it is invalid. */
export function parseQuestion(query: string, population: Population, seeds: SeedSet): Question {
  const { peer, size } = recordSeed(population, seeds.firstSeed);
  // If the peer declares no message kinds, learn them from a few runs.
  for (const seed of seedsOfJob(seeds, 0).slice(1)) {
    if (!peer.declaresKinds) recordSeed(population, seed);
  }
  const vocabulary = {
    messageKinds: [...peer.messageKinds],
    peers: population.peersMin === population.peersMax ? size : population.peersMax,
  };
  parseQuery(query, vocabulary, 'ask');
  return { ...population, query, vocabulary };
}

/** Empty after the last job. */
function seedsOfJob(set: SeedSet, index: number): Seeds {
  const first = BigInt(index) * SEEDS_PER_JOB;
  const length = Math.min(Number(SEEDS_PER_JOB), Number(seedCount(set) - first));
  return Array.from({ length }, (_, i) => seedAt(set, first + BigInt(i)));
}

/** Rejects only on internal errors. */
export async function askRuns(
  question: Question,
  seeds: SeedSet,
  jobs: number,
  host: CampaignHost,
): Promise<QueryTally & Pick<Outcome<never>, 'error'>> {
  const tally: QueryTally = { runs: 0, matching: 0, cut: 0, untimed: 0, first: [], nowhere: [] };
  const plan: Plan<Seeds, Replies, never, never> = {
    jobAt(index) {
      const job = seedsOfJob(seeds, index);
      return job.length === 0 ? undefined : job;
    },
    progressOf: ({ replies }) => ({
      done: replies.length,
      events: replies.reduce((sum, { events }) => sum + events, 0),
    }),
    add({ replies, nowhere }) {
      tally.nowhere = nowhere.filter((name) => tally.runs === 0 || tally.nowhere.includes(name));
      for (const reply of replies) {
        tally.runs++;
        if (reply.isCut) tally.cut++;
        if (reply.isUntimed) tally.untimed++;
        if (reply.match !== null && tally.matching++ < MATCHES_KEPT) tally.first.push(reply);
      }
      return {};
    },
    signatureOf: (failure) => failure,
    triage: (failure) => failure,
  };
  const { error } = await runCampaign(plan, { jobs }, startThreads(askJobs, question, jobs), host);
  return { ...tally, error };
}
