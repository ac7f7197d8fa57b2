/** For tests: replays a schedule that `raft-sim save` has kept. */
import { fileURLToPath } from 'node:url';
import type { Peer } from '../contract/peer.ts';
import type { RunResult } from '../sim/run.ts';
import { readForAnyPeer, readSchedule } from '../project/files/read-schedule.ts';
import type { Config } from '../project/config/config.ts';
import { peerOfConfig } from '../project/config/under-test.ts';
import { readRegression, runRegression } from './corpus/regressions.ts';
import { argumentsOf, isObject } from '../lib/arguments.ts';

export interface RegressionReplay extends RunResult {
  /** In words: `pass`, or what broke and how. */
  readonly outcome: string;
}

/**
 * Runs the schedule in `file` as the code is now: with the peer of its scenario, with another, or with that of a configuration
 * (`raft-sim.config.ts`), whose scenarios and rules are known then. Decisions that do not apply any more are passed over and
 * listed in `inapplicable`.
 *
 * Throws RaftSimError if the file is bad, or if the run comes out differently the second time.
 */
export function replayRegression(file: URL | string, tested?: Peer | Config): RegressionReplay {
  argumentsOf('replayRegression').that(
    'file',
    file,
    typeof file === 'string' || (isObject(file) && 'href' in file),
    'a path or a URL',
  );
  if (tested !== undefined) argumentsOf('replayRegression').object('tested', tested);
  const path = typeof file === 'string' ? file : fileURLToPath(file);
  const peer = tested === undefined || isPeer(tested) ? tested : peerOfConfig(tested);
  const regression = readRegression(path, peer === undefined ? readSchedule : readForAnyPeer);
  const { result } = runRegression(regression, peer ?? regression.scenario.peer);
  return { ...result, outcome: outcomeOf(result) };
}

function isPeer(tested: Peer | Config): tested is Peer {
  return 'step' in tested;
}

function outcomeOf({ violation, limit }: RunResult): string {
  if (violation !== null) {
    const { property, kind, message } = violation;
    return `violation of ${property} (${kind}): ${message}`;
  }
  return limit === null ? 'pass' : `unknown, a limit was reached: ${limit.message}`;
}
