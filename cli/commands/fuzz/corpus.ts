/** Finds the regressions of a campaign or of its merge. */
import {
  CORPUS_DIRECTORY,
  readRegressions,
  regressionsFor,
  watchedRegression,
  type Regression,
} from '../../../campaign/corpus/regressions.ts';
import { corpusDigest } from '../../../campaign/kinds/fuzz/definition.ts';
import { printable } from '../../../lib/errors.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import { withPeerUnderTest } from '../../../scenarios/subject.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { currentSetup, fileOfPeer } from '../../../project/config/under-test.ts';
import { usageError } from '../../options/parse.ts';
import { plural } from '../../output/format.ts';
import { foldersCalled, homeOf } from '../../../campaign/failures/stored.ts';
import { failingStray, isBuiltIn, type Judging } from '../../../campaign/failures/strays.ts';
import { otherPeerError } from '../../../project/files/recorded-peer.ts';

/** The regressions that a campaign replays before its seeds. */
export interface Corpus {
  readonly regressions: readonly Regression[];
  readonly digest: string;
  /** A sentence for each other peer that has files in the corpus. */
  readonly skipped: readonly string[];
}

/**
 * Reads the regressions for `scenario` from `directory`, or else from the default directories that exist. They
 * include any file of another peer that this one fails. The outcome includes what they have found, so a campaign
 * that has started passes their digest as `before`.
 * Throws RaftSimError if a file is malformed or only the built-in Raft is loaded for it, and E_USAGE if the
 * regressions have changed.
 */
export function loadCorpus(
  scenario: Scenario,
  directory: string | undefined,
  spec: Judging,
  before?: string,
): Corpus {
  const folders = directory === undefined ? foldersCalled(CORPUS_DIRECTORY) : [directory];
  const found = directory ?? CORPUS_DIRECTORY;
  const whole = corpusIn(folders, scenario, spec, (folder) => homeOf(folder, found));
  if (before === undefined || whole.digest === before) return whole;
  throw usageError(`${found} does not hold the regressions that the campaign started with`);
}

function corpusIn(
  folders: readonly string[],
  scenario: Scenario,
  spec: Judging,
  homeOfFolder: (folder: string) => string,
): Corpus {
  const [regressions, others]: [Regression[], Regression[]] = [[], []];
  for (const folder of folders) {
    const home = homeOfFolder(folder);
    const all = readRegressions(folder);
    const own = regressionsFor(scenario, all, home);
    for (const each of all) {
      const { file, path } = each;
      // The examples of raft-sim lie in the same project as the regressions of its built-in peers.
      if (home !== '.' && isBuiltIn(file.peer) && currentSetup().peer !== null) continue;
      if (own.includes(each)) regressions.push(watchedRegression(each, spec.rules ?? {}));
      else if (!scenario.planted) {
        const failing = failingStray(scenario.peer, { ...file, path }, spec, home);
        if (failing === undefined) others.push(each);
        else regressions.push({ ...each, file: { ...file, schedule: failing.schedule } });
      }
    }
  }
  // A user who has forgotten `--peer` would get a pass of the built-in Raft.
  const users = others.find(({ file }) => file.peer.file !== undefined);
  if (users !== undefined && fileOfPeer(scenario.peer) === undefined && takesPeer(scenario))
    throw otherPeerError(users.file.peer, 'the built-in Raft', users.path);
  return { regressions, digest: corpusDigest(regressions), skipped: describeOthers(others) };
}

/** Whether the scenario would run a user's peer, unlike one that always runs its own. */
function takesPeer({ name, peer }: Scenario): boolean {
  const other = { ...peer };
  return withPeerUnderTest(other, () => scenarioNamed(name)?.peer) === other;
}

/** Names the peers of `others`, because the user may have tested the wrong one. */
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
