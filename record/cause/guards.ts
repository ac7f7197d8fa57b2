/**
 * Works out which of Raft's tests should have prevented a wrong change of state, from the input of the
 * step and the views around it. Nothing here enters the identity of a failure.
 */
import type { Guard } from '../source.ts';
import type { FindingKind } from './kinds.ts';
import { stores } from './own-state.ts';
import type { Side } from './references.ts';
import { isFromLeader, type ServerStep, type Steps } from './steps.ts';

/** In these findings a step has failed to act, so there is no change to check. */
const OF_INACTION: Partial<Record<FindingKind, Guard>> = {
  'asks-again': 'back-off',
  'ignored-majority': 'majority',
  'kept-next-index': 'back-off',
  'never-commits': 'majority',
};

/** If `step` handles the completion of a write, returns the step that issued that write. */
export function issuerOf(steps: Steps, step: ServerStep): ServerStep | undefined {
  if (step.event.name !== 'persisted') return undefined;
  const { node, number } = step;
  const earlier = steps.of(node, steps.restartOf(node, number)?.number, number - 1).filter(stores);
  const issues = ({ event }: ServerStep): boolean =>
    event.effects.some((each) => 'token' in each && `w${each.token}` === step.event.what);
  return earlier.findLast(issues) ?? earlier.at(-1);
}

/** The step that began the work which `step` continues after at most `writes` writes. */
export function beginningOf(steps: Steps, step: ServerStep, writes = 8): ServerStep {
  const issuer = writes === 0 ? undefined : issuerOf(steps, step);
  return issuer === undefined ? step : beginningOf(steps, issuer, writes - 1);
}

/** Returns the test that let the action of `side` through, or undefined if the action is wrong in itself. */
export function guardOf(steps: Steps, { event, kind, focus }: Side): Guard | undefined {
  const step = steps.at(event);
  if (step === undefined || focus === undefined || focus.write !== undefined) return undefined;
  if (kind !== undefined && kind in OF_INACTION) return OF_INACTION[kind];
  const start = beginningOf(steps, step);
  const { arrived, meaning, before } = start;
  const isRequest = meaning === 'vote request' || isFromLeader(meaning);
  const stale = isStale(start) ? (isRequest ? 'request-term' : 'reply-term') : undefined;
  const is = (...names: string[]): boolean =>
    names.some((name) => name === (kind ?? steps.recording.violation!.code));
  switch (focus.actions[0]) {
    case 'votedFor':
      if (meaning !== 'vote request' || kind === 'forgot-vote') return undefined;
      return stale ?? (is('voted-for-older-log') ? 'up-to-date' : 'one-vote');
    case 'role': {
      if (step.before.role === 'leader' || step.after.role !== 'leader') return undefined;
      const isLate = arrived !== null && before.role !== 'candidate';
      return isLate || hasFalseVote(steps, step) ? 'reply-term' : 'majority';
    }
    case 'progress':
      return stale;
    case 'commitIndex':
      if (step.after.commitIndex < step.before.commitIndex) return undefined;
      if (step.after.role !== 'leader') return isRequest ? (stale ?? 'bound') : undefined;
      return is('committed-by-counting', 'counted-older-entry') ? 'own-term' : 'majority';
    case 'log':
      return stale ?? (is('stored-other-entries', 'differs-from-leader') ? 'conflict' : undefined);
    default:
      return undefined;
  }
}

function isStale({ arrived, before }: ServerStep): boolean {
  return arrived !== null && arrived.term > 0 && arrived.term < before.term;
}

/** Whether a candidate has received a vote of an earlier term, or the same vote twice. */
function hasFalseVote(steps: Steps, { node, number, after }: ServerStep): boolean {
  return steps
    .of(node, 0, number)
    .filter(({ before, meaning }) => before.term === after.term && meaning === 'vote reply')
    .some((each) => isStale(each) || each.arrived!.arrivals[0] !== each.number);
}
