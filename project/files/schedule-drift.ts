/**
 * Measures how closely a passing run has followed a schedule that once failed. Nothing shows whether
 * a repair or another edit has changed the run, so the result is a warning and never a verdict.
 */
import { createHash } from 'node:crypto';
import type { Peer } from '../../contract/peer.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { runToEnd } from '../../sim/run.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { decisionsOf } from '../../sim/scheduler/decisions/decision-scheduler.ts';
import { hasSameFields } from '../../sim/scheduler/decisions/message-pool.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';

export interface Drift {
  /** A clause that says how much of the schedule has applied. */
  readonly text: string;
  /** Identifies what has applied in place of each decision. A file stores it to accept this drift. */
  readonly digest: string;
}

/** Runs a schedule that passes. Returns undefined if the run has come near the end of its decisions. */
export function measureDrift(peer: Peer, schedule: Schedule): Drift | undefined {
  const { decisions } = schedule;
  if (decisions === undefined) return undefined;
  const { applied, inapplicable } = decisionsOf(runToEnd(peer, schedule))!;
  const skipped = new Set(inapplicable.map(({ at }) => at));
  const executed = decisions.filter((_, at) => !skipped.has(at));
  const kept = new Set(executed.filter((each, at) => isAsRecorded(each, applied[at])));
  // A missing write or application that matters also changes a later message.
  const inputs = decisions.filter((each) => each.do !== 'persist' && each.do !== 'apply');
  const first = inputs.findIndex((each) => !kept.has(each));
  if (first < 0 || isFinalExchange(peer, inputs.slice(first), executed)) return undefined;
  const course = JSON.stringify([
    [...skipped],
    applied.map((each) => Object.entries(each).toSorted(([a], [b]) => (a < b ? -1 : 1))),
  ]);
  return {
    text: `only ${kept.size} of ${decisions.length} decisions applied as recorded`,
    digest: createHash('sha256').update(course).digest('hex').slice(0, 16),
  };
}

/** If no message fits its description, a delivery takes the one at its position. */
function isAsRecorded(recorded: Decision, applied: Decision | undefined): boolean {
  if (recorded.do !== 'deliver' || recorded.says === undefined) return applied !== undefined;
  return applied?.do === 'deliver' && hasSameFields(recorded.kind, recorded.says, applied.says!);
}

/**
 * Whether `rest`, which begins at the first difference, holds only replies and at most one later
 * request, which was delivered. The servers have then received the requests that exposed the bug, and
 * a repaired one may answer them differently.
 */
function isFinalExchange(
  peer: Peer,
  rest: readonly Decision[],
  executed: readonly Decision[],
): boolean {
  const [other, ...more] = rest.filter((each) => !isReply(peer, each));
  if (other === undefined) return true;
  return (
    more.length === 0 && other !== rest[0] && other.do === 'deliver' && executed.includes(other)
  );
}

function isReply(peer: Peer, decision: Decision): boolean {
  if (decision.do !== 'deliver') return false;
  const { meanings, messageKinds } = completePeer(peer);
  return meanings[messageKinds.indexOf(decision.kind)]?.endsWith(' reply') === true;
}
