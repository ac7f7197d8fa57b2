/**
 * The script in which a leader serves reads, is replaced, and leads again. It then holds a write of its
 * successor without knowing that it is committed, and gets a read before its own first commit.
 */
import {
  act,
  elect,
  filterBy,
  onlyVotes,
  releaseLate,
  some,
  timeOut,
  withLeader,
  type Filter,
  type Step,
} from './script.ts';

export const returningReader: Step = withLeader((context, first, others) => {
  const second = context.dice.pick(others);
  const rest = others.filter((id) => id !== second);
  // With the successor, these are a bare majority. The others can confirm a read while they reject an append.
  const holders = [first, ...rest].slice(0, (others.length + 1) >> 1);
  const hidesCommit: Filter = ({ node, envelope }) => {
    if (node === second) return 'late';
    return envelope!.from !== second || holders.includes(node) ? null : 'held';
  };
  const read = act('read', first);
  return [
    act('propose', first),
    timeOut(first),
    ...some(context, 1, 2, [read]),
    timeOut(first),
    elect(second, null, [
      timeOut(second),
      filterBy(hidesCommit),
      act('propose', second),
      timeOut(second),
      // The successor commits the write and answers its client, but can tell no server.
      ({ actions, moves }) => actions.partition(moves, second, 'mute', false),
      releaseLate,
      elect(first, onlyVotes(context), [
        read,
        ...some(context, 0, 2, [read, timeOut(first)]),
        releaseLate,
      ]),
    ]),
  ];
});
