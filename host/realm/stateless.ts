/**
 * Recognises a guest whose modules hold no state, because they only define functions, classes and
 * primitive constants. Evaluating them once is then the same as evaluating them at each start, and it
 * spares V8 a new shape for every object of every server. Whatever is not recognised counts as state.
 *
 * It relies on the layout of esbuild's output, in which each top-level statement begins a line that is
 * indented by two spaces.
 */
import type { transform } from 'esbuild';

const NAME = String.raw`[\w$]+`;
const PRIMITIVE = String.raw`(?:-?\d[-+*/ \d.]*(?:e\d[-+*/ \d.]*)*|"[^"\\]*"|true|false|null)`;
const CONSTANT = new RegExp(String.raw`^var ${NAME} = ${PRIMITIVE};$`);
const DEFINITIONS = [
  String.raw`function\*? (${NAME})\(.*\{`,
  String.raw`var (${NAME}) = class (?:(${NAME}) )?(?:extends ${NAME} )?\{`,
  String.raw`var (${NAME}) = /\* @__PURE__ \*/ __name\(\([^()]*\) => (?:\{|.*, "\1"\);)`,
].map((pattern) => new RegExp(`^${pattern}$`));
/** Comments, the ends of definitions, and the bundler's own statements. */
const INERT = new RegExp(
  String.raw`^(?://.*|\}(?:;|, "${NAME}"\);)?|__name\(${NAME}, "${NAME}"\);|var __(?:defProp|name|async) = .*)$`,
);
const EXPORT = /^ {2}raftSimExports\.boot = [\w$]+;$/m;

/** The statements through which the bundler names a class or a function. */
const NAMING = /static \{\s+__name\(this, "[\w$]+"\);\s+\}|^ {2}__name\(.*/gm;
/** The ways to keep state in a definition without naming it. */
const INDIRECT =
  /^\s*static |\beval\(|new\.target|\b(?:constructor(?!\(|\.name\b)|callee|__proto__|getPrototypeOf)\b/m;
/** The head of a method other than an accessor. It also matches calls, which is harmless. */
const METHOD = /^ +\*?(#?[\w$]+)\(.*\{$/gm;
/** What may precede the name of a definition: a keyword, or a built-in method that only calls it. */
const HARMLESS = String.raw`\b(?:var|class|extends|instanceof) |\.(?:map|flatMap|filter|forEach|some|every|sort|then|catch)\(`;

const anyOf = (names: readonly string[]): string => `(?:${names.join('|').replaceAll('$', '\\$')})`;

/**
 * Whether `code` uses one of the definitions `names`, or a method of `this`, as a value. Whoever
 * receives that value can store a property on it.
 */
function isAnyUsedAsValue(code: string, names: readonly string[]): boolean {
  // A name after a single dot or before a colon is a property's, and one after a quote is text.
  const definition = String.raw`(?<![\w$#"]|[^.]\.)(?<!${HARMLESS})${anyOf(names)}(?![\w$(:])`;
  if (new RegExp(definition).test(code)) return true;
  const methods = Array.from(code.matchAll(METHOD), ([, name]) => name!);
  const method = String.raw`\b(?:this|super)\.${anyOf(methods)}(?![\w$(#]|\.bind\()`;
  return new RegExp(method).test(code);
}

/**
 * Returns `script` with an export `definitions` that holds its functions and classes, or null if it may
 * have state. No line moves.
 */
export async function withDefinitions(
  script: string,
  compile: typeof transform,
): Promise<string | null> {
  const start = script.indexOf('\n(() => {\n');
  const end = script.search(EXPORT);
  if (start < 0 || end < start) return null;
  const body = script.slice(start + '\n(() => {\n'.length, end);
  const names: string[] = [];
  const aliases: string[] = [];
  for (const [line] of body.matchAll(/^ {0,2}\S.*/gm)) {
    const text = line.slice(2);
    const [, name, alias] = DEFINITIONS.map((each) => each.exec(text)).find(Boolean) ?? [];
    if (name === undefined && !CONSTANT.test(text) && !INERT.test(text)) return null;
    if (name !== undefined) names.push(name);
    if (alias !== undefined) aliases.push(alias);
  }
  const code = body.replaceAll(NAMING, '').replaceAll(/^\s*\/\/.*/gm, '');
  if (INDIRECT.test(code) || isAnyUsedAsValue(code, [...names, ...aliases])) return null;
  // The compiler knows which assignments reach a top-level variable, and objects if it is constant.
  const constant = body
    .replaceAll(/^ {2}var /gm, 'const ')
    .replaceAll(/^ {2}(function\*?) ([\w$]+)/gm, 'const $2 = $1');
  try {
    // The export fails if a line of a template literal was taken for a definition.
    const checked = `${constant}export { ${names.join()} };`;
    await compile(checked, { logLevel: 'silent', logOverride: { 'assign-to-constant': 'error' } });
  } catch {
    return null;
  }
  const exported = ` raftSimExports.definitions = { ${names.join(', ')} };`;
  return script.replace(EXPORT, (line) => line + exported);
}
