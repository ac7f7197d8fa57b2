/**
 * The script in which a leader loses entries and gets them back, as in Figure 8 of the paper, but
 * without a restart. They then meet whatever it still remembers of them: open requests, waiting
 * clients, caches, or a configuration that it has undone.
 */
import type { PeerId } from '../../../contract/peer.ts';
import {
  act,
  elect,
  filterBy,
  isAboutVotes,
  releaseLate,
  some,
  timeOut,
  withLeader,
  type Filter,
  type Step,
} from './script.ts';

/** The second leader needs a majority without the two servers that hold the entries. */
export const MIN_VOTERS = 5;

/** A random change of membership is often refused, or needs no entry at once. */
const CHANGE_TRIES = 6;

/** Requests changes of membership until the leader appends an entry. */
function reconfigure(leader: PeerId, tries = CHANGE_TRIES): Step {
  return (context) => {
    const before = context.moves.node(leader).view.log.lastIndex;
    const retry: Step = ({ moves }) =>
      tries > 1 && moves.node(leader).view.log.lastIndex === before
        ? [reconfigure(leader, tries - 1)]
        : null;
    return [act('reconfigure', leader), retry];
  };
}

export const returningEntries: Step = withLeader((context, first, others) => {
  if (1 + others.length < MIN_VOTERS) return [];
  const { dice } = context;
  const { peer } = context.moves.world;
  const keeper = dice.pick(others);
  const second = dice.pick(others.filter((id) => id !== keeper));
  /** Apart from votes, only these two servers hear each other. */
  const between =
    (...pair: readonly PeerId[]): Filter =>
    (event, drawn) => {
      const isWithin = pair.includes(event.node) && pair.includes(event.envelope!.from);
      if (isWithin || isAboutVotes(peer, event)) return null;
      return drawn.below(4) === 0 ? 'late' : 'held';
    };
  const withoutSecond: Filter = ({ node, envelope }) =>
    node === second || envelope!.from === second ? 'held' : null;
  const append = (leader: PeerId): Step[] => {
    const propose = act('propose', leader);
    const changes = peer.inputs.includes('reconfigure') && dice.below(2) === 0;
    const more = some(context, 0, 2, [propose, act('read', leader)]);
    return [changes ? reconfigure(leader) : propose, ...more, timeOut(leader)];
  };
  // A leader may step back by only one entry with each heartbeat.
  const replicate = (leader: PeerId): Step[] => [
    act('propose', leader),
    ...some(context, 2, 4, [timeOut(leader)]),
  ];
  // A server that leads again uses the entries and the configuration that have returned.
  const ending = dice.below(3) === 0 ? [elect(first, null, append(first))] : [];
  return [
    // A leader changes the membership only after it has committed an entry of its term.
    act('propose', first),
    timeOut(first),
    filterBy(between(first, keeper)),
    ...append(first),
    elect(second, between(second, first), [
      ...replicate(second),
      elect(keeper, withoutSecond, [...replicate(keeper), ...ending]),
    ]),
    releaseLate,
  ];
});
