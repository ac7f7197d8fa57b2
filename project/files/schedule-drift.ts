/**
 * Judges whether a stored failure that passes still tests its bug. A repair changes the run from the faulty step
 * on. Another edit may change it earlier, and the file is then of use only if an adaptation reaches that step.
 */
import type { Peer } from '../../contract/peer.ts';
import { describeDecision } from '../../record/format/events.ts';
import type { Adaptation } from '../../search/adapt/adapt.ts';
import { isInput, nameOf } from '../../search/adapt/goal.ts';
import { invariantOf, isAbout, isCustom } from '../../sim/check/invariants/index.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { runToEnd } from '../../sim/run.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import type { ScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { decisionsOf } from '../../sim/scheduler/decisions/decision-scheduler.ts';
import { adaptFile } from './adapted-run.ts';
import { shortDigest } from '../../lib/node/digest.ts';

export interface Drift {
  /** A clause that says where the run has left the file. */
  readonly text: string;
  /** Whether no adaptation has reached a step that is proven faulty. Otherwise a repair may explain the drift. */
  readonly isDead: boolean;
  /** Identifies what has applied in place of each decision. A file stores it to accept this drift. */
  readonly digest: string;
}

/** Returns undefined if an adaptation of `file`, whose runs all pass, has come as far as its bug. */
export function measureDrift(peer: Peer, file: ScheduleFile): Drift | undefined {
  const { passing } = adaptFile(peer, file);
  const drifts = passing.map((each) => driftOf(peer, file, each));
  const run = runToEnd(peer, file.schedule);
  const redrawn = needsOperations(file) ? (run.operations?.redrawn ?? []) : [];
  const lost = redrawn.map(({ asked }) => asked);
  const ofDecisions = drifts.includes(undefined)
    ? undefined
    : (drifts.find((each) => !each!.isDead) ?? drifts[0]);
  const drift = ofDecisions ?? (lost.length > 0 ? LOST_OPERATIONS : undefined);
  if (drift === undefined) return undefined;
  const { applied = [], inapplicable = [] } = decisionsOf(run) ?? {};
  const course = JSON.stringify([
    inapplicable.map(({ at }) => at),
    applied.map((each) => Object.entries(each).toSorted(([a], [b]) => (a < b ? -1 : 1))),
    ...lost,
  ]);
  // A dead test has nothing more to lose, so a later refactoring must not undo its acknowledgement.
  return { ...drift, digest: shortDigest(drift.isDead ? 'dead' : course) };
}

const LOST_OPERATIONS = {
  text: 'the service no longer has some of its operations, and others were drawn in their place',
  isDead: false,
};

const NEW_EXCHANGES = {
  text: 'the peer needs new kinds of message, which may change the heal phase in which it stalled',
  isDead: false,
};

function countKinds({ decisions = [] }: Schedule): number {
  return new Set(decisions.flatMap((each) => (each.do === 'deliver' ? each.kind : []))).size;
}

/** Raft's own invariants hold or fail whatever the commands mean. */
function needsOperations({ expect }: ScheduleFile): boolean {
  const check = { property: expect!.property! };
  return invariantOf(check) === undefined || isCustom(check.property) || isAbout(check, 'service');
}

function driftOf(
  peer: Peer,
  { schedule, facts, expect }: ScheduleFile,
  { outcomes, schedule: adapted }: Adaptation,
): Omit<Drift, 'digest'> | undefined {
  // The faulty step of a stall may be in its heal phase, which no file records and no adaptation steers.
  if (expect!.kind === 'liveness' && countKinds(adapted) > countKinds(schedule))
    return NEW_EXCHANGES;
  const decisions = schedule.decisions!;
  const faulty = decisions.findIndex((each) => facts?.get(each)?.faulty !== undefined);
  const isProven = facts?.get(decisions[faulty]!)?.faulty === 'proven';
  const { isTaken = false, isPrepared = false } = outcomes[faulty] ?? {};
  // A departure does not count if the run is back on its course at the faulty step.
  const from = isTaken && isPrepared ? faulty : 0;
  const first = outcomes.findIndex(({ isAsRecorded }, at) => at >= from && !isAsRecorded);
  // The bug may be in any step after a mere suspect.
  if (first < 0 || first === faulty || (isProven && first > faulty)) return undefined;
  const named = (at: number): string => `decision ${at + 1} (${describeDecision(decisions[at]!)})`;
  const text = `its run departs from the file at ${named(first)} of ${decisions.length}`;
  // The repair may have changed an earlier step with the same input, as it runs the same code.
  if (isProven && !isTaken && nameOf(decisions[first]!) !== nameOf(decisions[faulty]!))
    return { text: `${text}, and no adaptation reaches the faulty ${named(faulty)}`, isDead: true };
  // With facts, the first difference may be only in how a server has reacted to a decision.
  const start = facts !== undefined && outcomes[first]!.isTaken ? first + 1 : first;
  const rest = decisions.map((decision, at) => ({ decision, ...outcomes[at]! })).slice(start);
  return !isProven && isFinalExchange(peer, facts, rest) ? undefined : { text, isDead: false };
}

/**
 * Whether `rest`, which begins at the first difference, holds only replies and at most one later
 * request, which was delivered. The servers have then received the requests that exposed the bug, and
 * a repaired one may answer them differently.
 */
function isFinalExchange(
  peer: Peer,
  facts: ScheduleFile['facts'],
  rest: readonly { readonly decision: Decision; readonly isTaken: boolean }[],
): boolean {
  const inputs = rest.filter(({ decision }) => isInput(decision));
  const [other, ...more] = inputs.filter(
    ({ decision }) => !isReply(peer, decision, facts?.get(decision)?.means),
  );
  if (other === undefined) return true;
  return (
    more.length === 0 && other !== inputs[0] && other.decision.do === 'deliver' && other.isTaken
  );
}

function isReply(peer: Peer, decision: Decision, means?: string): boolean {
  if (decision.do !== 'deliver') return false;
  const { meanings, messageKinds } = completePeer(peer);
  return (means ?? meanings[messageKinds.indexOf(decision.kind)])?.endsWith(' reply') === true;
}
