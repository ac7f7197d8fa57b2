/**
 * What a history comes to: for each peer, and each way in which its runs are drawn, the days, the versions and the failures.
 */
import { dirname, join } from 'node:path';
import type { RaftSimError } from '../../lib/errors.ts';
import { ENGINE_SEMANTICS } from '../../sim/schedule/file/schedule-file.ts';
import { failureFileName } from '../failures/failure.ts';
import { campaignVersion } from '../journal/compatibility.ts';
import { failureBound, ERROR } from './bound.ts';
import type { History, PastResult, RunsAsked } from './history.ts';

export interface Trends {
  /** The one that ran last comes first. */
  readonly trends: readonly Trend[];
  readonly unread: readonly RaftSimError[];
}

export interface Trend {
  readonly peer: string;
  readonly asked: RunsAsked;
  readonly results: number;
  readonly runs: number;
  readonly events: number;
  /** Those on which a campaign ended, the first one first. */
  readonly days: readonly Day[];
  /** The newest last. */
  readonly versions: readonly Version[];
  /** Those that the newest version has come first. */
  readonly failures: readonly FailureTrend[];
}

export interface Day {
  /** `2026-12-20`, in UTC. */
  readonly date: string;
  readonly runs: number;
  readonly events: number;
  readonly violations: number;
  /** Of all machines, one after the other. */
  readonly elapsedMs: number;
  /** The names of the situations that were reached. */
  readonly reached: readonly string[];
}

export function trendsOf({ results, unread }: History): Trends {
  const groups = groupedBy(results, ({ peer, runs }) => JSON.stringify([peer.name, runs]));
  const trends = groups.toSorted((a, b) => b.at(-1)!.writtenMs - a.at(-1)!.writtenMs);
  return { trends: trends.map((group) => trendOf(group)), unread };
}

function trendOf(results: readonly PastResult[]): Trend {
  const { peer, runs: asked } = results[0]!;
  const campaigns = versionsOf(results);
  return {
    peer: peer.name,
    asked,
    results: results.length,
    runs: sum(results, ({ totals }) => totals.runs),
    events: sum(results, ({ totals }) => totals.events),
    days: groupedBy(results, dateOf).map((group) => dayOf(group)),
    versions: campaigns.map(({ version }) => version),
    failures: failuresOf(campaigns),
  };
}

function dayOf(results: readonly PastResult[]): Day {
  return {
    date: dateOf(results[0]!),
    runs: sum(results, ({ totals }) => totals.runs),
    events: sum(results, ({ totals }) => totals.events),
    violations: sum(results, ({ totals }) => totals.violations),
    elapsedMs: sum(results, ({ elapsedMs }) => elapsedMs),
    reached: reachedIn(results),
  };
}

function dateOf({ writtenMs }: PastResult): string {
  return new Date(writtenMs).toISOString().slice(0, 10);
}

/** The versions of the code that a history has seen, and what can be said of each. */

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

/** The failures of a history, each kind once: since when there has been one, and whether it has gone. */

export interface FailureTrend {
  readonly signature: string;
  readonly property: string;
  readonly kind: string;
  readonly first: Sighting;
  readonly last: Sighting;
  /** How many runs it took to meet it, on average. */
  readonly took: number;
  /** Null: the newest version has it. */
  readonly gone: Gone | null;
}

export interface Sighting {
  readonly atMs: number;
  readonly seed: bigint;
  readonly version: Version;
  /** Where the campaign has left its schedule file. */
  readonly file: string;
}

export interface Gone {
  /** The first version without it. */
  readonly since: Version;
  /** How many runs there have been without it, of that version and those behind it. */
  readonly runs: number;
  /** How likely it is that it would not have been met in so many runs, had nothing changed. */
  readonly luck: number;
  /** Whether that is unlikely enough to say so. */
  readonly isMended: boolean;
}

interface Met extends Sighting {
  readonly signature: string;
  readonly property: string;
  readonly kind: string;
  readonly campaigns: Campaigns;
}

/** `versions`: the newest last. Failures that it has come first, then those that may have gone. */
export function failuresOf(versions: readonly Campaigns[]): readonly FailureTrend[] {
  const met = versions.flatMap((campaigns) => metIn(campaigns));
  return groupedBy(withCurrentSignatures(met), ({ signature }) => signature)
    .map((sightings) => failureOf(sightings, versions))
    .toSorted((a, b) => rank(a) - rank(b) || b.last.atMs - a.last.atMs);
}

/**
 * Older engines computed other signatures, so a failure that persists would be reported as fixed.
 * An old signature that never recurs is matched to the latest failure of the same invariant.
 */
function withCurrentSignatures(met: readonly Met[]): readonly Met[] {
  return met.map((old) => {
    if (semanticsOf(old) >= ENGINE_SEMANTICS) return old;
    const newer = met.filter(
      (each) => each.property === old.property && semanticsOf(each) > semanticsOf(old),
    );
    const match = newer.find(({ signature }) => signature === old.signature) ?? newer.at(-1) ?? old;
    return { ...old, signature: match.signature };
  });
}

function semanticsOf({ campaigns }: Met): number {
  return campaigns.results[0]!.engine.semantics;
}

function metIn(campaigns: Campaigns): readonly Met[] {
  const { version, results } = campaigns;
  return results.flatMap(({ failures, writtenMs: atMs, path }) =>
    failures.map((note) => {
      const file = join(dirname(path), failureFileName(note.property, note.hash));
      return { ...note, atMs, version, campaigns, file };
    }),
  );
}

function rank({ gone }: FailureTrend): number {
  if (gone === null) return 0;
  return gone.isMended ? 2 : 1;
}

function failureOf(met: readonly Met[], versions: readonly Campaigns[]): FailureTrend {
  const inOrder = met.toSorted((a, b) => a.atMs - b.atMs);
  const [first, last] = [inOrder[0]!, inOrder.at(-1)!];
  const { signature, property, kind } = last;
  const having = versions.filter((each) => met.some(({ campaigns }) => campaigns === each));
  const runs = sum(
    having.flatMap(({ results }) => results),
    (result) => runsUntil(signature, result),
  );
  // A seed that was run again has not met it once more.
  const times = groupedBy(met, ({ seed, campaigns }) => {
    return `${versions.indexOf(campaigns)} ${seed}`;
  }).length;
  const newer = versions.slice(versions.indexOf(having.at(-1)!) + 1);
  return {
    signature,
    property,
    kind,
    first: sightingOf(first),
    last: sightingOf(last),
    took: Math.round(runs / times),
    gone: newer.length === 0 ? null : goneIn(newer, runs, times),
  };
}

function sightingOf({ atMs, seed, version, file }: Met): Sighting {
  return { atMs, seed, version, file };
}

/** A campaign notes the first run of each kind of failure: what comes behind that says nothing of it. */
function runsUntil(signature: string, { failures, firstSeed, totals }: PastResult): number {
  const note = failures.find((each) => each.signature === signature);
  return note === undefined ? totals.runs : Number(note.seed - firstSeed) + 1;
}

/**
 * Had nothing changed, the sightings could lie anywhere among all runs. That all of them lie among the first `before` has this
 * probability: a failure met once in 1,000 runs must stay away for 19,000.
 */
function goneIn(newer: readonly Campaigns[], before: number, times: number): Gone {
  const runs = sum(newer, ({ version }) => version.runs);
  const luck = (before / (before + runs)) ** times;
  return { since: newer[0]!.version, runs, luck, isMended: luck <= ERROR };
}

/** Lists taken apart, and added up. */

/** In the order in which the first of each group comes. */
export function groupedBy<T>(
  all: readonly T[],
  keyOf: (one: T) => string,
): readonly (readonly T[])[] {
  const groups = new Map<string, T[]>();
  for (const one of all) {
    const key = keyOf(one);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [one]);
    else group.push(one);
  }
  return [...groups.values()];
}

export function sum<T>(all: readonly T[], valueOf: (one: T) => number): number {
  return all.reduce((total, one) => total + valueOf(one), 0);
}
