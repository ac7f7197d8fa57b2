/** The cluster size of a run. It depends only on the seed, the scenario and the requested range. */
import { below, draw, streamKey, type Seed } from '../../sim/random/choose.ts';

/** An inclusive range of cluster sizes. Each seed selects one. */
export interface PeerRange {
  readonly peersMin: number;
  readonly peersMax: number;
}

/** The members of a scenario that determine its sizes. */
interface Sized {
  readonly sizeWeights?: readonly number[] | undefined;
}

const USUAL_SIZE = 5;

/** The sizes that a scenario runs if the user gives none. */
export function defaultSizes({ sizeWeights }: Sized): PeerRange {
  return sizeWeights === undefined
    ? { peersMin: USUAL_SIZE, peersMax: USUAL_SIZE }
    : { peersMin: 1 + sizeWeights.findIndex((weight) => weight > 0), peersMax: sizeWeights.length };
}

/** The size of the cluster that runs with this seed, by the scenario's weights or else uniformly. */
export function peersOf(
  { peersMin, peersMax }: PeerRange,
  seed: Seed,
  { sizeWeights = [] }: Sized = {},
): number {
  const weightOf = (size: number): number => sizeWeights[size - 1] ?? 1;
  let total = 0;
  for (let size = peersMin; size <= peersMax; size++) total += weightOf(size);
  let rest = below(draw(streamKey(seed, 'cluster-size'), 0), total);
  let size = peersMin;
  while (size < peersMax && (rest -= weightOf(size)) >= 0) size++;
  return size;
}

/** The size of the cluster that runs with this seed if the user gives none. */
export function defaultSize(scenario: Sized, seed: Seed): number {
  return peersOf(defaultSizes(scenario), seed, scenario);
}
