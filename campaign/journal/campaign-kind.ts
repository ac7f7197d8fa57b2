/**
 * Campaigns that machines can share. Each part leaves a file with what was asked for and what it came to; a kind of campaign
 * says which fields these have, and how two outcomes add up. All else is the same for all kinds.
 */
import type { z } from 'zod';
import { isKept } from '../engine/campaign.ts';
import type { LimitNote } from '../engine/kind.ts';
import type { Shard } from '../engine/shard.ts';

/** Kinds by the commands that run them. */
export const PART_NAMES = ['fuzz', 'coverage', 'lab', 'bugs', 'crash-points'] as const;

export type PartName = (typeof PART_NAMES)[number];

/** `Q` is what was asked for, `S` what came of it. Plain data. */
export interface PartKind<Q, S> {
  readonly name: PartName;
  /** Both as they are in files, where seeds are decimal texts. */
  readonly request: z.ZodType<Q>;
  readonly done: z.ZodType<S>;
  /** What goes into files, where that is not the data as it is. */
  requestJson?(request: Q): object;
  doneJson?(state: S): object;
  /** Throws RaftSimError (E_SCHEMA) at the first field that contradicts another. */
  check(request: Q, state: S, source: string): void;
  /** Which part of the campaign was asked for; undefined: all of it. */
  shardOf(request: Q): Shard | undefined;
  withShard(request: Q, shard: Shard | undefined): Q;
  /** How many runs, hunts or crash points were asked for here; null: as many as there is time for. */
  sizeOf(request: Q): bigint | null;
  readonly nothing: S;
  /**
   * Both taken together; in any order it comes to the same. `directory`: where the files of the failures in `more` are, unless
   * these say so themselves.
   */
  add(sum: S, more: S, from: { readonly request: Q; readonly directory: string }): S;
}

/** What is kept of a failure: enough to look into it again. */
export interface Found {
  /** Failures with the same signature are taken for one. */
  readonly signature: string;
  /** Where its files are, of merged results. */
  readonly directory?: string | undefined;
}

type Order<T> = (a: T, b: T) => number;

/** The first failure of each signature, in order: one machine would have told that one. */
export function firstOfEach<F extends Found>(
  known: readonly F[],
  more: readonly F[],
  directory: string,
  order: Order<F>,
): readonly F[] {
  const first = new Map(known.map((each) => [each.signature, each]));
  for (const each of more) {
    const before = first.get(each.signature);
    if (before === undefined || order(each, before) < 0) {
      first.set(each.signature, { ...each, directory: each.directory ?? directory });
    }
  }
  return [...first.values()].toSorted(order);
}

/** Of runs that were cut short, those that one machine would have kept. */
export function firstLimits(
  known: readonly LimitNote[],
  more: readonly LimitNote[],
  order: Order<LimitNote>,
): readonly LimitNote[] {
  const kept: LimitNote[] = [];
  for (const note of [...known, ...more].toSorted(order)) if (isKept(note, kept)) kept.push(note);
  return kept;
}

export function bySeed(a: { readonly seed: bigint }, b: { readonly seed: bigint }): number {
  return a.seed < b.seed ? -1 : a.seed > b.seed ? 1 : 0;
}
