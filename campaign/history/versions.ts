/** The versions of the code that a history has seen, and what can be said of each. */
import { campaignVersion } from '../journal/compatible.ts';
import { failureBound } from './bound.ts';
import { groupedBy, sum } from './groups.ts';
import type { PastResult } from './past.ts';

/** Code that did not change: what is said of one run of it holds for all. */
export interface Version {
  readonly raftSim: string;
  /** A digest of the peer's sources; null: it is one that comes with raft-sim. */
  readonly code: string | null;
  /** The first commit that had this code, if that is known. */
  readonly commit: string | null;
  /** When its first campaign ended. */
  readonly firstMs: number;
  /** Runs that came to their end, each seed once. */
  readonly runs: number;
  readonly violations: number;
  /** The share of runs that fails is below this, with 95 %, whoever looks when. */
  readonly bound: number;
  /** The names of the situations that it has never reached. */
  readonly missing: readonly string[];
}

/** A version, and its results, the oldest first. */
export interface Campaigns {
  readonly version: Version;
  readonly results: readonly PastResult[];
}

/** By when they ran last: a version may come back. `results`: the oldest first. */
export function versionsOf(results: readonly PastResult[]): readonly Campaigns[] {
  return groupedBy(results, codeOf)
    .map((group) => ({ version: versionOf(group), results: group }))
    .toSorted((a, b) => a.results.at(-1)!.writtenMs - b.results.at(-1)!.writtenMs);
}

/** Without a digest of its sources a peer may change with each commit. */
function codeOf({ engine, peer, commit }: PastResult): string {
  return JSON.stringify([campaignVersion(engine.version), engine.semantics, peer.code ?? commit]);
}

function versionOf(results: readonly PastResult[]): Version {
  const { engine, peer, commit, writtenMs } = results[0]!;
  const distinct = withoutRepeats(results);
  const runs = sum(distinct, ({ totals }) => totals.runs - totals.limits);
  const violations =
    sum(distinct, ({ totals }) => totals.violations) + failuresBeside(distinct, results);
  const reached = reachedIn(results);
  return {
    raftSim: engine.version,
    code: peer.code ?? null,
    commit: commit ?? null,
    firstMs: writtenMs,
    runs,
    violations,
    bound: failureBound(Math.min(violations, runs), runs),
    missing: namesIn(results).filter((name) => !reached.includes(name)),
  };
}

/** The same seed gives the same run, which says nothing new: of results that overlap, one counts. */
function withoutRepeats(results: readonly PastResult[]): readonly PastResult[] {
  const bySeed = results.toSorted(
    (a, b) => Number(a.firstSeed - b.firstSeed) || Number(b.lastSeed - a.lastSeed),
  );
  const kept: PastResult[] = [];
  for (const result of bySeed) {
    const last = kept.at(-1)?.lastSeed ?? -1n;
    if (result.firstSeed > last) kept.push(result);
  }
  return kept;
}

/** Failures of runs that only results beside `distinct` have: they must not be passed over, even if their runs are. */
function failuresBeside(distinct: readonly PastResult[], all: readonly PastResult[]): number {
  const seeds = new Set(all.flatMap(({ failures }) => failures.map(({ seed }) => seed)));
  const isIn = (seed: bigint): boolean =>
    distinct.some(({ firstSeed, lastSeed }) => seed >= firstSeed && seed <= lastSeed);
  return [...seeds].filter((seed) => !isIn(seed)).length;
}

/** The names of the situations that were reached. */
export function reachedIn(results: readonly PastResult[]): readonly string[] {
  return namesIn(results).filter((name) =>
    results.some(({ totals }) => (totals.tally.situations[name] ?? 0) > 0),
  );
}

function namesIn(results: readonly PastResult[]): readonly string[] {
  return [...new Set(results.flatMap(({ totals }) => Object.keys(totals.tally.situations)))];
}
