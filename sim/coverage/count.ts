/** Counts events in the cells of the coverage matrix: one increment per event, no allocation. */
import type { OptionalInput, PeerId, PeerView, Role, TimerMeaning } from '../../contract/index.ts';
import type { LogImage } from '../node/log-image.ts';
import type { NodeFacts } from '../node/node.ts';
import { OTHER_EVENTS, LOG_RELATIONS, type LogRelation } from './catalogue.ts';
import type { Tally } from './tally.ts';

export const PROPOSE = otherEvent('propose');
export const PERSISTED = otherEvent('persisted');
export const APPLIED = otherEvent('applied');
export const SNAPSHOT = otherEvent('snapshot');
export const CRASH = otherEvent('crash');
export const RESTART = otherEvent('restart');

function otherEvent(name: (typeof OTHER_EVENTS)[number]): number {
  return OTHER_EVENTS.indexOf(name);
}

function placeOf(role: Role): number {
  return role === 'follower' ? 0 : role === 'candidate' ? 1 : 2;
}

/** The part of the simulation that `countMessage` reads. */
export interface Counted {
  readonly tally: Tally;
  /** Must already have recorded the message. */
  readonly arrivals: { readonly latestTerm: number };
  readonly nodes: readonly { readonly memory: LogImage }[];
}

/** Counts a message of this kind that `node` is about to handle. */
export function countMessage(
  { tally, arrivals, nodes }: Counted,
  node: NodeFacts,
  from: PeerId,
  kind: number,
): void {
  const { catalogue, cells } = tally;
  if (catalogue === null) return;
  const { view } = node;
  const { latestTerm } = arrivals;
  const log = compareLogs(nodes[from]!.memory, node.memory);
  const role = placeOf(view.role);
  if (latestTerm !== 0) {
    const term = latestTerm === view.term ? 1 : latestTerm < view.term ? 0 : 2;
    cells[catalogue.ofMessage(kind, role, term, log)]!++;
    return;
  }
  // A message that claims no term counts as current, unless that would hit an impossible cell.
  const cell = catalogue.ofMessage(kind, role, catalogue.terms.length === 1 ? 0 : 1, log);
  if (catalogue.cells[cell]?.status !== 'impossible') cells[cell]!++;
}

/**
 * Counts a timer that fires. A peer may share one timer between the roles, or never cancel its
 * timers, so a timer that has no use in the server's role reaches no cell.
 */
export function countTimer(
  { catalogue, cells }: Tally,
  { view }: { readonly view: PeerView },
  meaning: TimerMeaning | null,
): void {
  if (catalogue === null) return;
  const cell = catalogue.ofTimer(meaning, placeOf(view.role));
  if (catalogue.cells[cell]?.status !== 'impossible') cells[cell]!++;
}

/**
 * Counts one of the events above, such as CRASH. For a restart, the view must still be that of the
 * crashed incarnation.
 */
export function countOther(
  { catalogue, cells }: Tally,
  { view }: { readonly view: PeerView },
  event: number,
): void {
  if (catalogue !== null) cells[catalogue.ofOther(event, placeOf(view.role))]!++;
}

/** Counts an optional input. */
export function countInput(
  { catalogue, cells }: Tally,
  { view }: { readonly view: PeerView },
  input: OptionalInput,
): void {
  if (catalogue !== null) cells[catalogue.ofInput(input, placeOf(view.role))]!++;
}

const BEHIND = place('behind');
const EQUAL = place('equal');
const AHEAD = place('ahead');
const CONFLICT = place('conflict');

function place(name: LogRelation): number {
  return LOG_RELATIONS.indexOf(name);
}

/**
 * Compares the sender's log with the receiver's in constant time and returns a position in
 * `LOG_RELATIONS`: `behind` if it is a proper prefix, `ahead` if it is an extension, and `conflict`
 * if neither log is a prefix of the other.
 *
 * By Log Matching, the last entry of the shorter log decides. If the longer log has compacted that
 * index, the shorter one counts as a prefix.
 */
export function compareLogs(sender: LogImage, receiver: LogImage): number {
  const end = sender.lastIndex;
  const ownEnd = receiver.lastIndex;
  if (end === ownEnd) return agreesWith(sender, end, receiver) ? EQUAL : CONFLICT;
  if (end < ownEnd) return agreesWith(sender, end, receiver) ? BEHIND : CONFLICT;
  return agreesWith(receiver, ownEnd, sender) ? AHEAD : CONFLICT;
}

/** Whether `longer` holds or has compacted the last entry of `shorter`, which is at `end`. */
function agreesWith(shorter: LogImage, end: number, longer: LogImage): boolean {
  // Fast path: servers that hold the same entry usually share the object.
  const entry = shorter.entryAt(end);
  if (entry !== undefined && entry === longer.entryAt(end)) return true;
  const term = longer.termAt(end);
  return term < 0 || term === shorter.lastTerm;
}
