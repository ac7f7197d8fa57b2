/** What a listener to probes needs in order to look at a running step. */
import { enterStep, leaveStep, stepUnderWay } from '../../sim/peer/purity-guard.ts';

const MAX_FRAMES = 100;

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

/** The frames of the current stack, innermost first. */
export function callSites(): NodeJS.CallSite[] {
  // oxlint-disable-next-line typescript/unbound-method -- it is only put back
  const { prepareStackTrace, stackTraceLimit } = Error;
  Object.assign(Error, {
    prepareStackTrace: (_: Error, sites: NodeJS.CallSite[]) => sites,
    stackTraceLimit: MAX_FRAMES,
  });
  try {
    return new Error('probe').stack as unknown as NodeJS.CallSite[];
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}
