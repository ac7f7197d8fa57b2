/** Chooses the line of a stack that a report names: the innermost whose function does more than pass on. */
import type { SourceLocation } from '../../contract/index.ts';
import { variableNamed } from '../../lib/raft-fields.ts';
import type { Focus } from '../../record/source.ts';
import type { Outline } from './outline.ts';
import type { SourceText } from './source-text.ts';
import type { TracedNote } from './traced-notes.ts';

/** A function of at most this many lines, without its closing brace, is a setter or a getter. */
const MAX_ACCESSOR_LINES = 3;
const MIN_SHARED_CALLS = 4;

/** Returns the position in `stack` of the line to name, or -1 if every function only passes on. */
export function decidingFrame(
  { action, isThrown }: TracedNote,
  stack: readonly SourceLocation[],
  focus: Focus | undefined,
  text: SourceText,
): number {
  // The stack starts in the function that the finding has asked for.
  if (focus?.within !== undefined) return 0;
  // An application need not mention Raft's state, by which the other frames are ranked.
  if (stack[0]?.owner === 'application') return 0;
  if (focus?.write !== undefined && action === 'write') {
    const at = stack.findIndex((each) => isUnawaited(each, text));
    if (at >= 0) return at;
  }
  return stack.findIndex((location, at) => {
    const own = text.functionAt(location);
    if (own === null) return true;
    const isAccessor = own.body.length <= MAX_ACCESSOR_LINES;
    // A getter that throws was given the wrong index, and a missing write belongs beside the related one.
    if (isThrown === true || (focus?.write !== undefined && action !== 'write')) return !isAccessor;
    const outline = text.outlineAt(location)!;
    if (decides(outline, location.line) || replacesEntries(outline)) return true;
    if (action === 'send') return !isAccessor && outline.names.some((name) => /term/i.test(name));
    if (action !== 'handle' && action !== 'answer') return false;
    // A service need not mention Raft's state, so only a function with many callers is passed over.
    const caller = stack[at + 1];
    const uses = caller === undefined ? 0 : text.countUses(caller, own.name);
    return uses <= MIN_SHARED_CALLS && !(isAccessor && action === 'handle');
  });
}

/** Whether a line starts an asynchronous write without awaiting it. */
export function isUnawaited(location: SourceLocation, text: SourceText): boolean {
  return text.outlineAt(location)?.unawaited.includes(location.line) ?? false;
}

/** Whether a function cuts a log and then extends it, and so chooses which entries stay. */
function replacesEntries({ calls }: Outline): boolean {
  const cut = calls.findIndex((name) => /splice$|truncate|delete./i.test(name));
  return cut >= 0 && calls.slice(cut + 1).some((name) => /push$|concat$|append/i.test(name));
}

/**
 * Whether a function tests Raft's state up to `lastLine`, handles the outcome of a request, or gives
 * a variable a value that the caller has not supplied. A comparison with a parameter only validates it.
 */
function decides(
  { parameters, names, comparisons, assignments }: Outline,
  lastLine: number,
): boolean {
  const isParameter = (name: string): boolean => parameters.includes(name);
  const tests = comparisons.some(({ line, operands }) => {
    const paths = operands.map((words) => words.join('.'));
    const isAboutRaft = paths.some((path) =>
      /term|vote|commit|match|role|leader|\._?state$/i.test(path),
    );
    return line <= lastLine && isAboutRaft && !paths.some(isParameter);
  });
  const chooses = assignments.some(
    ({ targets, roots }) =>
      targets.map(variableNamed).some((each) => each !== null && each !== 'log') &&
      (roots.length === 0 || !roots.every(isParameter)),
  );
  return tests || chooses || names.some((name) => /granted|success$/i.test(name));
}
