/**
 * Recognises a leader that is still searching for the end of a follower's matching log. Figure 2 of
 * the paper lets it step back by one index per heartbeat, which on a long log takes longer than any
 * heal phase, and changes nothing that a server shows.
 *
 * The evidence is in the leader's appends: one of their numbers keeps reaching new lows, while the
 * follower's log stands still. A leader that is stuck, or that goes round in circles, has no new lows.
 */
import type { PeerId, PeerView, Us } from '../../../contract/peer.ts';
import type { Envelope } from '../../node/envelope.ts';
import { peerName } from '../explain.ts';
import { findLeader, longestElectionUs, type RecoveringWorld } from './liveness.ts';

/** This many new lows in a term count as a search. */
const MIN_STEPS = 3;

/** A search has ended once it has had no new low for this many election timeouts. */
const MAX_PAUSE_ELECTIONS = 2;

/** What the leader of `term` has sent to one follower. */
interface Search {
  readonly term: number;
  /** The end of the follower's log, and since when it has been there. */
  readonly end: string;
  readonly sinceUs: Us;
  /** The lowest number so far after each word of an append's description. */
  readonly lows: Readonly<Record<string, number>>;
  /** How many appends had a new low, and when the last of them was sent. */
  readonly steps: number;
  readonly stepUs: Us;
}

/** The searches of a heal phase, by follower. It is immutable, so a checkpoint may share it. */
export type Searches = Readonly<Record<PeerId, Search>>;

function endOf({ log }: PeerView): string {
  return `${log.lastIndex}/${log.lastTerm}`;
}

/** Returns the searches after `envelope` has been sent. */
export function followSearches(
  world: RecoveringWorld,
  searches: Searches,
  { from, to, kind, message }: Envelope,
): Searches {
  const { peer, nodes, nowUs } = world;
  const meaning = peer!.meanings?.[kind];
  if (meaning !== 'append' && meaning !== 'heartbeat') return searches;
  const { role, term, log } = nodes[from]!.view;
  const theirs = nodes[to]!.view;
  if (role !== 'leader') return searches;
  if (theirs.log.lastIndex === log.lastIndex && theirs.log.lastTerm === log.lastTerm)
    return searches;
  const end = endOf(theirs);
  const last = searches[to];
  if (last?.term !== term || last.end !== end) {
    // The steps are kept, because a search that has only just ended still explains a delay.
    const { steps = 0, stepUs = 0 } = last?.term === term ? last : {};
    return { ...searches, [to]: { term, end, sinceUs: nowUs, lows: {}, steps, stepUs } };
  }
  // Most followers catch up at once, and describing their messages would slow down every run.
  if (nowUs - last.sinceUs < longestElectionUs(world)) return searches;
  const lows = { ...last.lows };
  let isLower = false;
  for (const [name, value] of numbersIn(peer!.describe!(message))) {
    if (value > log.lastIndex + 1) continue;
    isLower ||= value < (lows[name] ?? value);
    lows[name] = Math.min(value, lows[name] ?? value);
  }
  const step = isLower && { steps: last.steps + 1, stepUs: nowUs };
  return { ...searches, [to]: { ...last, lows, ...step } };
}

/** Returns the first number after each word of `text`. Negative numbers are no indices. */
function numbersIn(text: string): Map<string, number> {
  const numbers = new Map<string, number>();
  for (const [, word, digits] of text.matchAll(/([a-z_]*)[^\w]*?(-?\d+)/gi)) {
    if (!numbers.has(`#${word}`)) numbers.set(`#${word}`, Math.max(0, Number(digits)));
  }
  return numbers;
}

/** Says which follower the present leader is still searching for, or returns null. */
export function describeSearch(world: RecoveringWorld, searches: Searches): string | null {
  const leader = world.nodes[findLeader(world)]!;
  const sinceUs = world.nowUs - MAX_PAUSE_ELECTIONS * longestElectionUs(world);
  const found = Object.entries(searches).find(
    ([, { term, steps, stepUs }]) =>
      term === leader.view.term && steps >= MIN_STEPS && stepUs >= sinceUs,
  );
  if (found === undefined) return null;
  return `${peerName(leader.id)} was still stepping back through its log to find where that of ${peerName(Number(found[0]))} matches`;
}
