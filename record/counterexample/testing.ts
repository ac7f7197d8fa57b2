/** Test helpers for building counterexamples. */
import type { Peer } from '../../contract/peer.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { AT_ONCE, deliver, timeout } from '../../sim/scheduler/decisions/testing.ts';
import { withDecisions } from '../../sim/to-decisions.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { necessityOf, type Necessity } from './necessity.ts';
import { recordSteps } from './record.ts';
import { normalise } from './settle.ts';

export { deliver, drawn, timeout } from '../../sim/scheduler/decisions/testing.ts';

/**
 * Three servers whose services take no time, and whose disks take none unless `writeMaxUs` is above
 * 0.
 */
export function decided(decisions: readonly Decision[], writeMaxUs = 0): Schedule {
  const config = { ...AT_ONCE, disk: { ...AT_ONCE.disk, writeMaxUs } };
  const empty = { scenario: 'calm', seed: { high: 0, low: 1 }, config, faults: [] };
  return withDecisions(empty, decisions, false);
}

export const persist = (node: number): Decision => ({ do: 'persist', node });

export const crash = (node: number, writes = 0): Decision => ({
  do: 'crash',
  node,
  writes,
  torn: null,
});

export const restart = (node: number): Decision => ({ do: 'restart', node });

/** n1 votes for n2 after voting for itself, if its peer allows it. */
export const TWO_VOTES: readonly Decision[] = [
  timeout(1),
  timeout(2),
  deliver('RequestVote', 2, 1),
];

/** The peer, with `text` as the description of all its messages. */
export function saying(peer: Peer, text: string): Peer {
  return { ...peer, describe: () => text };
}

/** Analyses `schedule` in at most `maxRuns` runs. The verdicts refer to its normalised decisions. */
export function findNecessity(peer: Peer, schedule: Schedule, maxRuns: number): Necessity {
  return necessityOf(peer, recordSteps(peer, normalise(peer, schedule)), maxRuns, () => false);
}
