/**
 * Permanently failed servers: a minority that crashes when the heal phase begins and never
 * restarts. This exposes bugs that stay hidden when every server returns, because recovery must use
 * the votes and logs of the survivors. TigerBeetle's VOPR similarly heals only a core of its
 * cluster.
 */
import type { PeerId } from '../../contract/peer.ts';
import type { SimulationConfig } from './config.ts';
import { firstVoters } from './bootstrap.ts';
import { describeValue, RaftSimError } from '../../lib/errors.ts';

type Lost = Pick<SimulationConfig, 'peers' | 'bootstrap' | 'lostForGood'>;

/** Returns how many of `voters` voters may fail while leaving a majority. */
export function maxPermanentFailures(voters: number): number {
  return (voters - 1) >> 1;
}

/**
 * Returns the first problem in `lostForGood`, or null. `at` is the position in the list, or -1 for
 * the whole list.
 */
export function lostProblem(
  config: Lost,
): { readonly at: number; readonly expected: string } | null {
  const { peers, lostForGood = [] } = config;
  const voters = firstVoters(config);
  const most = maxPermanentFailures(voters.length);
  if (lostForGood.filter((id) => voters.includes(id)).length > most) {
    const expected = `at most ${most} of ${voters.length} voters, as a majority must be left`;
    return { at: -1, expected };
  }
  for (let at = 0; at < lostForGood.length; at++) {
    const id = lostForGood[at]!;
    if (!Number.isInteger(id) || id < 1 || id > peers) {
      return { at, expected: `an integer from 1 to ${peers}` };
    }
    if (lostForGood.indexOf(id) !== at) return { at, expected: 'each server once' };
  }
  return null;
}

/** Returns the permanently failed servers. Throws RaftSimError E_SCHEMA if the list is invalid. */
export function lostServers(config: Lost): readonly PeerId[] {
  const { lostForGood = [] } = config;
  const problem = lostProblem(config);
  if (problem === null) return lostForGood;
  const { at, expected } = problem;
  throw new RaftSimError('E_SCHEMA', {
    source: 'the configuration',
    path: at < 0 ? 'lostForGood' : `lostForGood[${at}]`,
    found: describeValue(at < 0 ? lostForGood : lostForGood[at]),
    expected,
  });
}

/** Returns `config` with these servers permanently failed. An empty list omits the field. */
export function withLost(
  config: SimulationConfig,
  lostForGood: readonly PeerId[],
): SimulationConfig {
  const { lostForGood: _others, ...rest } = config;
  if (lostForGood.length === 0) return rest;
  return { ...rest, lostForGood: lostForGood.toSorted((a, b) => a - b) };
}
