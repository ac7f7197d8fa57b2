/** `raft-sim/regression`: replays a schedule from `raft-sim save` in a test. */
import { fileURLToPath } from 'node:url';
import type { Peer } from '../contract/peer.ts';
import type { RunResult } from '../sim/run.ts';
import { readForAnyPeer, readSchedule } from '../project/files/read-schedule.ts';
import type { Config } from '../project/config/config.ts';
import { transpileExport } from '../project/config/load-peer.ts';
import { transpile } from '../project/config/transpile.ts';
import { peerOfConfig, useSetup } from '../project/config/under-test.ts';
import { peerUnderTest } from '../scenarios/subject.ts';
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

/**
 * Loads lab-style servers as a peer for {@link replayRegression}, and makes them the code under test.
 * `source` is a module, the directory of a solution in Go or, with `isConfig`, a configuration file.
 * `name` selects a module's export.
 *
 * Rejects with RaftSimError if the servers cannot be built or loaded.
 */
export async function loadLabPeer(
  source: URL | string,
  {
    name = 'default',
    isConfig = false,
  }: { readonly name?: string; readonly isConfig?: boolean } = {},
): Promise<Peer> {
  const path = source instanceof URL ? fileURLToPath(source) : source;
  argumentsOf('loadLabPeer').text('source', path).text('name', name);
  await useSetup({
    config: isConfig ? await transpile(path) : null,
    isConfigNamed: isConfig,
    peer: isConfig ? null : { ...(await transpileExport(path)), name },
  });
  return peerUnderTest();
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
