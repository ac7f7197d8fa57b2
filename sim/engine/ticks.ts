/**
 * Fires tick timers. Most ticks only advance a counter inside the peer, so an untimed run ticks a
 * server until something happens. The ticks of one such event count as one step, with the effects of
 * all of them.
 */
import type { AnyInput, Effect, PeerMessage, PeerView, StepResult } from '../../contract/peer.ts';
import { countTimer } from '../coverage/count.ts';
import { electionSplit } from '../coverage/situations.ts';
import { nodeEvent, REPEATED_TICKS, type SimEvent, type Ticks } from '../node/events.ts';
import type { Node } from '../node/node.ts';
import { leaseBefore, owesTicks } from '../scheduler/leases.ts';
import type { EngineWorld } from './engine-world.ts';
import type { Timekeeper } from './timekeeper.ts';

/** Bounds one event, however short the period is. */
const MAX_TICKS = 10_000;

/** The part of the host that ticks use. */
interface Peers<S, M extends PeerMessage> {
  readonly timekeeper: Timekeeper<S, M>;
  /** Runs the peer on `state` without any consequence. The purity guard stays on afterwards. */
  call(node: Node<S, M>, state: S, input: AnyInput<M>): StepResult<S, M> & { view: PeerView };
  /** Makes the result of `call` the node's next step. */
  conclude(node: Node<S, M>, input: AnyInput<M>, result: StepResult<S, M>, view: PeerView): void;
}

/**
 * Executes the event of a tick timer, and sets `world.underWay` to the event as it is recorded.
 *
 * An event that repeats ends with the first tick that has an effect or changes the view. A server
 * that never acts, such as a learner, gets two election timeouts. A leader that is writing may hold
 * its heartbeats back, and gets only one heartbeat interval so that it is not deposed for that. A
 * server that owes ticks to its lease gets exactly those, even if they send messages.
 */
export function fireTicks<S, M extends PeerMessage>(
  world: EngineWorld<S, M>,
  peers: Peers<S, M>,
  node: Node<S, M>,
  event: SimEvent,
): void {
  const { timers, view: before } = node;
  const { ordinal: slot, kind, timeUs } = event;
  const input = { type: 'timer', timer: timers.names[slot]! } as const;
  const repeats = event.payload !== null;
  const catchesUp = repeats && owesTicks(timers, slot);
  const recordAs = (ticks: Ticks | null): void => {
    world.underWay = nodeEvent(node, kind, timeUs, slot, ticks);
  };
  // A single tick that acts or throws is recorded as repeating. That replays identically, and
  // still works after shrinking has removed the quiet ticks before it.
  const mayRepeat = repeats || !timers.countsLease;
  if (mayRepeat) recordAs(REPEATED_TICKS);
  const earlier: Effect<M>[] = [];
  const { heartbeatUs, electionTimeoutMaxUs } = world.config.raft;
  const mayHoldBack = before.role === 'leader' && node.disk.pendingWrites > 0;
  let leftUs = mayHoldBack ? heartbeatUs : 2 * electionTimeoutMaxUs;
  let { state } = node;
  for (let count = 1; ; count++) {
    peers.timekeeper.fired(node, slot);
    const result = peers.call(node, state, input);
    const { view, effects } = result;
    state = result.state;
    const next = effects.findLast((each) => isSetting(each, input.timer));
    const acts = effects.filter((each) => each !== next && !onlyReports(each));
    const isSame = looksSame(before, view);
    const isQuiet = isSame && acts.length === 0;
    // A server that waits for its disk may be quiet for much longer than its election timeout.
    if (node.disk.pendingWrites > 0) timers.quietUs = 0;
    else timers.ticked(slot, isQuiet);
    let isSet = false;
    if (repeats && next?.type === 'setTimer' && isSame && count < MAX_TICKS) {
      leftUs -= Math.max(1, next.minUs);
      const isDue = catchesUp ? owesTicks(timers, slot) : leftUs > 0;
      const mayContinue = isQuiet || (catchesUp && acts.every((each) => each?.type === 'send'));
      isSet = isDue && mayContinue;
      if (isSet && setAndTake(peers, node, slot, next, isQuiet)) {
        earlier.push(...effects.filter((each) => each !== next));
        continue;
      }
    }
    recordAs(repeats || (mayRepeat && !isQuiet) ? { count } : null);
    if (!isQuiet) countTick(world, node);
    const all = earlier.length === 0 ? effects : [...earlier, ...effects];
    peers.timekeeper.isInQuietTick = isQuiet && !isSet && !catchesUp;
    peers.conclude(node, input, { state, effects: all }, view);
    peers.timekeeper.isInQuietTick = false;
    return;
  }
}

/** Whether an effect has no consequence for the cluster. */
function onlyReports(effect: Effect | undefined): boolean {
  return effect?.type === 'log' || (effect?.type === 'callReturned' && effect.call === undefined);
}

function isSetting(effect: Effect | undefined, timer: string): boolean {
  return effect?.type === 'setTimer' && effect.timer === timer;
}

/** Sets the tick timer, and stops it again to fire it. Returns false if a lease must end first. */
function setAndTake<S, M extends PeerMessage>(
  { timekeeper }: Peers<S, M>,
  node: Node<S, M>,
  slot: number,
  { timer, minUs, maxUs }: Extract<Effect, { type: 'setTimer' }>,
  isQuiet: boolean,
): boolean {
  timekeeper.isInQuietTick = isQuiet;
  timekeeper.set(node, timer, minUs, maxUs);
  timekeeper.isInQuietTick = false;
  if (!node.timers.isRunning(slot) || leaseBefore(node, slot) >= 0) return false;
  node.timers.cancel(slot);
  return true;
}

/** Compares by value, because a peer may build a new view in every step. */
function looksSame(a: PeerView, b: PeerView): boolean {
  return (
    a.role === b.role &&
    a.term === b.term &&
    a.votedFor === b.votedFor &&
    a.leader === b.leader &&
    a.commitIndex === b.commitIndex &&
    a.log.lastIndex === b.log.lastIndex &&
    a.preCandidate === b.preCandidate &&
    a.tickLease === b.tickLease
  );
}

/** A tick that acts counts as the heartbeat or election timer that it stands for. */
function countTick({ tally, nodes }: EngineWorld, node: Node): void {
  const { role } = node.view;
  if (role === 'candidate') electionSplit(tally, node, nodes);
  countTimer(tally, node, role === 'leader' ? 'heartbeat' : 'election');
}
