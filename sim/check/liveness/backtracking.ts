/**
 * Recognises a leader that is still searching for the end of a follower's matching log. Figure 2 of
 * the paper lets it step back by one index per heartbeat, which on a long log takes longer than any
 * heal phase, and changes nothing that a server shows.
 *
 * The evidence is that the previous index of the leader's appends keeps reaching new lows, while the
 * follower's log stands still. A leader that is stuck, or that goes round in circles, has no new lows.
 */
import type { PeerId, PeerView, Us } from '../../../contract/peer.ts';
import type { Envelope } from '../../node/envelope.ts';
import { peerName } from '../explain.ts';
import { findLeader, longestElectionUs, type RecoveringWorld } from './liveness.ts';
import { fieldsIn, type Field } from './message-fields.ts';

/** This many new lows in a term count as a search. */
const MIN_STEPS = 3;

/** A search has ended once it has had no new low for this many election timeouts. */
const MAX_PAUSE_ELECTIONS = 2;

/** Matches paths such as `.prevLogIndex`, `.prev.index` and `.prefix_len`. */
const PREVIOUS_INDEX = /\.(?:prev|previous|prefix)[._]?(?:log|entry)?[._]?(?:index|idx|len)/i;

/** What the leader of `term` has sent to one follower. */
interface Search {
  readonly term: number;
  /** The end of the follower's log, and since when it has been there. */
  readonly end: string;
  readonly sinceUs: Us;
  /** The lowest value so far of each number that may be the position of the search. */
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
    // The follower's log has changed, so the search is over. Its count of steps stays, because the
    // follower still needs time to catch up.
    const { steps = 0, stepUs = 0 } = last?.term === term ? last : {};
    return { ...searches, [to]: { term, end, sinceUs: nowUs, lows: {}, steps, stepUs } };
  }
  // Most followers catch up at once, and reading their messages would slow down every run.
  if (nowUs - last.sinceUs < longestElectionUs(world)) return searches;
  const lows = { ...last.lows };
  let isLower = false;
  for (const [name, value] of positionsIn(fieldsIn(world, message), nodes[from]!.view, to)) {
    isLower ||= value < (lows[name] ?? value);
    lows[name] = Math.min(value, lows[name] ?? value);
  }
  const step = isLower && { steps: last.steps + 1, stepUs: nowUs };
  return { ...searches, [to]: { ...last, lows, ...step } };
}

/**
 * Returns the numbers that may tell how far `leader` has stepped back for the follower `to`. If neither
 * a field's name nor the leader's next index identifies the position, every possible index counts.
 */
function positionsIn(append: readonly Field[], leader: PeerView, to: PeerId): [string, number][] {
  const { lastIndex } = leader.log;
  const indices = append.flatMap(([path, value]): [string, number][] =>
    typeof value === 'number' && value <= lastIndex + 1 ? [[path, Math.max(0, value)]] : [],
  );
  const named = indices.filter(([path]) => PREVIOUS_INDEX.test(path));
  if (named.length > 0) return named;
  const { nextIndex = 0, matchIndex = 0 } = leader.progress?.[to] ?? {};
  // A leader that pipelines moves its next index past its log as it sends, which hides the search.
  const isPosition =
    nextIndex > matchIndex + 1 &&
    nextIndex <= lastIndex &&
    indices.some(([, value]) => value === nextIndex - 1 || value === nextIndex);
  return [['nextIndex', nextIndex], ...(isPosition ? [] : indices)];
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
