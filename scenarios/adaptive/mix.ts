/**
 * How often the default scenario draws each size of cluster, each kind of run and each addition to a run.
 * `bench/mix/main.ts` fits the first two to the known bugs; see bench/README.md.
 */
import { Sequence, type Seed } from '../../sim/random/choose.ts';

/** The weights of clusters of 1, 2, 3, ... servers. Most bugs need only three, and a small cluster needs fewer events. */
export const SIZE_WEIGHTS = [2, 5, 64, 14, 13, 1, 1] as const;

/** From this size on, a cluster is large: it can overwrite entries that a follower has acknowledged. */
export const LARGE = 5;

export const MAX_WEIGHT = 1_000;

/**
 * The weight of each kind of run in a small cluster and in a large one, from 0 to {@link MAX_WEIGHT}. A seed chooses
 * among the kinds that suit the peer and the cluster, which kinds.ts defines. If you change a weight, most seeds keep
 * their runs.
 */
export const MIX = {
  // These are random walks.
  traffic: [15, 52],
  'traffic with few members': [149, 45],
  macros: [248, 47],
  'macros with few members': [113, 103],
  portfolio: [124, 62],
  // These are walks that follow a script now and then.
  'traffic with absences': [103, 78],
  'traffic with comebacks': [77, 114],
  // These are walks that exist for one script.
  comeback: [9, 39],
  'returning entries': [0, 57],
  overtaking: [31, 26],
  'overtaken snapshot': [28, 34],
  'leaderless write': [19, 62],
  'late snapshot': [13, 74],
  'returning reader': [26, 52],
  'lone candidate': [26, 124],
  // This is a timed run.
  chaos: [19, 31],
  // The weights below are not fitted. This costly kind has the least with which a few hundred seeds include it.
  'left behind': [9, 9],
  // These suit only peers of which few bugs are known.
  calm: [110, 110],
  'overtaken awaits': [170, 170],
  'interrupted vote': [95, 30],
  'busy files': [215, 215],
  'repaired files': [125, 125],
  'quiet files': [100, 100],
  'chaos with clocks': [300, 300],
  'deposed leaders': [600, 600],
  isolations: [100, 100],
} as const satisfies Record<string, readonly [small: number, large: number]>;

export type KindName = keyof typeof MIX;

export type Addition = keyof typeof ADDITION_PPM;

/** The share of the suitable runs that has each addition. Each is absent from some, because some bugs show only without it. */
export const ADDITION_PPM = {
  'late-replies': 750_000,
  'early-read': 500_000,
  'unheard-follower': 500_000,
  'busy-clients': 500_000,
  'all-answers': 900_000,
  'clock-jumps': 500_000,
  'lasting-leader': 900_000,
  'long tail': 500_000,
  'aimed disk faults': 500_000,
  'partial heal': 100_000,
  connections: 100_000,
  'gradual script': 500_000,
  'missed removal': 750_000,
  'missed promotion': 300_000,
} as const;

export function hasAddition(seed: Seed, addition: Addition): boolean {
  return new Sequence(seed, `addition ${addition}`).chance(ADDITION_PPM[addition]);
}
