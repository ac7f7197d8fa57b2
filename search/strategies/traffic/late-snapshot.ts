/**
 * The script in which a follower turns out not to need the snapshot that was sent to it. The snapshot arrives
 * after the follower has committed more, and often before its service has applied that.
 */
import { NONE, type PeerId } from '../../../contract/peer.ts';
import type { SimEvent } from '../../../sim/node/events.ts';
import {
  act,
  endStalls,
  filterBy,
  releaseLate,
  some,
  timeOut,
  withLeader,
  type Step,
} from './script.ts';

function deliverOldest(from: PeerId, to: PeerId): Step {
  return ({ moves }) => moves.deliver(from, to, 0);
}

export const lateSnapshot: Step = withLeader((context, leader, others) => {
  const { meanings } = context.moves.world.peer;
  const follower = context.dice.pick(others);
  const slow = context.dice.pick([follower, follower, NONE]);
  const [propose, heartbeat] = [act('propose', leader), timeOut(leader)];
  const isSnapshot = ({ envelope }: SimEvent): boolean => meanings[envelope!.kind] === 'snapshot';
  return [
    heartbeat,
    ({ delays }) => void (delays.slowService = slow),
    // A heartbeat overtakes these entries, so the follower first rejects it and then stores them.
    filterBy(({ node }) => (node === follower ? 'held' : null)),
    ...some(context, 1, 2, [propose]),
    filterBy(({ envelope }) => (envelope!.from === follower ? 'late' : null)),
    heartbeat,
    ({ moves }) => moves.onLink(leader, follower).map(() => deliverOldest(leader, follower)),
    act('snapshot', leader),
    // The leader hears only of the rejection.
    filterBy((event) => (isSnapshot(event) ? 'held' : null)),
    deliverOldest(follower, leader),
    heartbeat,
    releaseLate,
    ...some(context, 1, 2, [propose]),
    heartbeat,
    ({ moves }) =>
      moves.deliver(leader, follower, moves.onLink(leader, follower).findLastIndex(isSnapshot)),
    endStalls,
  ];
});
