/** The regressions that a campaign begins with. */
import {
  CORPUS_DIRECTORY,
  readRegressions,
  regressionsFor,
  watchedRegression,
  type Regression,
} from '../../../campaign/corpus/regressions.ts';
import { corpusDigest } from '../../../campaign/journal/checks.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import type { RuleChoice } from '../../../sim/schedule/config.ts';
import { usage } from '../../options/parse.ts';

export interface Corpus {
  readonly regressions: readonly Regression[];
  readonly digest: string;
}

/** `directory` as the user has named it; undefined: where it usually is, if there is one. Throws RaftSimError if a file is bad. */
export function corpusFor(
  scenario: Scenario,
  directory: string | undefined,
  rules: RuleChoice = {},
): Corpus {
  const all = readRegressions(directory ?? CORPUS_DIRECTORY, directory === undefined);
  const regressions = regressionsFor(scenario, all).map((each) => watchedRegression(each, rules));
  return { regressions, digest: corpusDigest(regressions) };
}

/** What the corpus found belongs to the outcome. Throws RaftSimError E_USAGE if it is another one than `before`. */
export function requireCorpus({ digest }: Corpus, before: string, directory?: string): void {
  if (digest === before) return;
  const expected = 'the regressions that the campaign started with';
  throw usage('--regressions', directory ?? CORPUS_DIRECTORY, expected);
}
