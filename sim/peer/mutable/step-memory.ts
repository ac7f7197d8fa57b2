/**
 * A mutable peer returns to an earlier state only by replaying its whole life, which takes seconds in a long
 * run. A display that needs just the disks and timers of a recorded run therefore reuses the recorded steps.
 */
import type { PeerConfig } from '../../../contract/peer.ts';
import { StepTime } from '../../random/step-sources.ts';

interface Remembered {
  readonly result: unknown;
  /** What the step did to the shared clock. */
  readonly endUs: number;
  readonly hasReadClock: boolean;
}

/** The step that a recorded run has taken from each state. */
const steps = new WeakMap<object, Remembered | undefined>();
let mode: 'remember' | 'recall' | null = null;

/** To recall, `body` must only repeat a part of a run whose steps were remembered. */
export function withStepMemory<T>(wanted: 'remember' | 'recall', body: () => T): T {
  const before = mode;
  mode = wanted;
  try {
    return body();
  } finally {
    mode = before;
  }
}

export function rememberStep({ sharedClock }: PeerConfig, from: object, result: unknown): void {
  if (mode !== 'remember') return;
  // If a run tries several steps from one state, it must take them all again.
  if (steps.has(from)) return void steps.set(from, undefined);
  steps.set(from, {
    result,
    endUs: sharedClock?.nowUs ?? 0,
    hasReadClock: sharedClock instanceof StepTime && sharedClock.isReadInStep,
  });
}

/** Returns the result of the step from this state, or undefined if the peer must take it. */
export function recallStep({ sharedClock }: PeerConfig, from: object): unknown {
  const step = mode === 'recall' ? steps.get(from) : undefined;
  if (step === undefined) return undefined;
  sharedClock?.advanceTo(step.endUs);
  if (step.hasReadClock) sharedClock!.markRead();
  return step.result;
}
