/** A Raft that can never pass, and a run in which it stalls. */
import type { Peer } from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { withDecisions } from '../../sim/to-decisions.ts';

export const SEED = { high: 0, low: 1 };

/** It ignores every message, so only a sole voter can lead. */
export const neverElects: Peer<RaftState, RaftMessage> = {
  ...raft,
  name: 'never-elects',
  step: (config, state, input) =>
    input.type === 'message' ? { state, effects: [] } : raft.step(config, state, input),
};

/** A heal phase of two servers and nothing else, which is what a stall of that Raft shrinks to. */
export const STALL: Schedule = withDecisions(
  { scenario: 'calm', seed: SEED, config: { ...CALM_CONFIG, peers: 2 }, faults: [] },
  [],
  true,
);
