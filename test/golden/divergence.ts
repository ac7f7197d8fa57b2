/** Finds the first event in which two engines diverge. */
import { textDiff } from '../../record/diff.ts';

/** Describes the first difference between two results of `goldenEvents`, or returns ''. */
export function describeDivergence(expected: readonly string[], found: readonly string[]): string {
  const at = expected.findIndex((event, i) => event !== found[i]);
  if (at < 0) return found.length > expected.length ? `continues after #${expected.length}` : '';
  if (found[at] === undefined) return `ends before #${at}`;
  const fields = textDiff(JSON.parse(expected[at]!), JSON.parse(found[at]))
    .map(({ path, before, after }) => `${path} is ${after}, expected ${before}`)
    .slice(0, 3);
  return `first differs in #${at}: ${fields.join('; ')}`;
}
