/** What a lab solution may meet in a run with `SimulationConfig.courseTiming`. */

/**
 * - `late-service`: the service may wait for a later message or tick before it reads `applyCh` again, or calls its server.
 * - `long-pauses`: a paused goroutine may miss several inputs.
 * - `inline-snapshots`: the service may call `Snapshot` after any command, before it reads the next one.
 * - `racing-snapshots`: a call of `Snapshot` may pause, and may come just after the server has sent its last snapshot.
 */
export const COURSE_TIMINGS = [
  'late-service',
  'long-pauses',
  'inline-snapshots',
  'racing-snapshots',
] as const;

export type CourseTiming = (typeof COURSE_TIMINGS)[number];
