import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { voteResetByAppendEntries } from '../../../lab/examples/testing/raft-bugs.ts';
import forgetful from '../../../lab/examples/figure-2-raft.ts';
import type { MakeRaft } from '../../../lab/api/api.ts';
import { classSubject } from '../../../project/lab/subject.ts';
import { Steps } from '../../../record/cause/steps.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { toSeed } from '../../engine/seeds.ts';
import { diagnoseLabFailure, type LabDiagnosis } from './diagnosis.ts';
import { registeredTest } from './runs.ts';

async function diagnose(make: MakeRaft, name: string, seed = 1n): Promise<LabDiagnosis> {
  const subject = classSubject(make);
  const run = await subject.run(registeredTest(name), { seed: toSeed(seed) });
  expect(run.report.passed).toBe(false);
  return diagnoseLabFailure(subject, { test: name, seed, run });
}

test('a failure that the course would also report leaves the grade in doubt', async () => {
  const { passesCourse, conflict } = await diagnose(forgetful, 'TestPersist12C');
  expect(passesCourse).toBe(false);
  const { file, line, code } = conflict!.suspects!.find(({ source }) => source)!.source!;
  expect(file).toBe('lab/examples/figure-2-raft.ts');
  expect(code!.lines[line - code!.first]).toBe(readFileSync(file, 'utf8').split('\n')[line - 1]);
});

test("a server's first start is no restart", async () => {
  const subject = classSubject(forgetful);
  const { recording } = await subject.record(registeredTest('TestInitialElection2A'), toSeed(1n));
  const steps = new Steps(recording);
  expect(steps.ids.flatMap((id) => steps.restartOf(id) ?? [])).toEqual([]);
});

ciTest('a failure that only an invariant sees leaves the grade unaffected', async () => {
  const { passesCourse } = await diagnose(voteResetByAppendEntries, 'TestManyElections2A', 4n);
  expect(passesCourse).toBe(true);
});
