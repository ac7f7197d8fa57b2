/**
 * A run of the lab as a schedule file, which every command for recorded runs opens. The test's script is no part of it:
 * what it did to the servers, and what became of all messages, is there as decisions.
 *
 * Only runs of pure peers can be written down so. Time is lost, as in all decisions: a test that failed because something
 * took too long becomes a run that ends where the test gave up.
 */
import type { Peer } from '../../../contract/peer.ts';
import { LAB_RAFT, labConfig } from '../../../lab/cluster/simulated-cluster.ts';
import type { LabTest } from '../../../lab/report/lab-test.ts';
import type { LabRun } from '../../../lab/run.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { runSchedule } from '../../../sim/run.ts';
import type { Decision } from '../../../sim/schedule/decision.ts';
import { printScheduleFile } from '../../../sim/schedule/file/schedule-file.ts';
import { takingTime, withDecisions, writeDown } from '../../../sim/write-down.ts';
import { toSeed } from '../../engine/seeds.ts';
import { fileOfRun, recordRun } from '../../../project/files/recorded-run.ts';
import { withRules } from '../../../sim/schedule/rule-choice.ts';

/** The scenario whose servers are the peer under test, and in which nothing else happens. */
const SCENARIO = 'calm';

/**
 * The text of the file. A service of the lab may capture a snapshot in the middle of what it applies; in the file it does so
 * behind that. Throws RaftSimError E_TIMING if the run hangs on the difference.
 */
export function labScheduleFile(
  peer: Peer,
  test: LabTest,
  seed: bigint,
  run: LabRun,
  decisions: readonly Decision[],
  without: readonly string[] = [],
): string {
  const config = withRules(takingTime(labConfig(test.servers, LAB_RAFT)), { without });
  const world = { scenario: SCENARIO, seed: toSeed(seed), config, faults: [] };
  const told = withDecisions(world, decisions, false);
  const { violation, inapplicable } = runSchedule(peer, told);
  const isSame = violation?.property === run.violation?.property;
  if (
    !isSame ||
    (violation === null && !inapplicable.every(({ decision }) => isOfDisk(decision)))
  ) {
    throw new RaftSimError('E_TIMING', {
      source: `${test.name}, seed ${seed}`,
      found: `${violation?.property ?? 'no violation'}, and ${inapplicable.length} decisions that do not apply`,
      expected: `${run.violation?.property ?? 'no violation'} when the run is written down as decisions`,
      hint: 'This failure depends on when services take snapshots; run the test again to see it.',
    });
  }
  // Without the decisions that did not apply.
  const { schedule } = writeDown(peer, told);
  return printScheduleFile(fileOfRun(peer, schedule, recordRun(peer, schedule)));
}

/** A snapshot that has nothing to add is not taken, and not written. */
function isOfDisk(decision: Decision): boolean {
  return decision.do === 'snapshot' || decision.do === 'persist';
}
