/**
 * When the disk of a hosted class may fail. A synchronous call returns within its step, so a fault is
 * set up beforehand, and the host of the class decides which calls meet it.
 *
 * When the heal phase begins, every server whose disk is still faulty restarts, even one that has kept
 * working. A repair restores a flipped bit, but not the data that a failed call has lost. In every
 * configuration, a majority of the voters is neither damaged nor permanently down.
 */
import type { DiskFault } from '../../contract/disk-faults.ts';
import type { PeerId } from '../../contract/peer.ts';
import type { Fault } from '../schedule/fault.ts';
import type { World } from './world.ts';

/** Damaged and permanently failed servers together must stay a minority of every configuration. */
export function mayFailDisk(
  { peer, nodes, ledger, config, healed }: World,
  id: PeerId,
  { kind }: DiskFault,
): boolean {
  const wanted = peer.adapterTraits?.diskFaults;
  const { up, disk, bootstrap } = nodes[id]!;
  if (wanted === undefined || healed || disk.fault !== null) return false;
  if (kind !== 'damage') return wanted.errors;
  if (!wanted.damage || up) return false;
  const isOut = (each: PeerId): boolean =>
    each === id ||
    nodes[each]!.disk.fault?.kind === 'damage' ||
    config.lostForGood?.includes(each) === true;
  return [bootstrap, ...[...ledger.configurations, ...nodes].map((each) => each.configuration)]
    .flatMap(({ voters, outgoing }) => [voters, outgoing])
    .every((voters) => !voters.includes(id) || 2 * voters.filter(isOut).length < voters.length);
}

/** Returns false if the fault is not allowed now. */
export function failDisk(world: World, id: PeerId, fault: DiskFault): boolean {
  if (!mayFailDisk(world, id, fault)) return false;
  world.nodes[id]!.disk.fault = fault;
  return true;
}

/** What a fault of the timeline does to the disk of a class. */
export function diskFaultOf({ fault, reason }: Extract<Fault, { kind: 'disk-error' }>): DiskFault {
  const code = reason === 'full' ? 'ENOSPC' : 'EIO';
  return fault ?? { kind: 'write', code, after: 0, count: 1, keptPercent: 0 };
}
