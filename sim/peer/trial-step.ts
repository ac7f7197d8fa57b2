/**
 * Shows the steps of a trial run to the watchdog, which then limits and locates each like a step of any run.
 * A trial has no time limit of its own, because what it learns must not depend on the machine's speed.
 */
import type { PeerId } from '../../contract/peer.ts';
import { enterStep, leaveStep, stepUnderWay } from './purity-guard.ts';

/** The command line sets `onStep`, to show that a long trial run is working. */
export const trialProgress: { onStep?: () => void } = {};

/** Runs `body` as the step in which `server` handles `input`. */
export function trialStep<T>(server: PeerId, input: string, body: () => T): T {
  // A run with new options makes its trial inside the start of its first server.
  const outer = stepUnderWay();
  if (outer === null) trialProgress.onStep?.();
  enterStep(server, input);
  try {
    return body();
  } finally {
    if (outer === null) leaveStep();
    else enterStep(outer.peer, outer.input);
  }
}
