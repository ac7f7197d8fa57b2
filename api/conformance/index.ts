/** `raft-sim/conformance`: a Raft conformance suite for any test runner. */
export { conformanceCases, testConformance } from './cases.ts';
export type { ConformanceCase, ConformanceOptions, TestFunction, Tier } from './cases.ts';
export type { Feature } from './facts/features.ts';
export { Nonconformity } from './facts/fact-cluster.ts';
export { checkConformance, printConformance } from './cases.ts';
export type { ConformanceOutcome } from './cases.ts';
