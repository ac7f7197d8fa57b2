/** The lab's tests can fail: each detects the bugs it is meant for, by its own checks. */
import { expect, test } from '@jest/globals';
import { optionalCheckNames } from '../../sim/check/invariants/rules.ts';
import { runLab, type LabRun } from '../../lab/run.ts';
import { LAB_TESTS, labTestNamed } from '../../lab/suite/index.ts';
import { raft } from '../../raft/index.ts';
import type { Peer } from '../../contract/peer.ts';
import { leading, sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { LAB_BUGS, LAB_ONLY_BUGS, sendingWithHeartbeats, type LabBug } from './testing/lab-bugs.ts';
import { PLANTED_BUGS } from './index.ts';

/** One run, checked by the harness alone. */
function judgedByLab(name: string, low: number, peer: Peer): Promise<LabRun> {
  return runLab(labTestNamed(name)!, {
    peer,
    seed: { high: 0, low },
    without: optionalCheckNames(),
  });
}

/** Whether the harness failed the run, as opposed to a limit or a peer contract violation. */
function failedTheTest({ report, violation, limit }: LabRun): boolean {
  return report.failure !== null && violation === null && limit === null;
}

/** The bug's first seed that fails the test; the run is undefined if none does. */
async function firstFailure(
  { seeds }: LabBug['lab'],
  peer: Peer,
  name: string,
): Promise<{ readonly low: number; readonly run: LabRun | undefined }> {
  for (let low = 1; low <= seeds; low++) {
    const run = await judgedByLab(name, low, peer);
    if (failedTheTest(run)) return { low, run };
  }
  return { low: 0, run: undefined };
}

const pairs = LAB_BUGS.flatMap(({ name: planted, peer, lab }) =>
  lab.tests.map((name) => ({ planted, test: name, peer: lab.peer ?? peer, lab })),
);

test.each(LAB_TESTS)('$name catches a bug', ({ name }) => {
  const caught = pairs.filter((pair) => pair.test === name).map(({ planted }) => planted);
  expect(caught).not.toEqual([]);
});

test('bugs have unique names and refer to existing tests', () => {
  const all = [...PLANTED_BUGS, ...LAB_ONLY_BUGS];
  expect(new Set(all.map(({ name }) => name)).size).toBe(all.length);
  expect(pairs.filter((pair) => labTestNamed(pair.test) === undefined)).toEqual([]);
  expect(LAB_BUGS.filter(({ lab }) => lab.tests.length === 0)).toEqual([]);
});

/** Selects one test for each bug in the pre-commit tier. */
const judged = LAB_BUGS.flatMap(({ name }) =>
  leading(
    pairs.filter(({ planted }) => planted === name),
    1,
  ),
);

test.each(leading(judged, 2))('$planted makes $test fail', async ({ lab, peer, test: name }) => {
  const { low, run } = await firstFailure(lab, peer, name);
  expect(run?.report).toMatchObject({ passed: false, failure: expect.any(String) });

  // The invariants find the bug no later than the harness, or not at all.
  const seed = { high: 0, low };
  const watched = await runLab(labTestNamed(name)!, { peer, seed });
  const { violation, report } = watched;
  if (lab.properties.length === 0) expect(violation).toBeNull();
  else expect(lab.properties).toContain(violation?.property);
  expect(report.failedAtMs).toBeLessThanOrEqual(run!.report.failedAtMs!);
  expect(watched.events).toBeLessThanOrEqual(run!.events);

  // The bug is to blame, not the seed.
  expect((await judgedByLab(name, low, raft as Peer)).report.failure).toBeNull();
});

ciTest('waiting for a heartbeat is no bug by itself', async () => {
  for (let low = 1; low <= sized(1); low++) {
    const { report } = await judgedByLab('TestFigure82C', low, sendingWithHeartbeats(raft));
    expect(report.failure).toBeNull();
  }
});
