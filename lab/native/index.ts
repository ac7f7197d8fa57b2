/** Runs a directory's own Go tests natively, with a virtual clock and a seeded scheduler. */
export { buildTests, hasGoTests } from './build.ts';
export { runTest, SCHEDULER_VERSION, testCommand } from './run.ts';
export type * from './types.ts';
