/**
 * The end of a run in which the cluster has recovered, for a peer whose replies are checked. What its
 * own store holds is read back, and the calls that are still open get time to return.
 */
import { NONE, type Us } from '../../contract/peer.ts';
import {
  callsReturn,
  findOpenCall,
  hangingCall,
  PATIENCE_ELECTIONS,
} from '../check/liveness/calls-return.ts';
import { findLeader, longestElectionUs, patienceUs } from '../check/liveness/liveness.ts';
import type { Violation } from '../check/violation.ts';
import type { World } from '../world/world.ts';
import { intervene } from './intervene.ts';

/** The service derives a read from its id, so this many ids are tried to find one for each key. */
const READ_BACK_IDS = 64;

/** A failover ends after this many polls, or once this many have found a leader and read from it. */
const FAILOVER = { polls: 8, reads: 2 };

export interface LastCalls {
  /** When the wait began. It covers the calls that had begun by then. */
  readonly sinceUs: Us;
  /** Set once the leader has been restarted: the polls since, and those at which a leader was asked. */
  readonly failover?: { readonly polls: number; readonly reads: number };
}

/** Whether the run checks Calls Return. */
export function awaitsReturns({ peer, checker }: World): boolean {
  const isDisabled = checker.unwatched.some(({ name }) => name === callsReturn.name);
  return peer.acknowledges !== undefined && !isDisabled;
}

/**
 * Begins the wait, or returns null if the run can end now. A call that has only just begun is no
 * reason to wait, so most runs of a correct peer take no longer.
 */
export function beginLastCalls(world: World): LastCalls | null {
  const { config, nowUs, peer } = world;
  if (peer.adapterTraits?.ownStore !== undefined) readBack(world);
  else if (!awaitsReturns(world)) return null;
  else if (askCandidates(world)) return { sinceUs: nowUs };
  else if (findOpenCall(world, nowUs - config.raft.electionTimeoutMaxUs) === undefined) return null;
  return { sinceUs: nowUs };
}

/**
 * Asks each server that still campaigns for a transfer, and returns whether there is one. Other
 * transfers go to leaders. A server that has missed its own removal campaigns for ever, so only there
 * does it show if a candidate leaves such a call waiting (hashicorp/raft#413).
 */
function askCandidates(world: World): boolean {
  const { nodes, peer } = world;
  const to = findLeader(world);
  if (
    peer.adapterTraits?.awaitsTransfers !== true ||
    !peer.inputs.includes('transfer') ||
    to === NONE
  )
    return false;
  const candidates = nodes.filter(({ up, view }) => up && view.role === 'candidate');
  for (const { id } of candidates)
    intervene(world, { kind: 'ask', node: id, request: { type: 'transfer', to } });
  return candidates.length > 0;
}

/**
 * Continues a run whose calls have returned, or returns null if it can end. A store usually answers
 * only at the leader, so one that was restored wrongly from a snapshot shows only when another server
 * leads. Unless the states are compared directly, the leader is restarted and the store is read again.
 */
export function failOver(world: World, { failover }: LastCalls): LastCalls | null {
  const { nodes, peer } = world;
  const node = findLeader(world);
  // This is a fault again, so no call is awaited from here on.
  const sinceUs = -1;
  if (failover !== undefined) {
    const { polls, reads } = failover;
    if (polls === FAILOVER.polls || reads === FAILOVER.reads) return null;
    readBack(world);
    return { sinceUs, failover: { polls: polls + 1, reads: reads + Number(node !== NONE) } };
  }
  const isHidden =
    peer.adapterTraits?.ownStore !== undefined &&
    peer.adapterTraits.hidden?.['applied states'] !== undefined;
  if (!isHidden || node === NONE) return null;
  if (!nodes.some(({ up, view }) => up && view.log.snapshotIndex > 0)) return null;
  intervene(world, { kind: 'crash', node });
  intervene(world, { kind: 'boot', node }, 1);
  return { sinceUs, failover: { polls: 0, reads: 0 } };
}

/** Asks the leader for one read of each part of the store that the history has used. */
function readBack(world: World): void {
  const history = world.ledger.history!;
  const { service } = history;
  const node = findLeader(world);
  if (node === NONE) return;
  const parts = new Set(history.operations.map(({ input }) => service.part?.(input)));
  for (let number = 1; number <= READ_BACK_IDS && parts.size > 0; number++) {
    const id = `final.${number}`;
    if (!parts.delete(service.part?.(history.inputOf(id)))) continue;
    intervene(world, { kind: 'ask', node, request: { type: 'read', id } });
  }
}

/** Returns null if all calls have returned, and the violation if one has had its time to do so. */
export function pollLastCalls(world: World, { sinceUs }: LastCalls): Violation | 'waiting' | null {
  const { nowUs } = world;
  const call = awaitsReturns(world) ? findOpenCall(world, sinceUs) : undefined;
  if (call === undefined) return null;
  return nowUs - sinceUs < patienceUs(world.config, PATIENCE_ELECTIONS * longestElectionUs(world))
    ? 'waiting'
    : hangingCall(call, nowUs - sinceUs);
}
