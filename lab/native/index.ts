/** Runs a directory's own Go tests natively, with a virtual clock and a seeded scheduler. */
export { buildTests, hasGoTests } from './build.ts';
export { SCHEDULER_VERSION } from './policy.ts';
export { runTest, testCommand } from './run.ts';
export type * from './types.ts';
