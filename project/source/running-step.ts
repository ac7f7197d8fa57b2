/** What a listener to probes needs in order to look at a running step. */
import { enterStep, leaveStep, stepUnderWay } from '../../sim/peer/purity-guard.ts';

/** Suspends the purity guard, which is meant for the peer and not for its tracer. */
export function outsideStep<T>(body: () => T): T {
  const step = stepUnderWay();
  leaveStep();
  try {
    return body();
  } finally {
    if (step !== null) enterStep(step.peer, step.input);
  }
}

export function receiverOf(getSelf: () => unknown): unknown {
  try {
    const self = getSelf();
    // A plain function in sloppy mode gets the global object.
    return typeof self === 'object' && self !== null && 'globalThis' in self ? undefined : self;
  } catch {
    // A constructor has not called `super` yet.
    return undefined;
  }
}
