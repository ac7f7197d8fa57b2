/** Chooses the line of a stack that a report names: the innermost whose function does more than pass on. */
import type { SourceLocation } from '../../contract/index.ts';
import { variableNamed } from '../../lib/raft-fields.ts';
import type { Focus } from '../../record/source.ts';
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
    const code = text.codeOf(location.file).slice(own.first - 1, own.first - 1 + own.body.length);
    const isAccessor = code.length <= MAX_ACCESSOR_LINES;
    // A getter that throws was given the wrong index, and a missing write belongs beside the related one.
    if (isThrown === true || (focus?.write !== undefined && action !== 'write')) return !isAccessor;
    if (decides(code, own.name, location.line - own.first) || replacesEntries(code)) return true;
    if (action === 'send') return !isAccessor && code.slice(1).some((line) => /term/i.test(line));
    if (action !== 'handle' && action !== 'answer') return false;
    // A service need not mention Raft's state, so only a function with many callers is passed over.
    const calls = text
      .codeOf(stack[at + 1]?.file ?? '')
      .filter((line) => line.includes(`${own.name}(`));
    return calls.length <= MIN_SHARED_CALLS && !(isAccessor && action === 'handle');
  });
}

/** Whether a line starts an asynchronous write without awaiting it. */
export function isUnawaited(location: SourceLocation, text: SourceText): boolean {
  const line = text.linesOf(location.file)[location.line - 1] ?? '';
  if (/\bvoid [\w(]/.test(line)) return true;
  return (
    !/\b(?:async|await|return)\b/.test(line) &&
    /\basync\b/.test(text.functionAt(location)?.body[0] ?? '')
  );
}

/** Whether a function cuts a log and then extends it, and so chooses which entries stay. */
function replacesEntries([, ...body]: readonly string[]): boolean {
  const cut = body.findIndex((line) =>
    /(?:splice|truncate\w*|delete\w+)\(|slice\(0|\[0?:/i.test(line),
  );
  return cut >= 0 && body.slice(cut + 1).some((line) => /(?:push|concat|append\w*)\(/i.test(line));
}

/**
 * Whether a function tests Raft's state up to its line `at`, handles the outcome of a request, or gives
 * a variable a value that the caller has not supplied. A comparison with a parameter only validates it.
 */
function decides(code: readonly string[], name: string, at: number): boolean {
  const start = code.findIndex((line) => /[{:]\s*$/.test(line)) + 1;
  const header = code.slice(0, start).join(' ');
  const parameters = new Set(header.slice(header.indexOf(name)).match(/[\w$]+/g));
  const isParameter = (operand: string): boolean =>
    parameters.has(operand.replaceAll(/^[\s(]+|\s*[){].*|\s+$/g, ''));
  const tests = (operands: readonly string[]): boolean =>
    /term|vote|commit|match|role|leader|\.[_#]?state\s/i.test(operands.join()) &&
    !operands.some(isParameter);
  const chooses = (line: string): boolean => {
    const [, target = '', value = ''] =
      /^\s*(?!const|let|var|for|if)([^=:(]*?)(?:[-+]?=(?![=>])|\.set\([^,]*,)(.*)/.exec(line) ?? [];
    const variables = (target.match(/[\w$#]+(?=\s*(?:[,[]|$))/g) ?? []).map(variableNamed);
    if (variables.every((each) => each === null || each === 'log')) return false;
    const roots = value.match(/(?<![.\w$#])[A-Za-z_$][\w$]*/g) ?? [];
    return roots.length === 0 || !roots.every((each) => parameters.has(each));
  };
  return (
    code.slice(start, at + 1).some((line) => comparisonsIn(line).some(tests)) ||
    code.slice(start).some((line) => /granted|success\b/i.test(line) || chooses(line))
  );
}

/** Returns the operands of each comparison in a line of code. */
function comparisonsIn(code: string): string[][] {
  return code
    .replaceAll(/=>|<-|->|>>|<<|(?<=\w)<[\w ,[\]|]+>/g, ' ')
    .split(/&&|\|\||;|\s\?\s|\b(?:if|while|for|return|and|or)\b|\s:?=\s|\)\s+(?=\w)|\{/)
    .map((part) => part.split(/[=!]==?|[<>]=?/))
    .filter((operands) => operands.length > 1);
}
