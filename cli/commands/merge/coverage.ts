/** Merges the results of `coverage`. */
import type { FailureReport } from '../../../campaign/failures/failure.ts';
import { checkFuzz } from '../../../campaign/journal/checks.ts';
import { coveragePart } from '../../../campaign/journal/fuzz-part.ts';
import { failureOf } from '../../../campaign/kinds/fuzz/fuzz.ts';
import { registeredScenario } from '../../../campaign/kinds/fuzz/runs.ts';
import { watchedBy } from '../../../scenarios/recipes/watched.ts';
import { checkFiles, reportCoverage } from '../coverage/report.ts';
import { missingWords } from '../../report/missing.ts';
import { fuzzOutcomeOf } from './fuzz.ts';
import { lookInto, merged, type Merger } from './request.ts';

export const mergeCoverage: Merger = async (asked) => {
  const { terminal, flags, watch } = asked;
  const { html, json } = flags;
  checkFiles(flags);
  const sum = merged(asked, coveragePart, checkFuzz);
  const { spec, strict } = sum.request;
  const scenario = watchedBy(registeredScenario(spec.scenario), spec.rules ?? {});
  const failures: FailureReport[] = [];
  await lookInto(asked, sum.state.found, ({ seed, directory = '.' }) => {
    failures.push(failureOf(scenario, spec, seed, directory));
  });
  watch.pause();
  return reportCoverage(terminal, fuzzOutcomeOf(sum, failures), {
    scenario,
    strict: strict || flags.strict === true,
    missing: missingWords(sum),
    html,
    json,
  });
};
