/** What a peer can meet in `fuzz` and not in a search, whatever the bounds of the search. */
import { freedomsOf } from '../../../contract/freedoms.ts';
import type { Peer } from '../../../contract/peer.ts';
import { readQuorum } from '../../../sim/check/invariants/reads.ts';
import type { RuleFlags } from '../../options/rules.ts';

/** The flags and the transport that decide what can happen in a search. */
export interface SearchWorld extends RuleFlags {
  readonly slow?: true;
  readonly duplicates?: true;
  readonly snapshots?: true;
  readonly unhurried?: true;
  readonly noop: boolean;
  /** Whether messages travel over connections in the search, and whether the project's scenario declares that. */
  readonly connected: boolean;
  readonly isProjectConnected: boolean;
}

/** Describes each omission. Those that a flag would remove come first, with that flag. */
export function omissionsOf(peer: Peer, world: SearchWorld): readonly string[] {
  const { inputs = [], needs = [], options = {} } = peer;
  const { slow, duplicates, snapshots, unhurried, noop, connected } = world;
  const failing = inputs.includes('writeFailed') ? ' or fail' : '';
  const isQuorumNamed = [world.with, world.without].flat().includes(readQuorum.name);
  const varied = Object.entries(options).flatMap(([name, { default: used, tries = [] }]) =>
    tries.some((value) => value !== used) ? name : [],
  );
  return [
    !slow && `writes that take time${failing}, and slow services (--slow)`,
    !duplicates && !connected && 'duplicate messages (--duplicates)',
    !snapshots && 'snapshots that the peer did not request (--snapshots)',
    !unhurried && 'late zero-delay timers (--unhurried)',
    noop ? 'leaders without a no-op (--no-noop)' : 'leaders with a no-op (omit --no-noop)',
    inputs.includes('sendFailed') && !connected && 'broken connections (--scenario connections)',
    inputs.includes('read') && !isQuorumNamed && `${readQuorum.name} (--with '${readQuorum.name}')`,
    connected && !world.isProjectConnected && 'reordered, duplicate and late messages',
    'liveness, so no stall is found',
    'retried requests, and other clients and operations',
    'other batch sizes, timeouts and clock rates',
    'other orders of server ids',
    freedomsOf(peer).length > 0 && 'the freedoms of the contract, such as grouped writes',
    inputs.includes('reconfigure') && 'membership changes, and other initial members',
    inputs.includes('transfer') && 'leadership transfers',
    peer.rejoinsEmpty === true && 'restarts with an empty disk',
    needs.includes('chance') && 'other random numbers',
    varied.length > 0 && `other values of ${varied.join(', ')}`,
  ].filter((text) => text !== false);
}
