/**
 * Runs one schedule twice, compares the two runs, and compares them with what its file recorded.
 */
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { describeReason } from '../../record/format/notes.ts';
import { NONE, type Peer } from '../../contract/peer.ts';
import { describeDecision } from '../../record/format/events.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { withBinding } from '../../lib/node/program-waits.ts';
import { unobserved } from '../../sim/peer/printing.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';
import type { RunResult } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import type { Expectation, ScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import type { Observer } from '../../sim/world/observer.ts';
import { TraceLines } from '../../record/format/trace-lines.ts';
import { hasCodeChanged } from '../../project/config/under-test.ts';
import {
  expectationOf,
  firstDifference,
  recordRun,
  type RecordedRun,
} from '../../project/files/checkpointed-run.ts';
import { isUpgraded } from '../../project/files/upgrade-doubt.ts';
import { isRecordedCheck } from '../../sim/check/external-checks.ts';
import { nondeterminismError, findDivergence } from './nondeterminism.ts';

/** Receives the lines of each executed event. */
export type TraceSink = (number: number, lines: readonly string[]) => void;

/**
 * How a run compares with its file. `unknown`: the file has no recorded outcome. `changed`: the
 * run differs because the peer, the checks, the release or the file has changed.
 */
export type Comparison =
  | { readonly kind: 'unknown' }
  | { readonly kind: 'same' }
  | {
      readonly kind: 'changed';
      readonly outcome: ChangedOutcome;
      /** Whether the run had the same events as the recorded one. */
      readonly sameSteps: boolean;
    };

/**
 * `same`: the recorded violation, or again none. `gone`: the recorded violation no longer occurs.
 * `other`: anything else.
 */
export type ChangedOutcome = 'same' | 'gone' | 'other';

/**
 * Runs `schedule` twice. Only the first run is traced, or else observed, and stops at breakpoints.
 * `onProgress` is called every 1,000 events, and `onEnd` after the first run. Throws E_NONDETERMINISM if the runs differ.
 */
export function replay(
  peer: Peer,
  schedule: Schedule,
  source: string,
  sink?: TraceSink,
  observer?: Observer,
  onProgress?: (run: 1 | 2, events: number) => void,
  onEnd: (simulation: Simulation) => void = () => {},
): RecordedRun {
  const trace =
    sink === undefined ? undefined : new TraceLines(completePeer(peer), { keep: 0, sink });
  const [first, second] = withBinding(
    () =>
      [
        recordRun(peer, schedule, {
          ...(trace === undefined ? { observer } : { trace }),
          onProgress: (events) => onProgress?.(1, events),
          onEnd,
        }),
        unobserved(() =>
          recordRun(peer, schedule, { onProgress: (events) => onProgress?.(2, events) }),
        ),
      ] as const,
  );
  if (first.result.hash === second.result.hash) return first;
  throw nondeterminismError({
    source,
    first: `hash ${first.result.hash}`,
    second: `hash ${second.result.hash}`,
    ...unobserved(() => findDivergence(peer, schedule)),
  });
}

/** Throws RaftSimError E_INAPPLICABLE if the run skipped any decision of the schedule. */
export function requireApplicable({ inapplicable }: RunResult, source: string): void {
  const [first] = inapplicable;
  if (first === undefined) return;
  const { at, decision, reason } = first;
  const more = inapplicable.length - 1;
  const others = more === 0 ? '' : ` (and ${more} more that cannot)`;
  throw new RaftSimError('E_INAPPLICABLE', {
    source,
    path: `decisions[${at}]`,
    found: `"${describeDecision(decision)}", but ${describeReason(reason)}${others}`,
    expected: 'a decision that applies',
    hint:
      'The code of the peer has changed since the file was written, or the file was edited. ' +
      'With --lenient such decisions are skipped and counted.',
  });
}

/** The error for a run that a command needs to fail. It has passed, or has reached `limit`. */
export function notFailing(source: string, limit: RunResult['limit'], hint: string): RaftSimError {
  const [found, expected] = limit
    ? [`a run without a verdict (${limit.message})`, 'a violation']
    : ['a run that violates no invariant', 'one that does'];
  return new RaftSimError('E_USAGE', { source, found, expected, hint });
}

/** Whether other code or another release explains a run that takes other steps than the file's. */
export function mayDiffer(file: Pick<ScheduleFile, 'engine' | 'peer'>): boolean {
  return isUpgraded(file) || hasCodeChanged(file);
}

/**
 * Compares a run with the outcome that its file recorded. Throws RaftSimError E_DIVERGED if a
 * generated schedule gives a different outcome with the same release and code. A schedule of decisions
 * stays meaningful when the code changes, so its difference is always returned.
 */
export function compare(file: ScheduleFile, run: RecordedRun, source: string): Comparison {
  const { expect } = file;
  if (expect === null) return { kind: 'unknown' };
  const { result } = run;
  const sameHash = result.hash === expect.hash && result.events === expect.position;
  if (isUpgraded(file)) {
    const ended = outcomeInOtherRelease(expect, result);
    if (sameHash && ended === 'same') return { kind: 'same' };
    return { kind: 'changed', outcome: ended, sameSteps: sameHash };
  }
  const recorded = JSON.stringify(inOrder(expect));
  if (JSON.stringify(inOrder(expectationOf(run))) === recorded) return { kind: 'same' };
  if (file.schedule.decisions !== undefined || hasCodeChanged(file)) {
    return { kind: 'changed', outcome: changedOutcome(expect, result), sameSteps: sameHash };
  }
  const where = sameHash
    ? `with the same events, but another ${differingFields(expect, expectationOf(run)).join(', ')}`
    : `first different ${between(expect, run)}`;
  throw new RaftSimError('E_DIVERGED', {
    source,
    found: `${describeVerdict(expectationOf(run))}, hash ${result.hash} after ${result.events} events, ${where}`,
    expected: `${describeVerdict(expect)}, hash ${expect.hash} after ${expect.position} events, as the file recorded`,
    hint:
      'The peer, the checks or the simulator has changed since the file was written, or the file was edited. ' +
      'If the change is intended, remove the outcome ("expect": null) and replay again.',
  });
}

/** A file records the invariant and the server that violated it, but not the message. */
function changedOutcome(expect: Expectation, { verdict, violation }: RunResult): ChangedOutcome {
  if (expect.verdict !== verdict) {
    return expect.verdict === 'violation' && verdict === 'pass' ? 'gone' : 'other';
  }
  if (violation === null) return 'same';
  const { property, kind, peer } = violation;
  const same =
    property === expect.property && kind === expect.kind && peer === (expect.peer ?? NONE);
  return same ? 'same' : 'other';
}

/** A file lasts across releases by its verdict and its check. Another server may be the one that violates it. */
function outcomeInOtherRelease(
  expect: Expectation,
  { verdict, violation }: RunResult,
): ChangedOutcome {
  if (expect.verdict === 'violation' && verdict === 'pass') return 'gone';
  const isSame =
    expect.verdict === verdict && isRecordedCheck(violation?.property, expect.property);
  return isSame ? 'same' : 'other';
}

/** The fields in a fixed order, whatever their order in the file. */
function inOrder(expect: Expectation): readonly unknown[] {
  return EXPECTED_FIELDS.map((name) => expect[name]);
}

function differingFields(a: Expectation, b: Expectation): readonly string[] {
  return EXPECTED_FIELDS.filter((name) => JSON.stringify(a[name]) !== JSON.stringify(b[name]));
}

const EXPECTED_FIELDS = [
  'verdict',
  'property',
  'kind',
  'peer',
  'position',
  'timeUs',
  'hash',
  'checkpoints',
] as const satisfies readonly (keyof Expectation)[];

function describeVerdict({ verdict, property }: Expectation): string {
  return verdict === 'violation' ? `violation of ${property ?? '?'}` : verdict;
}

function between(
  a: { readonly checkpoints: RecordedRun['checkpoints'] },
  b: { readonly checkpoints: RecordedRun['checkpoints'] },
): string {
  const { after, before } = firstDifference(a.checkpoints, b.checkpoints);
  return before === null ? `after event ${after}` : `between events ${after} and ${before}`;
}
