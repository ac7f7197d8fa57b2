/** The cluster size of a run. It depends only on the seed, the scenario, its peer and the requested range. */
import type { Peer } from '../../contract/peer.ts';
import { below, draw, streamKey, type Seed } from '../../sim/random/choose.ts';

/** An inclusive range of cluster sizes. Each seed selects one. */
export interface PeerRange {
  readonly peersMin: number;
  readonly peersMax: number;
}

/** The members of a scenario that determine its sizes. */
interface Sized {
  readonly sizeWeights?: readonly number[] | undefined;
  readonly peer?: Pick<Peer, 'minVoters'>;
}

const USUAL_SIZE = 5;

/** The sizes that a scenario runs if the user gives none. None has fewer servers than its peer needs voters. */
export function defaultSizes({ sizeWeights, peer }: Sized): PeerRange {
  const least =
    sizeWeights === undefined ? USUAL_SIZE : 1 + sizeWeights.findIndex((weight) => weight > 0);
  const peersMin = Math.max(least, peer?.minVoters ?? 1);
  return { peersMin, peersMax: Math.max(peersMin, sizeWeights?.length ?? USUAL_SIZE) };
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
