/** The global symbol under which a transpiled lab class finds lab/bridge/step-promise.ts. */
export const STEP_PROMISE = 'raft-sim.StepPromise';
