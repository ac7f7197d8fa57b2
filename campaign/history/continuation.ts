/** Where a campaign goes on that runs again and again, each time with new seeds, for as long as the code stays the same. */
import { RaftSimError } from '../../lib/errors.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { MAX_SEED } from '../engine/seeds.ts';
import { readTextFile } from '../../project/files/read-text.ts';
import { thisEngine } from '../../project/files/version.ts';
import { checkFuzz, fuzzPart } from '../kinds/fuzz/definition.ts';
import { isCompatibleVersion } from '../journal/compatibility.ts';
import { parseJournal } from '../journal/file.ts';
import { testedPeer } from '../journal/writer.ts';
import { isAlive } from '../journal/ownership.ts';
import type { FuzzSpec } from '../kinds/fuzz/runs.ts';
import { rulesKey, type History, type PastResult } from './history.ts';

export interface Continuation {
  readonly firstSeed: bigint;
  /** The result that it goes on behind; null: there is none of this code. */
  readonly behind: PastResult | null;
  /** Whether there are results of the same runs, but of other code. */
  readonly isOtherCode: boolean;
  /** Results that cannot be read, and why. */
  readonly unread: readonly RaftSimError[];
}

/**
 * The first seed from that of `spec` on that lies behind all that the same code has done. Throws RaftSimError E_USAGE while
 * another process adds to the same history.
 */
export function continuationOf(scenario: Scenario, spec: FuzzSpec, history: History): Continuation {
  const { results } = history;
  const unread = [...history.unread];
  const alike = results
    .filter((result) => isAlike(result, scenario, spec) && nextOf(result) <= MAX_SEED)
    .toSorted((a, b) => (nextOf(a) > nextOf(b) ? -1 : 1));
  // Without a digest of its sources, and with options of a configuration file, only runs tell what code it was.
  const behind = alike.find((result) => isSameCode(result, unread)) ?? null;
  if (behind !== null && !behind.ended && isAlive(behind.owner)) throw running(behind);
  const next = behind === null ? 0n : nextOf(behind);
  return {
    firstSeed: next > spec.firstSeed ? next : spec.firstSeed,
    behind,
    isOtherCode:
      behind === null &&
      results.some(
        ({ path, runs }) => isAsked(runs, spec) && !unread.some(({ source }) => source === path),
      ),
    unread,
  };
}

function isAlike({ engine, peer, runs }: PastResult, scenario: Scenario, spec: FuzzSpec): boolean {
  const tested = testedPeer(scenario.peer);
  const { semantics } = thisEngine();
  return (
    isCompatibleVersion(engine.version) &&
    engine.semantics === semantics &&
    peer.name === tested.name &&
    peer.code === tested.code &&
    isAsked(runs, spec)
  );
}

function isAsked(runs: PastResult['runs'], spec: FuzzSpec): boolean {
  return (
    runs.scenario === spec.scenario &&
    runs.peersMin === spec.peersMin &&
    runs.peersMax === spec.peersMax &&
    runs.rules === rulesKey(spec.rules)
  );
}

/**
 * The first seed of a campaign behind that of `result`. Parts of one without an end lie far apart: the next one begins so
 * much later as the part has done, so that each of its parts, however many, lies behind.
 */
function nextOf({ request, lastSeed, totals }: PastResult): bigint {
  const isEndless = request.lastSeed === MAX_SEED;
  return isEndless ? request.firstSeed + BigInt(totals.runs) : lastSeed + 1n;
}

/** Whether the first and the last run still come out the same. Adds to `unread` if it cannot tell. */
function isSameCode({ path }: PastResult, unread: RaftSimError[]): boolean {
  try {
    checkFuzz(parseJournal(readTextFile(path, 'the result of a campaign'), path, fuzzPart), path);
    return true;
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    if (error.code !== 'E_DIVERGED' && error.code !== 'E_OTHER_ENGINE') unread.push(error);
    return false;
  }
}

function running({ path, owner: { pid } }: PastResult): RaftSimError {
  return new RaftSimError('E_USAGE', {
    source: path,
    found: `a campaign that is running, as process ${pid}`,
    expected: 'one that has ended, to go on behind it',
    hint: 'Let it finish, or stop it; use --jobs to have more workers.',
  });
}
