/** Unit tests for a peer, under any test runner: a cluster driven by hand, and the rules of the contract as cases. */
export { Cluster } from './cluster.ts';
export type { ClusterOptions, Travelling } from './options.ts';
export { contractCases } from './contract-cases.ts';
export type { ContractCase } from './contract-cases.ts';
export * from '../../raft/messages/messages.ts';
