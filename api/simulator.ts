/** `raft-sim/sim`: build, run and observe schedules; search for failing ones and shrink them. */
export * from '../search/index.ts';
export * from '../sim/index.ts';
export { describeFault, describeNote } from '../record/format/notes.ts';
// These take precedence over the engine's exports of the same names.
export { runSchedule, Simulation } from './deprecated-run.ts';
export type { RunOptions, SimulationOptions } from './deprecated-run.ts';
export { RpcNetwork } from './deprecated-network.ts';
export { Recorder } from './deprecated-recorder.ts';
export type { RecordedEvent } from './deprecated-recorder.ts';
