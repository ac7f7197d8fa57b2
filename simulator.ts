/** The door of `raft-sim/sim`: build a schedule, run it, watch it; look for schedules that fail, and cut them down. */
export * from './search/index.ts';
export * from './sim/index.ts';
export { describeFault, describeNote } from './record/format/notes.ts';
// These take precedence over the engine's exports of the same names.
export { runSchedule, Simulation } from './deprecated/sim/run.ts';
export type { RunOptions, SimulationOptions } from './deprecated/sim/run.ts';
export { Recorder } from './deprecated/sim/recorder.ts';
export type { RecordedEvent } from './deprecated/sim/recorder.ts';
