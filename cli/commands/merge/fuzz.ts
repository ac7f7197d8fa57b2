/** Merges the results of `fuzz`. */
import { replayRegressions } from '../../../campaign/corpus/round.ts';
import type { FailureReport } from '../../../campaign/failures/failure.ts';
import { checkFuzz } from '../../../campaign/journal/checks.ts';
import { fuzzPart, type CampaignRequest } from '../../../campaign/journal/fuzz-part.ts';
import type { Merged } from '../../../campaign/journal/merge.ts';
import { isStoredCampaign } from '../../../campaign/journal/stored.ts';
import { failureOf, type FuzzOutcome } from '../../../campaign/kinds/fuzz/fuzz.ts';
import { registeredScenario } from '../../../campaign/kinds/fuzz/runs.ts';
import { noteOf, type FuzzState } from '../../../campaign/kinds/fuzz/state.ts';
import { watchedBy } from '../../../scenarios/recipes/watched.ts';
import { conclude, type FuzzConclusion } from '../fuzz/conclude.ts';
import { corpusFor, requireCorpus } from '../fuzz/corpus.ts';
import { printFailure } from '../fuzz/report-failure.ts';
import { reportStored } from '../fuzz/stored.ts';
import { missingWords } from '../../report/missing.ts';
import { Reporters } from '../../reporters/reporters.ts';
import { plural } from '../../terminal/format.ts';
import { lookInto, merged, type Merger } from './request.ts';
import { pagesOf } from '../../report/page-code.ts';

export const mergeFuzz: Merger = async (asked) => {
  const { terminal, files, flags, watch } = asked;
  if (isStoredCampaign(files[0]!)) return reportStored(terminal, files, flags);
  const sum = merged(asked, fuzzPart, checkFuzz);
  const { request, state, basis, parts } = sum;
  const { spec, maxFailures } = request;
  const scenario = watchedBy(registeredScenario(spec.scenario), spec.rules ?? {});
  const corpus = corpusFor(scenario, flags.regressions, spec.rules);
  requireCorpus(corpus, basis['corpus'] ?? '', flags.regressions);
  const reporters = new Reporters(terminal, flags.reporter);
  const reports: FailureReport[] = [];
  const onFailure = (report: FailureReport): void => {
    watch.pause();
    printFailure(reporters.console, report);
    reports.push(report);
  };
  const failuresDirectory = state.found[0]?.directory ?? 'failures';
  const first = await replayRegressions(
    { scenario, regressions: corpus.regressions, maxFailures, failuresDirectory },
    { ...watch, onFailure },
  );
  const isOver = first.error !== null || first.failures.length >= maxFailures;
  await lookInto(asked, isOver ? [] : state.found, ({ seed, directory = '.' }) =>
    onFailure(failureOf(scenario, spec, seed, directory)),
  );
  watch.pause();
  const end: FuzzConclusion = {
    scenario,
    spec,
    outcome: isOver ? null : fuzzOutcomeOf(sum, reports),
    regressions: first,
    reports,
    earlier: [],
    directory: failuresDirectory,
    work: plural(parts, 'part'),
    strict: request.strict || flags.strict === true,
    verbose: flags.verbose === true,
    journal: null,
    pages: pagesOf(flags),
    missing: missingWords(sum),
  };
  return conclude(end, reporters, { ...watch, onProgress() {} });
};

/** As one machine would have come to it. */
export function fuzzOutcomeOf(
  { request, state, parts, missing }: Merged<CampaignRequest, FuzzState>,
  failures: readonly FailureReport[],
): FuzzOutcome {
  const { lastSeed, totals, digest, furtherFailures, limits, elapsedMs } = state;
  return {
    spec: request.spec,
    lastSeed: missing.length === 0 ? lastSeed : null,
    totals,
    hash: digest.slice(0, 16),
    found: failures.map((report) => noteOf(report)),
    failures,
    furtherFailures,
    limits,
    divergences: [],
    error: null,
    endedBy: 'done',
    elapsedMs,
    parts: { done: parts - missing.length, count: parts },
  };
}
