/**
 * Adds probes to the statements of a guest's script. It relies on the layout of esbuild's output, in
 * which each statement begins a line and indentation shows the nesting. No line moves.
 */
import type { ProbeChannel, ProbeKind } from '../../lib/probes.ts';
import type { Port } from './realm.ts';

/** The global through which the script reports each probe. */
export const PROBE_GLOBAL = 'raftSimProbe';

/** The lines whose children are statements, apart from a lone brace. */
const BLOCK =
  /^(?:(?!.*\bclass\b[^"'`]*\{$).*(?:\)|=>|\b(?:else|try|catch|finally|do)) \{|(?:case .*|default):(?: \{)?)$/;
/** The lines whose only child is a statement without braces. */
const UNBRACED = /^(?:\} )?(?:(?:else )?(?:if|for|while) \(.*\)|else)$/;
const CONTROL =
  /^(?:\} )?(?:(?:else )?(?:if|for|while|switch|catch) \(|(?:else|try|catch|finally|do) \{|\{|case |default:)/;
const CONTINUATION = /^(?:[)\]}]|\/[/*]|\*|(?:else|case|default)\b|while \(.*\);$|"use strict")/;
const PARAMETERS = /\(((?:[\w$]+, )*[\w$]+)\) (?:=> )?\{$/;
const DECLARATION = /^(?:const|let|var) ([\w$]+) = /;

/** Each addition is enclosed in comments, so that {@link withoutProbes} can remove it. */
const added = (code: string): string => `/*<*/${code}/*>*/`;

/**
 * Returns the text of a function as it is in the script without probes or counters. If it ends with
 * an addition, the closing comment is not part of it.
 */
export function withoutProbes(text: string): string {
  return text.includes('/*<*/') ? text.replaceAll(/\/\*<\*\/.*?(?:\/\*>\*\/|$)/g, '') : text;
}

/** Returns the script with probes. Code in an unusual layout may not parse any more. */
export function instrument(script: string): string {
  // The map's columns no longer fit, and debuggers must not use it.
  const lines = script.split('\n').filter((line) => !line.startsWith('//# sourceMappingURL='));
  const code = lines.map((line) => line.trim());
  const indents = lines.map((line) => line.search(/\S/));
  const parents: number[] = [];
  const statements = new Set<number>();
  let previous = -1;
  let isInTemplate = false;
  // The bundler's helpers come before the comment that names the first module.
  const first = code.findIndex((text) => text.startsWith('// '));
  for (let at = Math.max(0, first); at < lines.length; at++) {
    const [text, indent] = [code[at]!, indents[at]!];
    const isText = isInTemplate;
    if (hasOpenTemplate(text, isInTemplate)) isInTemplate = !isInTemplate;
    if (isText || indent < 0 || text.startsWith('//')) continue;
    while (parents.length > 0 && indents[parents.at(-1)!]! >= indent) parents.pop();
    const parent = parents.at(-1) ?? -1;
    parents.push(at);
    const isAtStart = previous === parent || /[;}]$/.test(code[previous] ?? '');
    const isFirstChild = previous === parent;
    previous = at;
    const header = code[parent] ?? '';
    const isInBlock = BLOCK.test(header) || (header === '{' && statements.has(parent));
    const call = (kind: ProbeKind): string => `$probe("${kind}",${at + 1},${indent + 1},()=>this,`;
    if (isInBlock) lines[at] = probeElse(lines[at]!, `${call('before')})`);
    if (!isAtStart || CONTINUATION.test(text)) continue;
    const end = lastLineOf(code, indents, at);
    const isUnbraced = UNBRACED.test(header) && end !== null && !CONTROL.test(text);
    if (!isUnbraced && !isInBlock) continue;
    statements.add(at);
    const isFirst = isFirstChild && (!CONTROL.test(header) || header.endsWith('=> {'));
    const before = isFirst
      ? `${call('enter')}${PARAMETERS.exec(header)?.[1] ?? ''});`
      : `${call('before')});`;
    let statement = lines[at]!.slice(indent);
    const returns = /^(?:if \([^"'`{]*\) )?return (?!__async\()/.exec(text)?.[0];
    const isReturn = end !== null && returns !== undefined;
    if (isReturn)
      statement = returns + added(`${call('return')}(`) + statement.slice(returns.length);
    lines[at] = ' '.repeat(indent) + added((isUnbraced ? '{' : '') + before) + statement;
    if (end === null) continue;
    const variable = DECLARATION.exec(text)?.[1] ?? '';
    lines[end] = isReturn ? `${lines[end]!.slice(0, -1)}${added('))')};` : lines[end]!;
    lines[end] += added(
      `${isReturn ? '' : `${call('after')}${variable});`}${isUnbraced ? '}' : ''}`,
    );
  }
  return `{ const $probe = ${PROBE_GLOBAL}; ${lines.join('\n')}\n}`;
}

/** Adds a probe to an `else` that has a condition or a statement in its line. */
function probeElse(line: string, call: string): string {
  const [start, condition] = /^\s*(?:\} )?else (if \()?/.exec(line) ?? [];
  if (start === undefined) return line;
  const rest = line.slice(start.length);
  if (condition !== undefined) return start + added(`${call},`) + rest;
  return rest.endsWith(';') ? start + added(`{${call};`) + rest + added('}') : line;
}

/** Whether a line begins or ends a template literal that has several lines. */
function hasOpenTemplate(text: string, isInside: boolean): boolean {
  if (!text.includes('`')) return false;
  const literals = /`(?:\\.|[^\\`])*`|"(?:\\.|[^\\"])*"|'(?:\\.|[^\\'])*'|\/(?:\\.|[^\\/ ])+\//g;
  const rest = isInside ? text.replaceAll(/\\./g, '') : text.replaceAll(literals, '');
  return rest.split('`').length % 2 === 0;
}

/** The line with the semicolon that ends a statement; null for a compound statement. */
function lastLineOf(
  code: readonly string[],
  indents: readonly number[],
  at: number,
): number | null {
  const text = code[at]!;
  if (text.endsWith(';')) return code[at + 1]?.startsWith('else') && CONTROL.test(text) ? null : at;
  if (CONTROL.test(text) || text.includes('`')) return null;
  for (let end = at + 1; end < code.length; end++) {
    if (hasOpenTemplate(code[end]!, false)) return null;
    if (indents[end]! > indents[at]!) continue;
    if (indents[end] !== indents[at] || !/^[)\]}]/.test(code[end]!)) return null;
    if (code[end]!.endsWith(';')) return end;
  }
  return null;
}

/** Returns a port that reports the calls of its methods, and of those of its disk. */
export function probePort(port: Port, probes: ProbeChannel): Port {
  const locate = (mayHaveEnded: boolean): unknown => probes.listener?.locate(mayHaveEnded);
  const watched = <T extends object>(target: T): T =>
    new Proxy(target, {
      get(_, name: string) {
        if (name === 'locate') return locate;
        const member = Reflect.get(target, name) as unknown;
        if (name === 'disk') return watched(member as object);
        if (typeof member !== 'function') return member;
        return (...values: unknown[]) => {
          probes.listener?.call(name, values);
          const result = Reflect.apply(member, target, values) as object;
          return name === 'typed' ? watched(result) : result;
        };
      },
    });
  return watched(port);
}
