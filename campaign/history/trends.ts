/**
 * What a history comes to: for each peer, and each way in which its runs are drawn, the days, the versions and the failures.
 */
import type { RaftSimError } from '../../lib/errors.ts';
import { failuresOf, type FailureTrend } from './failures.ts';
import { groupedBy, sum } from './groups.ts';
import type { History, PastResult, RunsAsked } from './past.ts';
import { reachedIn, versionsOf, type Version } from './versions.ts';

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
