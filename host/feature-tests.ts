/**
 * Tells code that tests for a missing name from code that needs it. A getter cannot see the
 * difference, so this reads the line. It relies on the layout of esbuild's output, in which an
 * expression has no line breaks outside functions and literals, and operators have single spaces.
 */
import type { Reading } from './realm/realm.ts';

/** The owners in an expression such as `a.b().name`. */
const OWNERS = String.raw`(?:[\w$]+(?:\([^()]*\))?\??\.)*`;
/** The names under which code knows the global object. */
const GLOBAL = String.raw`(?:globalThis|self|window)\??\.`;
const START = String.raw`(?<![\w$.])`;
/** What follows a value that is called, or whose member is read. */
const USED = String.raw`(?:[.([\x60]|\)\()`;

const escaped = (text: string): string => text.replaceAll(/[$.]/g, '\\$&');

/** Whether `text` has a condition on a value that the pattern `value` matches. */
function tests(text: string, value: string): boolean {
  const whole = String.raw`${value}(?![\w$]|${USED})`;
  const forms = [
    String.raw`(?:typeof \(?|!|&& |[!=]==? |\b(?:if|while|Boolean) ?\(|\bif \(.*\|\| )${whole}`,
    String.raw`${START}${value}(?:\?\.|\)* (?:\?|&&|\|\||[!=]=|instanceof ))`,
  ];
  return new RegExp(forms.join('|')).test(text);
}

export interface Read {
  readonly name: string;
  readonly isGlobal: boolean;
  /** Whether the member is a function in Node. */
  readonly isFunction: boolean;
  readonly isInPackage: boolean;
  /** The line that reads the name, and the text of its module. */
  readonly line: string;
  readonly module: () => string;
}

export function readingOf({
  name: given,
  isGlobal,
  isFunction,
  isInPackage,
  line,
  module,
}: Read): Reading {
  const name = escaped(given);
  const has = (pattern: string, text = line): boolean => new RegExp(pattern).test(text);
  const isNamed = has(String.raw`(?<![\w$])${name}(?![\w$])`);
  // With `options.fetch ?? fetch`, only the second is the global.
  const global = `(?:${GLOBAL})?${name}`;
  const isDirect = isGlobal && has(String.raw`${START}(?<!["'])${global}(?![\w$]|: )`);
  const value = isDirect ? global : String.raw`${OWNERS}(?:${name}|[\w$]+\["${name}"\])`;
  // A name in a pattern may have a default, as in `const { name = other } = util`.
  if (tests(line, value) || has(String.raw`(?:^ *|[{,] )${name}(?:: [\w$]+)? = `)) return 'tested';
  if (has(`${START}${value}${USED}`)) return isGlobal ? 'needed' : 'taken';
  const [, renamed, own] =
    new RegExp(String.raw`(?:^ *|[{,] )${name}(?:: ([\w$]+)|())(?:,?$|(?:,.*)? \} = )`).exec(
      line,
    ) ?? [];
  const isInPattern = (renamed ?? own) !== undefined;
  // Reading an undeclared variable throws.
  if (isDirect && !isInPattern && !has(GLOBAL + name)) return 'needed';
  const variable = isInPattern ? (renamed ?? given) : /([\w$.]+) = /.exec(line)?.[1];
  if (variable !== undefined && tests(module(), escaped(variable))) return 'tested';
  if (!isInPackage)
    return isNamed || !tests(line, String.raw`${OWNERS}[\w$]+\[[^\]]*\]`) ? 'taken' : 'tested';
  // Packages pass globals, plain values and computed members to helpers that test them.
  const isUsed = variable !== undefined && has(START + escaped(variable) + USED, module());
  return isNamed && (isUsed || (isFunction && !isGlobal)) ? 'taken' : 'tested';
}
