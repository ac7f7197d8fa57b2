/** Chooses the line of a stack that a report names: the one that decided, rather than its helper's. */
import type { SourceLocation } from '../../contract/index.ts';
import { variableNamed } from '../../lib/raft-fields.ts';
import { isStateChange } from '../../record/cause/last-write.ts';
import type { Focus } from '../../record/source.ts';
import type { SourceText } from './source-text.ts';
import type { TracedNote } from './traced-notes.ts';

/** A function of at most this many lines, without its closing brace, is a setter or a getter. */
const MAX_ACCESSOR_LINES = 3;
/** A longer function does more than pass on its caller's decision. */
const MAX_HELPER_LINES = 30;
const MIN_PLUMBING_CALLS = 4;

/** Returns the position in `stack` of the line to name. */
export function decidingFrame(
  { action, text: did, request }: TracedNote,
  stack: readonly SourceLocation[],
  focus: Focus | undefined,
  text: SourceText,
): number {
  const first = (isMeant: (each: SourceLocation, at: number) => boolean): number =>
    Math.max(0, stack.findIndex(isMeant));
  const isPlumbingAt = (at: number): boolean => isPlumbing(stack[at]!, stack[at + 1], text);
  if (request !== undefined) return first((_, at) => !isPlumbingAt(at));
  // A getter that throws was given the wrong index.
  if (action === 'handle')
    return first((each, at) => !isAccessor(each, text) && (did === 'throws' || !isPlumbingAt(at)));
  const isIncomplete = focus?.write !== undefined;
  if (isIncomplete && action === 'write') {
    const at = stack.findIndex((each) => isUnawaited(each, text));
    if (at >= 0) return at;
  }
  // A missing write belongs beside the related one, such as a vote beside its term, and not in a caller.
  if (isIncomplete && action !== 'write') return first((each) => !isAccessor(each, text));
  const plain = first((each, at) => !isPlumbingAt(at) && !isHelper(each, text));
  const written = action === 'write' ? focus?.actions[0] : action;
  if (focus?.within !== undefined) return plain;
  if (isIncomplete || written === undefined || !isStateChange(written)) return plain;
  const at = stack.findIndex((each, i) => decides(each, written, i === 0, text));
  return at < 0 ? plain : at;
}

function isAccessor(location: SourceLocation, text: SourceText): boolean {
  return (text.functionAt(location)?.body.length ?? Infinity) <= MAX_ACCESSOR_LINES;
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

/** Words in a condition or a value that say nothing about Raft, and the names of roles. */
const NEUTRAL =
  /^(?:if|else|for|while|return|const|let|var|await|this|self|nil|null|undefined|true|false|len|length|Math|min|max|set|int|err|error|ok|killed|dead|stopped|(?:is_?|state)?(?:leader|candidate|follower)|\w*(?:role|state)s?)$/i;

/**
 * Whether a function has chosen to change the state `written` at a line, or has computed the new value.
 * It has not if it looks only at its parameters as a whole, at that state and at its role.
 */
function decides(
  location: SourceLocation,
  written: string,
  isWriter: boolean,
  text: SourceText,
): boolean {
  const own = text.functionAt(location);
  if (own === null || own.body.length > MAX_HELPER_LINES) return true;
  const { body, first } = own;
  const at = location.line - first;
  if (at >= body.length) return true;
  // Go names the receiver before the function, and types after the parameters.
  const parameters = new Set(body[0]!.match(/(?<=[(,]\s*)[\w$]+|[\w$]+(?=\s*=>)/g));
  const isForeign = (word: string): boolean =>
    word.startsWith('.')
      ? !NEUTRAL.test(word.slice(1)) && variableNamed(word.slice(1)) !== written
      : !NEUTRAL.test(word) && !parameters.has(word);
  const looksFurther = (code: string): boolean =>
    (code.replaceAll(/\/\/.*|'[^']*'|"[^"]*"/g, '').match(/\.?[A-Za-z_$#][\w$]*/g) ?? []).some(
      isForeign,
    );
  // The contents of a log and the names of roles come from elsewhere, but an index is computed.
  const isComputed = isWriter && (written === 'commitIndex' || written === 'progress');
  const value = /(?:[^=!<>]=(?![=>])|\.set\([^,]*,)(.*)/.exec(body[at]!);
  const isAssigned =
    value !== null &&
    (body[at]!.slice(0, value.index + 1).match(/[\w$#]+/g) ?? []).some(
      (word) => variableNamed(word) === written,
    );
  // An index that is taken from a snapshot, say, is still the caller's choice.
  const isCopied = written === 'commitIndex' && /^\s*[\w$]+\.[\w$]+;?$/.test(value?.[1] ?? '');
  return (
    (isComputed && isAssigned && !isCopied && looksFurther(value[1]!)) ||
    guardsOf(body, at).some(looksFurther)
  );
}

/** The conditions on which line `at` of a function depends: those around it, and earlier exits. */
function guardsOf(body: readonly string[], at: number): string[] {
  const indentOf = (i: number): number => body[i]!.search(/\S/);
  const guards: string[] = [];
  for (let i = at, depth = indentOf(at); i > 0; i--) {
    if (indentOf(i) < 0 || indentOf(i) > depth) continue;
    // An `else`, or the end of a long condition, stands for the `if` above it.
    const isContinued = /^\s*[)}].*\{$/.test(body[i]!) && indentOf(i) < depth;
    const isAround = i === at || indentOf(i) < depth;
    depth = indentOf(i) + Number(isContinued);
    if (
      !/^\s*(?:\} )?(?:else )?(?:if|while)\b|^\s*for [^(]/.test(body[i]!) ||
      /\brange\b/.test(body[i]!)
    )
      continue;
    let end = i + 1;
    while (
      end < at &&
      (indentOf(end) < 0 || indentOf(end) > indentOf(i) || /^\s*\)/.test(body[end]!))
    )
      end++;
    const statement = body.slice(i, end).join('\n');
    if (isAround || /\b(?:return|throw|break|continue)\b/.test(statement))
      guards.push(conditionOf(statement));
  }
  return guards;
}

/** The text up to the parenthesis or the brace that ends the condition. */
function conditionOf(statement: string): string {
  let depth = 0;
  for (const { 0: mark, index } of statement.matchAll(/[()]|\{$/gm)) {
    depth += mark === '(' ? 1 : mark === ')' ? -1 : 0;
    const goesOn = mark === ')' && !/^\s*\w/.test(statement.slice(index + 1));
    if (depth === 0 && !goesOn) return statement.slice(0, index);
  }
  return statement;
}

/** Whether a function is short, is called from many places, and tests nothing of Raft's. */
function isPlumbing(
  location: SourceLocation,
  caller: SourceLocation | undefined,
  text: SourceText,
): boolean {
  const own = text.functionAt(location);
  if (own === null || caller === undefined || own.body.length > 20) return false;
  const tests = own.body.some((line) =>
    /\b(?:if|switch|for|while)\b.*(?:term|vote|index|log|commit|role|state)/i.test(line),
  );
  const calls = text.linesOf(caller.file).filter((line) => line.includes(`${own.name}(`));
  return !tests && calls.length > MIN_PLUMBING_CALLS;
}

/** Whether a function only passes a message, a write or an entry on. */
function isHelper(location: SourceLocation, text: SourceText): boolean {
  const { name = location.function ?? '', body } = text.functionAt(location) ?? {};
  if (/(?:^|[._#])persist\w*$/i.test(name)) return true;
  if (body === undefined) return false;
  const isPort = /^[_#]*(?:save|store|send|call|reply|emit|write|set|commit)/i.test(name);
  if (body.length <= (isPort ? 6 : MAX_ACCESSOR_LINES)) return true;
  return body.length <= 8 && !/\b(?:if|switch)\b/.test(body.join('\n'));
}
