/** Finds the regressions of a campaign or of its merge. */
import {
  CORPUS_DIRECTORY,
  isFailedBy,
  readRegressions,
  regressionsFor,
  watchedRegression,
  type Regression,
} from '../../../campaign/corpus/regressions.ts';
import { corpusDigest } from '../../../campaign/kinds/fuzz/definition.ts';
import { printable } from '../../../lib/errors.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import type { RuleChoice } from '../../../sim/schedule/config.ts';
import { usageError } from '../../options/parse.ts';
import { plural } from '../../output/format.ts';
import { foldersCalled, homeOf } from '../../../campaign/failures/stored.ts';

/** The regressions that a campaign replays before its seeds. */
export interface Corpus {
  readonly regressions: readonly Regression[];
  readonly digest: string;
  /** A sentence for each other peer that has files in the corpus. */
  readonly skipped: readonly string[];
}

/**
 * Reads the regressions for `scenario` from `directory`, or else from the default directories that exist. The
 * outcome includes what they have found, so a campaign that has started passes their digest as `before`.
 * Throws RaftSimError if a file is malformed, and E_USAGE if the regressions have changed.
 */
export function loadCorpus(
  scenario: Scenario,
  directory: string | undefined,
  rules: RuleChoice = {},
  before?: string,
): Corpus {
  const folders = directory === undefined ? foldersCalled(CORPUS_DIRECTORY) : [directory];
  const found = directory ?? CORPUS_DIRECTORY;
  const whole = corpusIn(folders, scenario, rules, (folder) => homeOf(folder, found));
  if (before === undefined || whole.digest === before) return whole;
  const expected = 'the regressions that the campaign started with';
  throw usageError(`${found} does not hold ${expected}`, {
    source: '--regressions',
    found,
    expected,
  });
}

function corpusIn(
  folders: readonly string[],
  scenario: Scenario,
  rules: RuleChoice,
  homeOfFolder: (folder: string) => string,
): Corpus {
  const lists = folders.map((folder) => readRegressions(folder));
  const all = lists.flat();
  const named = lists.flatMap((list, at) =>
    regressionsFor(scenario, list, homeOfFolder(folders[at]!)),
  );
  // A file beside the configuration may have been saved from here, so that its path means either module.
  const doubtful = regressionsFor(scenario, all).filter((each) => !named.includes(each));
  const own = all.filter(
    (each) =>
      named.includes(each) ||
      (doubtful.includes(each) && isFailedBy(watchedRegression(each, rules), scenario.peer)),
  );
  const regressions = own.map((each) => watchedRegression(each, rules));
  const others = scenario.planted ? [] : all.filter((each) => !own.includes(each));
  return { regressions, digest: corpusDigest(regressions), skipped: describeOthers(others) };
}

/** Names the peers of `others`, because a user who forgot `--peer` has tested the wrong one. */
function describeOthers(others: readonly Regression[]): readonly string[] {
  const peers = others.map(({ file: { peer } }) =>
    peer.file === undefined
      ? 'a built-in peer'
      : `${printable(`${peer.name} (${peer.file})`)}, which this campaign does not test; select that peer with --peer or --config`,
  );
  return [...new Set(peers)].map(
    (peer) => `${plural(peers.filter((each) => each === peer).length, 'regression')} of ${peer}`,
  );
}
