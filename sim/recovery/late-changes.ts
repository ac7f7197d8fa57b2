/**
 * A leader may hold a membership change, for example until a new server has caught up (dissertation §4.2.1).
 * The change may then begin after the recovery has chosen its quorum or its request, and invalidate that choice.
 *
 * A request that it overtakes may remain unmet, and the run is excused. If it makes the healthy quorum of a
 * partial heal insufficient, that quorum need not serve.
 */
import type { Configuration, PeerId } from '../../contract/peer.ts';
import { isQuorum, isSameConfiguration } from '../check/quorum.ts';
import type { NodeFacts, OpenRequest } from '../node/node.ts';

/** Whether `leader` now needs a server outside `quorum`, or is removing one of its members. */
export function isOutgrown(leader: NodeFacts, quorum: readonly PeerId[]): boolean {
  const { configuration, design } = leader;
  return (
    !quorum.every((id) => configuration.voters.includes(id)) ||
    !isQuorum(configuration, (id) => quorum.includes(id), design.quorums?.progress)
  );
}

/** Returns the membership changes among `requests` that had no answer, and do not ask for `committed`. */
export function pendingChanges(
  requests: readonly OpenRequest[],
  committed: Configuration,
): OpenRequest[] {
  return requests.filter(
    ({ wanted, sinceStep }) =>
      wanted !== undefined && sinceStep < Infinity && !isSameConfiguration(wanted, committed),
  );
}

/** Whether `leader` has the configuration that one of `changes` asks for, or the joint one that leads to it. */
export function hasBegunAny(leader: NodeFacts, changes: readonly OpenRequest[]): boolean {
  const target = { ...leader.configuration, outgoing: [] };
  return changes.some(({ wanted }) => isSameConfiguration(wanted!, target));
}
