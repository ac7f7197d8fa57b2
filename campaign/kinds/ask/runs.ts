/** The worker side of `ask`: records runs and evaluates a temporal query on each. */
import { timelineOf } from '../../../debugger/event-facts.ts';
import type { Vocabulary } from '../../../record/predicates/facts.ts';
import { firstMatch, parseQuery } from '../../../record/predicates/query.ts';
import { Recording } from '../../../record/recording.ts';
import type { JobKind } from '../../engine/kind.ts';
import { generateRun, scenarioOf, type FuzzSpec } from '../fuzz/runs.ts';

/** The parameters that generate a run from a seed. Plain data. */
export type Population = Pick<FuzzSpec, 'scenario' | 'rules' | 'peersMin' | 'peersMax'>;

export interface Question extends Population {
  readonly query: string;
  readonly vocabulary: Vocabulary;
}

/** The seeds of one job, ascending. */
export type Seeds = readonly bigint[];

export interface Reply {
  readonly seed: bigint;
  /** The numbers of the matching events; null if the run does not match. */
  readonly match: readonly number[] | null;
  readonly events: number;
  /** Whether a violation or a limit ended it. */
  readonly isCut: boolean;
  /** Whether the query measures time but some of the run has no clock. */
  readonly isUntimed: boolean;
}

export interface Replies {
  readonly replies: readonly Reply[];
  /** Names in the query that had no value in any of these runs. */
  readonly nowhere: readonly string[];
}

export function recordSeed(population: Population, value: bigint): Recording {
  const scenario = scenarioOf(population);
  const { schedule } = generateRun(scenario, population, value);
  return new Recording(scenario.peer, schedule, { strict: false });
}

export const askJobs: JobKind<Question, Seeds, Replies> = {
  name: 'ask',
  sourceOf: (seeds) => `seeds ${seeds[0]}..${seeds.at(-1)}`,
  run(question, seeds) {
    const query = parseQuery(question.query, question.vocabulary, 'ask');
    const measures = query.some(({ withinUs }) => withinUs !== null);
    const replies: Reply[] = [];
    for (const seed of seeds) {
      const recording = recordSeed(question, seed);
      const timeline = timelineOf(recording);
      replies.push({
        seed,
        match: firstMatch(query, timeline),
        events: recording.length,
        isCut: recording.result.verdict !== 'pass',
        isUntimed: measures && timeline.timedFrom >= 0,
      });
    }
    return { replies, nowhere: query.flatMap(({ predicate }) => predicate.nowhere()) };
  },
};
