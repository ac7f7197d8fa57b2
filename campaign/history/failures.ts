/** The failures of a history, each kind once: since when there has been one, and whether it has gone. */
import { dirname, join } from 'node:path';
import { ENGINE_SEMANTICS } from '../../sim/schedule/file/schedule-file.ts';
import { failureFileName } from '../failures/failure.ts';
import { ERROR } from './bound.ts';
import { groupedBy, sum } from './groups.ts';
import type { PastResult } from './past.ts';
import type { Campaigns, Version } from './versions.ts';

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
