/** Merges the results of `bugs`. */
import { huntsOutcome, huntsPart } from '../../../campaign/journal/hunts-part.ts';
import { PLANTED_BUGS } from '../../../scenarios/bugs/index.ts';
import { concludeHunts } from '../bugs/conclude.ts';
import { checkPage } from '../bugs/page.ts';
import { usage } from '../../options/parse.ts';
import { missingWords } from '../../report/missing.ts';
import { plural } from '../../terminal/format.ts';
import { merged, type Merger } from './request.ts';

export const mergeBugs: Merger = (asked) => {
  const { terminal, flags, watch } = asked;
  const { json, update } = flags;
  if (update === true) checkPage();
  const sum = merged(asked, huntsPart);
  const { bugs } = sum.request;
  if (update === true && bugs.length < PLANTED_BUGS.length) {
    throw usage('--update', `results of ${bugs.join(' ')}`, 'those of all planted bugs');
  }
  watch.pause();
  return Promise.resolve(
    concludeHunts(terminal, huntsOutcome(sum.request, sum.state), {
      work: plural(sum.parts, 'part'),
      missing: missingWords(sum),
      json,
      update: update === true,
    }),
  );
};
