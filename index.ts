/** raft-sim: a deterministic discrete-event simulator for Raft, and a Raft to run in it. */
export * from './raft/index.ts';
export * from './simulator.ts';
export { defineConfig } from './project/config/config.ts';
export type { Config } from './project/config/config.ts';
export type {
  CampaignReport,
  ReportedFailure,
  Reporter,
  ShrunkFailure,
} from './project/config/reporter.ts';
export { registerScenario, scenarioNamed, scenarios } from './scenarios/index.ts';
export { keyValue } from './scenarios/services/key-value.ts';
export type { Scenario } from './scenarios/recipes/scenario.ts';
