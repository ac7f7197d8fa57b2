/** `raft-sim/regression`: replays a schedule from `raft-sim save` in a test. */
import { fileURLToPath } from 'node:url';
import type { Peer } from '../contract/peer.ts';
import type { RunResult } from '../sim/run.ts';
import { readForAnyPeer, readSchedule } from '../project/files/read-schedule.ts';
import type { Config } from '../project/config/config.ts';
import { peerOfConfig } from '../project/config/under-test.ts';
import { readRegression, runRegression } from './corpus/regressions.ts';
import { argumentsOf, isObject } from '../lib/arguments.ts';

export interface RegressionReplay extends RunResult {
  /** `pass`, or a description of the violation or the limit. */
  readonly outcome: string;
}

/**
 * Runs the schedule in `file` against the current code. `tested` is a peer, or a configuration
 * (`raft-sim.config.ts`), whose scenarios and invariants are then registered. The default is the
 * peer of the file's scenario. Decisions that no longer apply are skipped and listed in
 * `inapplicable`.
 *
 * Throws RaftSimError if the file is invalid, or if a second run differs from the first.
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
  return { ...result, outcome: describeOutcome(result) };
}

function isPeer(tested: Peer | Config): tested is Peer {
  return 'step' in tested;
}

function describeOutcome({ violation, limit }: RunResult): string {
  if (violation !== null) {
    const { property, kind, message } = violation;
    return `violation of ${property} (${kind}): ${message}`;
  }
  return limit === null ? 'pass' : `unknown, a limit was reached: ${limit.message}`;
}
