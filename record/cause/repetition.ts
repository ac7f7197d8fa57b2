/** Finds what repeats without progress at the end of a run that fails a liveness check. */
import { NONE, type PeerId } from '../../contract/peer.ts';
import type { Exchange } from '../../sim/check/liveness/liveness.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { formatList } from '../format/format.ts';
import type { RunMessage } from '../recorder/run-event.ts';
import { describeOwnSnapshot, endAlike, traceProgress } from './own-state.ts';
import { REPEATS } from './stalled-replication.ts';
import {
  endOf,
  inputOf,
  lead,
  leadAt,
  snapshotIndexOf,
  takesOffice,
  type Lead,
  type ServerStep,
  type Steps,
} from './steps.ts';
import { timerOriginIn } from '../../lib/timer-origin.ts';

/** The steps of one server that handle one kind of input, since the server last made progress. */
type Repetition = readonly ServerStep[];

/**
 * Returns the repetition that holds a run up: that of `suspect` if it has one, else the requests to
 * a server that lags, else the most frequent input. Null if nothing repeats.
 */
function findRepetition(steps: Steps, suspect?: ServerStep): Repetition | null {
  const healed = steps.recording.events.findIndex(({ name }) => name === 'heal');
  const groups = new Map<string, ServerStep[]>();
  for (const id of steps.ids) {
    const own = steps.of(id, Math.max(0, healed));
    for (const step of own.slice(own.findLastIndex(progresses) + 1)) {
      // A reply that leaves with a tick belongs to its request.
      const isQuiet =
        steps.timerOf(step) === 'tick' &&
        step.event.sent.every(
          (each) => !steps.showsLog && steps.meaningOf(each)?.endsWith(' reply'),
        );
      if (isQuiet || (step.arrived === null && step.event.name !== 'timer')) continue;
      const key = keyOf(step);
      if (!groups.has(key)) groups.set(key, []);
      groups.get(key)!.push(step);
    }
  }
  const rank = (group: Repetition): number => {
    const step = group.at(-1)!;
    const isRequest = step.arrived !== null && step.after.role !== 'leader';
    if (suspect !== undefined && keyOf(suspect) === keyOf(step)) return 4;
    if (!isRequest) return step.arrived === null && step.event.sent.length === 0 ? 0 : 1;
    return lags(steps, step.node) ? 3 : replyTo(step, steps) === undefined ? 1 : 2;
  };
  const [best = null] = [...groups.values()]
    .filter(({ length }) => length >= REPEATS)
    .sort((a, b) => rank(b) - rank(a) || b.length - a.length);
  return best;
}

function keyOf({ node, arrived, event }: ServerStep): string {
  return `${node} ${arrived === null ? event.what : `${arrived.from} ${arrived.kind}`}`;
}

function progresses({ before, after }: ServerStep): boolean {
  return (
    before.commitIndex !== after.commitIndex ||
    before.lastApplied !== after.lastApplied ||
    endOf(before.log) !== endOf(after.log)
  );
}

/**
 * The message to the sender that a step sends, at once or when its write has completed. The handler of
 * a hosted program may also pause, and return in a later step.
 */
export function replyTo(
  { node, number, arrived, meaning }: ServerStep,
  steps: Steps,
): RunMessage | undefined {
  const [own, ...later] = steps.of(node, number, number + 50);
  const end = later.findIndex(({ event }) => event.name !== 'persisted');
  const sentIn = (some: readonly ServerStep[]): RunMessage[] =>
    some.flatMap((each) => steps.sentBy(each.number)).filter(({ to }) => to === arrived?.from);
  const [prompt] = sentIn([own!, ...later.slice(0, end < 0 ? later.length : end)]);
  if (prompt !== undefined || steps.showsLog || meaning === null) return prompt;
  const expected = `${meaning.replace(/ request$/, '')} reply`;
  return sentIn(later).find((each) => steps.meaningOf(each) === expected);
}

/** The last step of a repetition whose consequences the run still shows. */
function exampleOf(group: Repetition): ServerStep {
  return group.at(-2)!;
}

/** Says in one sentence, without a full stop, what repeats. Null if nothing does. */
export function describeRepetition(steps: Steps, suspect?: number): string | null {
  const healed = steps.recording.events.findIndex(({ name }) => name === 'heal');
  const terms = steps.all.flatMap((step) =>
    step.number > healed && takesOffice(step) ? step.after.term : [],
  );
  if (terms.length > REPEATS) {
    return `${terms.length} leaders replace each other after the faults stop, in terms ${terms[0]} to ${terms.at(-1)}`;
  }
  const group = findRepetition(steps, steps.at(suspect ?? -1));
  if (group === null) return null;
  const step = exampleOf(group);
  const { node, number, arrived, after } = step;
  const isSame = group.every((each) => inputOf(each) === inputOf(step));
  const input = isSame
    ? `${inputOf(step)} ${group.length} times`
    : `${group.length} messages such as ${inputOf(step)}`;
  const reply = replyTo(step, steps);
  const kinds = [...new Set(steps.sentBy(number).map(({ kind }) => kind))];
  const sends = `sends ${kinds.length === 0 ? 'nothing' : formatList(kinds)}`;
  const outcome = reply === undefined ? sends : `answers ${reply.says}`;
  const { role, term, log, commitIndex, lastApplied } = after;
  const next = steps.senderOf(arrived)?.after.progress?.[node]?.nextIndex;
  const state = [
    `it is ${role} in term ${term}`,
    ...(steps.showsLog
      ? [`its log ends at ${endOf(log)}`, `its commit index is ${commitIndex}`]
      : [`it has applied up to ${lastApplied}`]),
    snapshotIndexOf(after) > 0
      ? `its snapshot is at ${log.snapshotIndex}`
      : describeOwnSnapshot(after),
    next === undefined || steps.recording.peer.adapterTraits?.hidden?.['next index'] !== undefined
      ? null
      : `its next index at n${arrived!.from} is ${next}`,
  ].filter((each) => each !== null);
  return `n${node} handles ${input} and ${outcome}; ${formatList(state)}`;
}

/** The line that `node` logs most often after the faults, which may name the obstacle; or null. */
export function describeRepeatedLine(steps: Steps, node: PeerId = NONE): string | null {
  const healed = steps.recording.events.findIndex(({ name }) => name === 'heal');
  const groups = new Map<string, { readonly text: string; readonly count: number }>();
  for (const { text } of steps.of(node, Math.max(0, healed)).flatMap(({ event }) => event.logs)) {
    if (timerOriginIn(text) !== undefined) continue;
    const key = text.replaceAll(/[0-9]+/g, '');
    groups.set(key, { text, count: (groups.get(key)?.count ?? 0) + 1 });
  }
  const [most] = [...groups.values()].sort((a, b) => b.count - a.count);
  if (most === undefined || most.count <= REPEATS) return null;
  return `n${node} logs ${most.count} lines such as "${most.text.slice(0, 160)}"`;
}

/** The last resort, which needs no meanings: both ends of the exchange that repeats. */
export function traceRepetition(steps: Steps): Lead[] {
  const group = findRepetition(steps);
  if (group === null) return [];
  const step = exampleOf(group);
  const reply = replyTo(step, steps);
  const sender = steps.senderOf(step.arrived);
  const times = `; this happens ${group.length} times without progress`;
  const answer = steps.senderOf(reply ?? null);
  const receiver = reply && steps.receiverOf(reply);
  // For a follower whose log is hidden, there is no better evidence.
  const isStuck = !steps.showsLog && sender?.after.role === 'leader' && lags(steps, step.node);
  const weight = isStuck ? 85 : 22;
  // A follower without a snapshot seldom refuses wrongly.
  const blamesLeader = isStuck && describeOwnSnapshot(step.after) === null;
  return [
    answer === undefined
      ? lead(step, weight, 'repeats-input', `handled ${inputOf(step)}${times}`)
      : lead(
          answer,
          weight,
          'repeats-answer',
          `answered ${inputOf(step)} with ${reply!.says}${times}`,
        ),
    ...leadAt(
      receiver,
      weight + (blamesLeader ? 1 : -1),
      'repeats-receipt',
      (each) => `received ${inputOf(each)}${times}`,
    ),
    ...(isStuck ? traceProgress(steps, sender, step.node, weight - 1.5) : []),
    ...leadAt(
      sender,
      weight - 2,
      'repeats-request',
      () => `sent n${step.node} ${step.arrived!.says}`,
      step.node,
    ),
  ];
}

/** The two ends of a livelock. The server that retries is the one that had to change something. */
export function traceLivelock(steps: Steps, { facts }: Violation): Lead[] {
  const { server, from } = facts as Exchange;
  const lastBetween = (node: PeerId, other: PeerId): ServerStep | undefined =>
    steps
      .of(node)
      .findLast((step) => step.arrived?.from === other && replyTo(step, steps) !== undefined);
  const answered = (step: ServerStep): string =>
    `answered ${inputOf(step)} with ${replyTo(step, steps)!.says}`;
  return [
    ...leadAt(
      lastBetween(from, server),
      85,
      'asks-again',
      (step) => `received ${inputOf(step)}, and asked again for the same`,
    ).map((each): Lead => ({ ...each, focus: { actions: ['progress', 'send'], to: server } })),
    ...leadAt(lastBetween(server, from), 80, 'repeats-answer', answered),
    ...traceRepetition(steps),
  ];
}

/** Whether a server has applied less than another in the end, or holds another log than its leader. */
function lags(steps: Steps, node: PeerId): boolean {
  const own = steps.finalView(node);
  return steps.ids.some((id) => {
    const view = steps.finalView(id);
    if (own === null || view === null) return false;
    const differs =
      view.role === 'leader' && !steps.showsLog && endAlike(view, view) && !endAlike(view, own);
    return differs || view.lastApplied > own.lastApplied;
  });
}
