/**
 * The script in which a candidate raises the term of one server while the leader still works. If the
 * candidate then fails permanently, only that server's replies can tell the leader of the newer term.
 */
import {
  act,
  elect,
  endWalk,
  filterBy,
  isolate,
  reconnect,
  releaseLate,
  timeOut,
  withLeader,
  type Step,
} from './script.ts';

/** A follower's first timeout may only end its leader's lease. */
const MAX_TIMEOUTS = 3;

export const loneCandidate: Step = withLeader(({ dice, moves }, first, others) => {
  const { peer, config } = moves.world;
  const candidate = config.lostForGood?.[0] ?? dice.pick(others);
  const remaining = [first, ...others].filter((id) => id !== candidate);
  const [leader, followers] = [remaining[0]!, remaining.slice(1)];
  const reached = moves.node(first).configuration.learners[0] ?? dice.pick(followers);
  const propose = act('propose', leader);
  const compact = [isolate(reached), propose, propose, act('snapshot', leader), reconnect];
  const loseRequests: Step = ({ moves: later }) => {
    for (const id of remaining)
      for (let left = later.onLink(candidate, id).length; left > 0; left--)
        later.lose(candidate, id, 0);
  };
  const campaign: Step = ({ moves: later }) =>
    later.node(candidate).view.term > later.node(leader).view.term ? null : [timeOut(candidate)];
  const ending =
    config.lostForGood === undefined
      ? [dice.pick([propose, propose, timeOut(leader)]), releaseLate]
      : [loseRequests, endWalk];
  return [
    elect(leader, null, [
      propose,
      timeOut(leader),
      ...(dice.below(2) === 0 ? compact : []),
      // The followers forget their leader, so they grant a pre-vote. Nobody hears of their timeouts.
      filterBy(() => 'held'),
      ...followers.map(timeOut),
      filterBy(({ envelope, node }) =>
        peer.meanings[envelope!.kind] === 'vote request' && node !== reached ? 'late' : null,
      ),
      ...Array.from({ length: MAX_TIMEOUTS }, () => campaign),
      ...ending,
    ]),
  ];
});
