/** Follows a request that never completes to the step that rejects or drops it. */
import type { Effect, PeerId } from '../../contract/peer.ts';
import { isQuorum } from '../../sim/check/quorum.ts';
import { confirmersOf } from './reads.ts';
import { isGranted } from './stalled-elections.ts';
import { repeated } from './stalled-replication.ts';
import {
  actionsOf,
  inputOf,
  lead,
  leadAt,
  requestIn,
  type Lead,
  type Request,
  type ServerStep,
  type Steps,
} from './steps.ts';
import { findTurningPoints } from './turning-point.ts';

/** Only the outcomes of this many last requests are looked up. */
const MAX_REQUESTS = 2_000;

/** Returns the leads for the requests that `isMeant` selects, if the last ones did not succeed. */
export function traceRequests(
  steps: Steps,
  isMeant: (request: Request, node: PeerId) => boolean,
): Lead[] {
  const asked = steps.all.filter((step) => {
    const request = requestIn(step);
    return request !== undefined && isMeant(request, step.node);
  });
  const last = asked.at(-1);
  if (last === undefined) return [];
  const request = requestIn(last)!;
  if (request.type === 'transfer') return traceTransfers(steps, asked, request.to);
  const outcomes = asked
    .slice(-MAX_REQUESTS)
    .map((step) => ({ step, answer: answerTo(steps, step) }));
  const leader = finalLeader(steps);
  const succeeded = outcomes.findLastIndex(({ answer }) => answer?.isRejection === false);
  const rejected = outcomes.slice(succeeded + 1).flatMap(({ step, answer }) => {
    if (answer === undefined) return [];
    const decided =
      answer.step === step ? step : (steps.senderOf(answer.step.arrived) ?? answer.step);
    const { role, term } = decided.before;
    const isFinal = decided.node === leader && term === steps.finalView(leader)!.term;
    return role === 'leader' && isFinal ? [decided] : [];
  });
  const open = outcomes.filter(
    ({ step, answer }) =>
      answer === undefined &&
      (steps.restartOf(step.node)?.number ?? -1) < step.number &&
      steps.finalView(step.node) !== null,
  );
  return [
    ...leadAt(
      rejected[0],
      79,
      'rejected-request',
      (step) => `rejected ${inputOf(step)} as the leader${repeated(rejected)}`,
    ),
    ...(rejected.length === 0 ? [] : findTurningPoints(steps, rejected[0]!, 76)),
    ...(open.length === 0 ? [] : traceUnanswered(steps, open[0]!.step)),
  ];
}

/** The running leader of the highest term at the end of the run. */
export function finalLeader(steps: Steps): PeerId | undefined {
  return steps.ids
    .filter((id) => steps.finalView(id)?.role === 'leader')
    .toSorted((a, b) => steps.finalView(b)!.term - steps.finalView(a)!.term)[0];
}

function isRejection(answer: Effect): boolean {
  return (
    answer.type === 'requestDropped' ||
    (answer.type === 'callReturned' && answer.outcome !== 'acknowledged')
  );
}

function answerTo(
  steps: Steps,
  asked: ServerStep,
): { readonly step: ServerStep; readonly isRejection: boolean } | undefined {
  const request = requestIn(asked)!;
  const id = request.type === 'transfer' ? undefined : request.id;
  for (const step of steps.of(asked.node, asked.number)) {
    const answer = step.event.effects.find((each) => 'id' in each && each.id === id);
    if (answer !== undefined) return { step, isRejection: isRejection(answer) };
  }
  return undefined;
}

/** Follows the messages without a declared meaning that a step causes, such as a forwarded read. */
function forwardingPath(steps: Steps, start: ServerStep): ServerStep[] {
  const path = [start];
  for (;;) {
    const next = steps
      .sentBy(path.at(-1)!.number)
      .filter((each) => steps.meaningOf(each) === null)
      .map((each) => steps.receiverOf(each))
      .find((step) => step !== undefined);
    if (next === undefined) return path;
    path.push(next);
  }
}

function traceUnanswered(steps: Steps, asked: ServerStep): Lead[] {
  const path = forwardingPath(steps, asked);
  const end = path.at(-1)!;
  const what = `${inputOf(asked)}${end === asked ? '' : ` at n${asked.node}`} is never answered`;
  const changed = (start: ServerStep): ServerStep | undefined =>
    steps
      .of(start.node, start.number + 1)
      .find(({ before, after }) => before.leader !== after.leader);
  const confirmed =
    requestIn(asked)?.type === 'read' && end.after.role === 'leader'
      ? firstConfirmation(steps, end)
      : undefined;
  const isQueued = actionsOf(end).length > 0;
  return [
    lead(
      end,
      isQueued ? 73 : 80,
      isQueued ? 'queued-request' : 'ignored-request',
      `received ${inputOf(end)} and ${isQueued ? 'did not answer' : 'did nothing'}; ${what}`,
    ),
    ...leadAt(
      confirmed,
      77,
      'confirmed-without-answer',
      (step) => `had heard from a majority with ${inputOf(step)}, yet ${what}`,
    ),
    ...[...new Set([asked, end])].flatMap((start) =>
      leadAt(
        changed(start),
        78,
        'dropped-with-leader',
        (step) => `gave up its leader or its leadership on ${inputOf(step)}; ${what}`,
      ),
    ),
    ...findTurningPoints(steps, end, 64),
  ];
}

/** The step in which a majority has confirmed the leader that received a read in `received`. */
function firstConfirmation(steps: Steps, received: ServerStep): ServerStep | undefined {
  const replies = steps
    .of(received.node, received.number + 1)
    .filter(
      ({ meaning, before }) => meaning === 'append reply' && before.term === received.after.term,
    );
  return replies.slice(0, 4 * steps.ids.length).find((step) => {
    const configuration = steps.configurationOf(step.before);
    const confirmers = confirmersOf(steps, received.number, step);
    return (
      configuration !== null &&
      isQuorum(configuration, (id) => confirmers.has(id), steps.recording.peer.commitQuorum)
    );
  });
}

/** Follows the first transfer to `target` since it last led (dissertation §3.10). */
function traceTransfers(steps: Steps, asked: readonly ServerStep[], target: PeerId): Lead[] {
  const led =
    steps.of(target, 0, asked.at(-1)!.number).findLast(({ after }) => after.role === 'leader')
      ?.number ?? -1;
  const healed = steps.recording.events.findIndex(({ name }) => name === 'heal');
  const tries = asked.filter((step) => {
    const request = requestIn(step);
    return (
      step.number > led &&
      step.before.role === 'leader' &&
      request?.type === 'transfer' &&
      request.to === target
    );
  });
  const first = tries.find(({ number }) => healed >= 0 && number > healed) ?? tries.at(-1);
  if (first === undefined) return [];
  const own = steps
    .of(first.node, first.number)
    .filter(({ before }) => before.role === 'leader' && before.term === first.before.term);
  const order = own
    .flatMap(({ number }) => steps.sentBy(number))
    .find((each) => each.to === target && steps.meaningOf(each) === null);
  const received = order && steps.receiverOf(order);
  if (received === undefined) {
    const caughtUp = own.find(
      ({ after }) => (after.progress?.[target]?.matchIndex ?? -1) >= after.log.lastIndex,
    );
    return [
      ...leadAt(
        caughtUp,
        80,
        'withheld-transfer',
        (step) =>
          `knew on ${inputOf(step)} that n${target} holds its whole log, and did not tell it to campaign`,
      ),
      lead(
        first,
        76,
        'ignored-transfer',
        `received ${inputOf(first)}, and never told n${target} to campaign${repeated(tries)}`,
      ),
      ...findTurningPoints(steps, first, 72),
    ];
  }
  const { term } = received.after;
  const sender = steps.senderOf(order!)!;
  const { progress, log } = sender.after;
  const match = progress?.[target]?.matchIndex ?? log.lastIndex;
  const grown = own.find(
    ({ number, after }) =>
      number > first.number &&
      after.log.lastIndex > Math.max(first.after.log.lastIndex, received.before.log.lastIndex),
  );
  const early = [
    ...leadAt(
      match < log.lastIndex ? sender : null,
      83,
      'early-transfer',
      () =>
        `sent ${order!.says} when n${target} had acknowledged only ${match} of ${log.lastIndex} entries`,
      target,
    ),
    ...leadAt(
      grown,
      82,
      'appended-during-transfer',
      ({ after }) => `appended index ${after.log.lastIndex} during the transfer to n${target}`,
    ),
  ];
  if (term === received.before.term) {
    return [
      ...early,
      lead(
        received,
        80,
        'ignored-order',
        `did not start an election on ${inputOf(received)}${repeated(tries)}`,
      ),
      ...findTurningPoints(steps, received, 70),
      lead(
        sender,
        60,
        'sent-ignored-order',
        `sent the ${order!.says} that n${target} did not act on`,
        target,
      ),
    ];
  }
  const refusals = steps
    .sentBy(received.number)
    .flatMap((each) => steps.receiverOf(each) ?? [])
    .filter((step) => !isGranted(step, steps))
    .toSorted((a, b) => a.number - b.number);
  return [
    ...early,
    ...refusals
      .slice(0, 2)
      .map((step, i) =>
        lead(
          step,
          79 - 4 * i,
          'refused-target',
          `did not grant ${inputOf(step)}, the target of the transfer`,
        ),
      ),
    lead(
      received,
      77,
      'failed-takeover',
      `campaigned in term ${term} on ${inputOf(received)}, and did not stay leader`,
    ),
  ];
}
