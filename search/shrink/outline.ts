/**
 * The outline of a run: what it achieves, such as "n2 is elected" or "n3 gets the leader's log",
 * without the messages that achieve it. A decision of a run means something only in its exact
 * context, but a goal survives the removal of a leadership, a server or an option.
 */
import { NONE, type PeerId, type PeerView, type Us } from '../../contract/peer.ts';
import { asksToRead } from '../../record/cause/reads.ts';
import { actionsOf, endOf, requestIn, Steps, type ServerStep } from '../../record/cause/steps.ts';
import { stepEvents } from '../../record/counterexample/settle.ts';
import type { Recording } from '../../record/recording.ts';
import { newestLeader } from '../../sim/check/liveness/liveness.ts';
import { serverIds } from '../../sim/schedule/bootstrap.ts';
import { decisionNode, type Decision } from '../../sim/schedule/decision.ts';
import { renameOne } from './rename.ts';
import { isFromLeader } from '../../sim/check/unheeded.ts';

type GoalKind =
  | { readonly do: 'elect' }
  /** The leader commits its log, with the help of `other` if possible. */
  | { readonly do: 'commit'; readonly other: PeerId }
  /** The leader brings `other` its entries, or its commit index, or just gets a reply from it. */
  | { readonly do: 'replicate' | 'announce' | 'confirm'; readonly other: PeerId }
  /** The leader sends `other` one request, whatever that achieves. Only `exchange` gets the reply. */
  | { readonly do: 'send' | 'exchange'; readonly other: PeerId }
  /** `other` takes a snapshot of what the leader has told it to apply. */
  | { readonly do: 'compact'; readonly other: PeerId }
  | { readonly do: 'decide'; readonly decision: Decision };

export type Goal = GoalKind & {
  /** The server that acts. */
  readonly node: PeerId;
  /** Whether it was the newest leader. If so, the newest leader acts in its place. */
  readonly asLeader: boolean;
  /** The time since the previous goal. Only peers that read a clock notice it. */
  readonly afterUs: Us;
};

/** Besides the read that the run ends with, an outline keeps this many of the last ones. */
const LAST_READS = 3;

/**
 * Returns the outline of a recorded schedule of decisions that all apply. With `inRounds`, it lists
 * the leader's requests instead of what they achieve, which needs no view of the logs, and also the
 * snapshots that are taken in the heal phase.
 */
export function outlineOf(recording: Recording, inRounds = false): Goal[] {
  const { events, size, schedule } = recording;
  const steps = new Steps(recording);
  const starts = stepEvents(recording);
  const heal = events.findIndex(({ name }) => name === 'heal');
  const omitted = omittedRequests(steps);
  const placed: { readonly event: number; readonly node: PeerId; readonly goal: GoalKind }[] = [];
  starts.forEach((event, step) => {
    const decision = schedule.decisions![step]!;
    const node = decisionNode(decision);
    const end = starts[step + 1] ?? (heal < 0 ? events.length : heal);
    const sender = steps.senderOf(events[event]!.arrived);
    const count = placed.length;
    if (inRounds && decision.do === 'snapshot') {
      placed.push({ event, node, goal: { do: 'compact', other: node } });
    } else if (!isRoutine(steps, decision, event)) {
      if (sender !== undefined && omitted.has(sender.number)) omitted.add(event);
      if (!omitted.has(event)) placed.push({ event, node, goal: { do: 'decide', decision } });
    }
    const own = steps.at(event);
    const goal = own && achievement(own, recording.touchAt(node, end).view);
    if (inRounds && goal?.do !== 'elect') {
      const { meaning = null, arrived } = own ?? {};
      const request = placed.findIndex((each) => each.event === sender?.number);
      if (isFromLeader(meaning)) {
        placed.push({ event, node: arrived!.from, goal: { do: 'send', other: node } });
      } else if (placed[request]?.goal.do === 'send') {
        placed[request] = { ...placed[request], goal: { do: 'exchange', other: arrived!.from } };
      }
    } else if (goal?.do === 'replicate' || goal?.do === 'announce') {
      // A leader can serve a follower only while it is in office.
      const { from } = own!.arrived!;
      const isInOffice = recording.viewAt(from, event)?.role === 'leader';
      placed.push({ event: isInOffice ? event : (sender?.number ?? event), node: from, goal });
    } else if (goal !== undefined) placed.push({ event, node, goal });
    if (step === starts.length - 1 && placed.length === count) {
      placed.push({ event, node, goal: { do: 'decide', decision } });
    }
  });
  for (const node of inRounds && heal >= 0 ? serverIds(size) : []) {
    const event = events.findLastIndex((each) => each.name === 'snapshot' && each.node === node);
    if (event > heal) placed.push({ event, node, goal: { do: 'compact', other: node } });
  }
  placed.sort((a, b) => a.event - b.event);
  return placed.map(({ event, node, goal }, at) => ({
    ...goal,
    node,
    asLeader:
      goal.do !== 'elect' &&
      node === newestLeader(serverIds(size), (id) => recording.viewAt(id, event)),
    afterUs: events[event]!.timeUs - (events[placed[at - 1]?.event ?? -1]?.timeUs ?? 0),
  }));
}

/** Whether a decision is of a kind that an enactment makes up by itself. */
function isRoutine(steps: Steps, decision: Decision, event: number): boolean {
  const { events, peer } = steps.recording;
  if (decision.do === 'deliver') return steps.meaningOf(events[event]!.arrived!) !== null;
  if (decision.do === 'timeout') return peer.timer(decision.timer) !== null;
  return decision.do === 'persist' || decision.do === 'apply';
}

/** The events of requests that change nothing: rejected ones, and most reads. */
function omittedRequests(steps: Steps): Set<number> {
  const last = steps.recording.events.at(-1)?.asides.findLast((each) => each.kind === 'read')?.id;
  const asked = steps.all.filter((step) => requestIn(step) !== undefined);
  const reads = asked.filter((step) => requestIn(step)!.type === 'read' && !isRejected(step));
  const early = reads
    .slice(0, -LAST_READS)
    .filter((step) => last === undefined || !asksToRead(step, last));
  return new Set([...asked.filter(isRejected), ...early].map(({ number }) => number));
}

function isRejected(step: ServerStep): boolean {
  const [only, more] = actionsOf(step);
  return only?.type === 'requestDropped' && more === undefined;
}

/** The goal that a step reaches, if any. `after` includes the writes that complete at once. */
function achievement(
  { node, event, arrived, meaning, before }: ServerStep,
  after: PeerView,
): GoalKind | undefined {
  const commits = after.commitIndex > before.commitIndex;
  if (after.role === 'leader' && before.role !== 'leader') return { do: 'elect' };
  if (before.role === 'leader' && after.term === before.term) {
    const other = arrived?.from ?? NONE;
    if (commits) return { do: 'commit', other };
    const releases = event.effects.some(({ type }) => type === 'readReady');
    return meaning === 'append reply' && releases ? { do: 'confirm', other } : undefined;
  }
  if (!isFromLeader(meaning)) return undefined;
  if (endOf(after.log) !== endOf(before.log)) return { do: 'replicate', other: node };
  return commits ? { do: 'announce', other: node } : undefined;
}

/** Renames the servers of a goal. Returns undefined if nothing is left of it. */
export function renameGoal(goal: Goal, nameOf: (id: PeerId) => PeerId): Goal | undefined {
  const node = nameOf(goal.node);
  if (goal.do === 'elect') return { ...goal, node };
  if (goal.do !== 'decide') return { ...goal, node, other: goal.other && nameOf(goal.other) };
  const decision = renameOne(goal.decision, nameOf);
  return decision && { ...goal, node, decision };
}
