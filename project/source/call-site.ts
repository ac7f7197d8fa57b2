/** The user's lines that led to a call of `fs`, also across an `await`. */
import type { SourceLocation } from '../../contract/index.ts';
import { isPackage } from './hosted-lines.ts';
import type { SourceText } from './source-text.ts';

/**
 * Returns the call's line and its callers, with their functions. `stacks` has the call's own stack,
 * then those of the calls that it has followed. After an `await` a stack ends in the resumed function,
 * whose callers are on the stack of an earlier call that it made.
 */
export function callSiteOf(
  stacks: readonly (readonly SourceLocation[])[],
  text: SourceText,
): SourceLocation[] {
  const [site = [], ...earlier] = stacks.map((stack) =>
    stack.map((each) => ({ ...each, function: text.functionAt(each)?.name })),
  );
  for (const stack of earlier) {
    const at = stack.findLastIndex((each) => isAlike(each, site.at(-1)));
    if (at >= 0) site.push(...stack.slice(at + 1));
  }
  const distinct = site.filter((each, at) => !isAlike(each, site[at - 1]));
  const own = distinct.filter(({ file }) => !isPackage(file) || text.isAboutRaft(file));
  return own.length > 0 ? own : distinct;
}

function isAlike(a: SourceLocation, b: SourceLocation | undefined): boolean {
  return a.file === b?.file && a.function === b.function;
}
