/** Merges the results of `lab`. */
import { labFailureAt, labPart, requireSubject } from '../../../campaign/journal/lab-part.ts';
import type { LabFailureReport } from '../../../campaign/kinds/lab/failure.ts';
import { labTotalsOf } from '../../../campaign/kinds/lab/lab.ts';
import { concludeLab } from '../lab/many.ts';
import { printLabFailure } from '../lab/report.ts';
import { missingWords } from '../../report/missing.ts';
import { Reporters } from '../../reporters/reporters.ts';
import { plural } from '../../terminal/format.ts';
import { lookInto, merged, type Merger } from './request.ts';

export const mergeLab: Merger = async (asked) => {
  const { terminal, flags, watch } = asked;
  const sum = merged(asked, labPart, requireSubject);
  const { maxFailures: _, ...spec } = sum.request;
  const { sums, found, limits, elapsedMs } = sum.state;
  const totals = labTotalsOf(spec, sums);
  const reporters = new Reporters(terminal, flags.reporter);
  const failures: LabFailureReport[] = [];
  await lookInto(asked, found, async (note) => {
    const report = await labFailureAt(note, spec.without);
    watch.pause();
    printLabFailure(reporters.console, report);
    failures.push(report);
  });
  watch.pause();
  const outcome = {
    ...totals,
    spec,
    sums,
    failures,
    furtherFailures: totals.failed - failures.length,
    limits,
    divergences: [],
    error: null,
    endedBy: 'done',
    elapsedMs,
  } as const;
  return concludeLab(outcome, reporters, plural(sum.parts, 'part'), missingWords(sum));
};
