/** Merges the results of `crash-points`. */
import { crashedRun, crashFailureAt, crashPart } from '../../../campaign/journal/crash-part.ts';
import {
  crashPlacesOf,
  type CrashFailure,
} from '../../../campaign/kinds/crash-points/crash-points.ts';
import { concludeCrashSearch, printCrashFailure } from '../crash-points/report.ts';
import { unwatchedIn } from '../crash-points/crash-points.ts';
import { missingWords } from '../../report/missing.ts';
import { lookInto, merged, type Merger } from './request.ts';

export const mergeCrashPoints: Merger = async (asked) => {
  const { terminal, watch } = asked;
  const sum = merged(asked, crashPart);
  const { source, maxDecisions, limit } = sum.request;
  const run = crashedRun(sum.request);
  const places = crashPlacesOf({ ...run, maxDecisions: maxDecisions ?? undefined, limit });
  const failures: CrashFailure[] = [];
  await lookInto(asked, sum.state.found, (note) => {
    const failure = crashFailureAt(places, { ...run, source }, note);
    watch.pause();
    printCrashFailure(terminal, failure, source);
    failures.push(failure);
  });
  watch.pause();
  const { found: _, failed, elapsedMs, ...totals } = sum.state;
  const search = {
    ...places,
    ...totals,
    failures,
    furtherFailures: failed - failures.length,
    limits: [],
    divergences: [],
    error: null,
    endedBy: 'done',
    elapsedMs,
  } as const;
  return concludeCrashSearch(terminal, search, {
    source,
    unwatched: unwatchedIn(run),
    elapsedMs,
    missing: missingWords(sum),
  });
};
