/** The extras `lasting-leader` and `all-answers` examine a cluster that seems to have recovered. */
import type { Us } from '../../contract/peer.ts';
import {
  MAX_LEADERSHIPS,
  whyRecoveryIsImpossible,
  type Missing,
  type Progress,
} from '../check/liveness/liveness.ts';
import { hasExtra } from '../schedule/config.ts';
import type { World } from '../world/world.ts';
import { isWithinHorizon, type StageStart } from './horizon.ts';

/**
 * A server must answer a request within this many of its own steps. The bound is not a time,
 * because a peer can count only steps and an idle server takes few.
 */
export const MAX_UNANSWERED_STEPS = 200;

/** A cluster that has elected this many leaders in one phase may have recovered only for a moment. */
const SEVERAL_LEADERS = 3;

/**
 * Returns a finding, `wait` if only more time can tell, or null if all is well. `earlier` is the
 * progress at the start of the last phase, and `start` is that of the probe.
 */
export function doubtAbout(
  world: World,
  earlier: Progress,
  healedUs: Us,
  start: StageStart,
): Missing | 'wait' | null {
  const { config, ledger, nodes, nowUs, peer } = world;
  if (config.extras === undefined || whyRecoveryIsImpossible(world, -Infinity) !== null)
    return null;
  const { size } = ledger.leaders;
  if (hasExtra(config, 'lasting-leader') && size - earlier.leaderships >= SEVERAL_LEADERS) {
    const leaderships = size - earlier.leadershipsAtHeal;
    const facts = { afterMs: Math.round((nowUs - healedUs) / 1000), leaderships };
    return leaderships > MAX_LEADERSHIPS ? { code: 'leaders-change', facts } : 'wait';
  }
  // Reads and the calls of a hosted peer are left to Calls Return.
  if (!hasExtra(config, 'all-answers') || peer.adapterTraits !== undefined) return null;
  let isOpen = false;
  for (const { id: server, up, open, steps, view } of nodes) {
    for (const { id: request, asks, sinceStep, wanted } of up ? open : []) {
      // The age is negative once another attempt with this id has had an answer.
      const age = steps - sinceStep;
      if (asks !== 'entry' || age < 0) continue;
      // A leader may hold a membership change until a new server has caught up.
      const mayHold =
        wanted !== undefined && view.role === 'leader' && isWithinHorizon(world, start);
      if (age > MAX_UNANSWERED_STEPS && !mayHold)
        return { code: 'left-unanswered', facts: { server, request } };
      isOpen = true;
    }
  }
  return isOpen ? 'wait' : null;
}
