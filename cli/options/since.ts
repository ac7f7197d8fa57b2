/** `--since`: continues after the seeds that the results in a directory have tested. */
import { resolve } from 'node:path';
import { findContinuation, type Continuation } from '../../campaign/history/continuation.ts';
import { readHistory } from '../../campaign/history/history.ts';
import { findUnfixed, type Unfixed } from '../../campaign/history/unfixed.ts';
import { MAX_SEED } from '../../campaign/engine/seeds.ts';
import { describeInputGap } from '../../campaign/journal/compatibility.ts';
import type { FuzzSpec } from '../../campaign/kinds/fuzz/runs.ts';
import { printable, type RaftSimError } from '../../lib/errors.ts';
import { packageVersion } from '../../lib/node/package-version.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { grouped, plural } from '../output/format.ts';
import type { Terminal } from '../output/terminal.ts';
import { usageError } from './parse.ts';
import type { ResumableCampaign } from '../../campaign/kinds/fuzz/journal.ts';

export interface Since extends Continuation {
  readonly directory: string;
  /** Whether the new result is written to the same directory. */
  readonly isKeptThere: boolean;
  /** The earlier failures that are neither fixed nor known. They fail this campaign too. */
  readonly unfixed: Unfixed;
}

export interface SinceRequest {
  readonly scenario: Scenario;
  readonly spec: FuzzSpec;
  /** The directory for the new result. */
  readonly results: string | null;
}

/**
 * Finds the first untested seed. Throws RaftSimError E_USAGE if the seed range has an end, or if
 * shards would write into the history and so start at different seeds.
 */
export function continueSince(directory: string, { scenario, spec, results }: SinceRequest): Since {
  if (spec.lastSeed !== MAX_SEED) {
    throw usageError(`--since needs an open range of seeds, such as --seeds ${spec.firstSeed}..`);
  }
  const isKeptThere = results !== null && resolve(results) === resolve(directory);
  if (isKeptThere && spec.shard !== undefined) {
    throw usageError(
      'with --shard, --results and --since must be different directories',
      'Copy the results there when all shards are done.',
    );
  }
  const history = readHistory(directory);
  const continuation = findContinuation(scenario, spec, history);
  return { ...continuation, directory, isKeptThere, unfixed: findUnfixed(scenario, spec, history) };
}

/** Retries the history of a resumed campaign, if it began with `--since`. */
export function unfixedBefore({
  isInHistory,
  scenario,
  request,
  directory,
  journalName,
}: ResumableCampaign): Unfixed | undefined {
  if (isInHistory !== true) return undefined;
  const history = readHistory(directory);
  const results = history.results.filter(
    ({ path }) => resolve(path) !== resolve(directory, journalName),
  );
  return findUnfixed(scenario, request.spec, { ...history, results });
}

/** Prints the first seed and the reason for it. */
export function printSince(terminal: Terminal, since: Since): void {
  const { directory, firstSeed, previous, unread } = since;
  const start = `starting from seed ${grouped(firstSeed)} (${reasonFor(since)})`;
  terminal.err(printable(`raft-sim: ${directory}: ${start}`, 1_000));
  const doubt = previous && describeInputGap();
  if (doubt !== null) {
    terminal.err(printable(`raft-sim: the verdict covers only the new seeds: ${doubt}`, 500));
  }
  printUnread(terminal, unread);
}

function reasonFor({ previous, outdated, otherScenario, unread }: Since): string {
  if (previous !== null) return 'earlier seeds were tested with the same code';
  if (outdated !== null) {
    const { version } = outdated.engine;
    return version === packageVersion()
      ? 'the code has changed'
      : `raft-sim ${version} ran the earlier seeds, and they may give other runs in this release`;
  }
  if (otherScenario !== null) return `to continue its results, give --scenario ${otherScenario}`;
  return unread.length > 0 ? 'no result can be read' : 'there is no result yet';
}

/** Warns about files of a history that could not be read. */
export function printUnread(terminal: Terminal, unread: readonly RaftSimError[]): void {
  const [first, ...others] = unread;
  if (first === undefined) return;
  const more = others.length === 0 ? '' : ` (and ${plural(others.length, 'other file')})`;
  terminal.err(`raft-sim: skipped${more}: ${first.message}`);
}
