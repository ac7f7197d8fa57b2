/**
 * The script in which servers miss changes of the membership. It ends a walk, so the recovery meets servers
 * that have a wrong idea of who votes (dissertation §4.2.2 and §4.2.3).
 */
import type { PeerId } from '../../../contract/peer.ts';
import { membersOf } from '../../../sim/check/quorum.ts';
import { serverIds } from '../../../sim/schedule/bootstrap.ts';
import type { Membership } from './actions.ts';
import {
  act,
  currentLeader,
  elect,
  isolate,
  reconnect,
  timeOut,
  withLeader,
  type Context,
  type Step,
} from './script.ts';

/** Asks the leader to give `subject` this place, and lets it announce the commit. */
function change(subject: PeerId, place: Membership): Step {
  return (context) => {
    const leader = currentLeader(context);
    const request: Step = ({ actions, moves }) => actions.move(moves, leader, subject, place);
    return context.moves.node(leader).up ? [request, timeOut(leader)] : null;
  };
}

/** Some voters are removed without hearing of it, and so keep campaigning. The leader may be left alone. */
function missedRemoval({ dice }: Context, leader: PeerId, others: readonly PeerId[]): Step[] {
  const removed = others.length === 0 || dice.below(2) === 0 ? others : [dice.pick(others)];
  return [act('propose', leader), ...removed.flatMap((id) => [isolate(id), change(id, 'none')])];
}

/**
 * A learner misses that it and another server have become voters. Once `lost` has failed, only that
 * other server can lead, and it needs the learner's vote.
 */
function missedPromotion(
  { dice, moves }: Context,
  leader: PeerId,
  lost: readonly PeerId[],
): Step[] {
  const servers = serverIds(moves.size);
  const last = lost[0]!;
  const { configuration, design } = moves.node(leader);
  // With unique ids, a server that is or gets outside the cluster cannot become a voter again.
  const mayReturn = (id: PeerId): boolean =>
    !design['unique-ids'] ||
    (moves.world.peer.learners !== false && membersOf(configuration).includes(id));
  const surviving = servers.filter((id) => !lost.includes(id) && mayReturn(id));
  if (surviving.length < 2) return [];
  const absent = dice.pick(surviving);
  const successor = surviving.find((id) => id !== absent)!;
  const promote = [change(successor, 'voters'), change(absent, 'voters')];
  // A leader may wait for the learner to catch up. Without it as a voter, no Raft could recover.
  const unlessPromoted: Step = ({ moves: later }) =>
    later.node(last).configuration.voters.includes(absent)
      ? null
      : [reconnect, timeOut(last), ...promote];
  return [
    act('propose', leader),
    change(last, 'voters'),
    elect(last, null, [
      act('propose', last),
      ...servers.flatMap((id) => (id === last ? [] : change(id, 'learners'))),
      isolate(absent),
      ...promote,
      unlessPromoted,
    ]),
  ];
}

export const missedChanges: Step = withLeader((context, leader, others) => {
  const { lostForGood } = context.moves.world.config;
  return lostForGood === undefined
    ? missedRemoval(context, leader, others)
    : missedPromotion(context, leader, lostForGood);
}, 0);
