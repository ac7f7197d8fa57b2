/** Test fixtures: recorded runs, and a peer with malicious strings. */
import { Recording } from '../record/recording.ts';
import { raft, type RaftMessage, type RaftState } from '../raft/index.ts';
import type { Peer } from '../contract/peer.ts';
import { scenarioNamed } from '../scenarios/index.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';

/** Records the run that `seed` generates, truncated after `maxEvents`. */
export function recordScenario(
  name: string,
  seed: number,
  options: { readonly maxEvents?: number; readonly peers?: number; readonly peer?: Peer } = {},
): Recording {
  const { maxEvents, peers = 5 } = options;
  const scenario = scenarioNamed(name);
  if (scenario === undefined) throw new Error(`no scenario ${name}`);
  const value = { high: 0, low: seed };
  const drawn = scenario.draw(value, peers);
  const { limits } = drawn.config;
  const config =
    maxEvents === undefined ? drawn.config : { ...drawn.config, limits: { ...limits, maxEvents } };
  const schedule: Schedule = { scenario: name, seed: value, ...drawn, config };
  return new Recording(options.peer ?? scenario.peer, schedule);
}

/** Text that must only ever be displayed. */
export const HOSTILE =
  '</script><script>alert(1)</script><!-- "\'&amp; \u202egnp\u2028 \ud800 007 \u0000 {at} 1';

/** Raft whose name and messages contain hostile text. */
export const hostilePeer: Peer<RaftState, RaftMessage> = {
  ...raft,
  name: `raft ${HOSTILE}`,
  describe: (message) => `${raft.describe(message)} ${HOSTILE}`,
};
