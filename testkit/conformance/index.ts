/** How far a peer is a Raft: a suite for any test runner, and the outcome as a table. */
export { conformanceCases, testConformance } from './cases.ts';
export type { ConformanceCase, ConformanceOptions, TestFunction, Tier } from './cases.ts';
export type { Feature } from './driven/features.ts';
export { Nonconformity } from './driven/nonconformity.ts';
export { checkConformance, printConformance } from './outcomes.ts';
export type { ConformanceOutcome } from './outcomes.ts';
