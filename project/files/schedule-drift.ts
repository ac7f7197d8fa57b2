/**
 * Measures how closely a passing run has followed a schedule that once failed. Nothing shows whether
 * a repair or another edit has changed the run, so the result is a warning and never a verdict.
 */
import type { Peer } from '../../contract/peer.ts';
import { printable } from '../../lib/errors.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { unobserved } from '../../sim/peer/printing.ts';
import { runToEnd, type RunOutcome } from '../../sim/run.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import type { ScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { decisionsOf } from '../../sim/scheduler/decisions/decision-scheduler.ts';
import { hasSameFields } from '../../sim/scheduler/decisions/message-pool.ts';
import { correctionWarning } from './corrections.ts';

/**
 * Returns a warning that names `source` if the run of `file` has passed without getting near the
 * recorded violation, or with a check that was corrected since. It otherwise returns null.
 */
export function driftWarning(
  peer: Peer,
  file: ScheduleFile,
  outcome: RunOutcome,
  source: string,
): string | null {
  const corrected = correctionWarning(peer, file, outcome, source);
  const drift = describeDrift(peer, file, outcome);
  if (drift === null) return corrected;
  const advice = 'If it also passes with the bug put back, save a new failure.';
  const stale = printable(
    `${source} may be stale: ${drift}, so it may no longer test ${file.expect!.property}. ${advice}`,
  );
  return corrected === null ? stale : `${corrected} ${stale}`;
}

/** Says how much of the file has applied if that calls for a warning, and otherwise returns null. */
export function describeDrift(
  peer: Peer,
  { schedule, expect }: ScheduleFile,
  { verdict }: RunOutcome,
): string | null {
  const { decisions } = schedule;
  if (verdict !== 'pass' || expect?.property == null || decisions === undefined) return null;
  const { applied, inapplicable } = decisionsOf(unobserved(() => runToEnd(peer, schedule)))!;
  const skipped = new Set(inapplicable.map(({ at }) => at));
  const executed = decisions.filter((_, at) => !skipped.has(at));
  const kept = new Set(executed.filter((each, at) => isAsRecorded(each, applied[at])));
  // A missing write or application that matters also changes a later message.
  const inputs = decisions.filter((each) => each.do !== 'persist' && each.do !== 'apply');
  const first = inputs.findIndex((each) => !kept.has(each));
  if (first < 0 || isFinalExchange(peer, inputs.slice(first), executed)) return null;
  return `only ${kept.size} of ${decisions.length} decisions applied as recorded`;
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
