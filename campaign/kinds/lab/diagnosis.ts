/** Explains the failed lab run of lab-style servers, which cannot be shrunk. */
import type { LabSubject } from '../../../project/lab/subject.ts';
import { locateConflict } from '../../../project/source/locate.ts';
import type { Conflict } from '../../../record/cause/conflict-type.ts';
import { optionalCheckNames } from '../../../sim/check/invariants/rules.ts';
import { toSeed } from '../../engine/seeds.ts';
import { registeredTest, type LabFinding } from './runs.ts';

export interface LabDiagnosis {
  /** The cause or the suspects, with their lines, or a clause that says why they are unknown. */
  readonly conflict: Conflict | string | null;
  /** Whether the same run passes the test's own assertions, which are all that the course checks. */
  readonly passesCourse: boolean;
}

/** Repeats the run once to record it, and once without invariants if one has ended it. */
export async function diagnoseLabFailure(
  subject: LabSubject,
  { test: name, seed: number, run: { violation } }: LabFinding,
): Promise<LabDiagnosis> {
  const [test, seed] = [registeredTest(name), toSeed(number)];
  const conflict = locateConflict((await subject.record(test, seed)).recording);
  if (violation === null || violation.kind === 'contract') return { conflict, passesCourse: false };
  const { report } = await subject.without(optionalCheckNames()).run(test, { seed });
  return { conflict, passesCourse: report.passed };
}
