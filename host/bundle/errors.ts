/** Explains why a guest cannot be bundled, and what to do about it. */
import { isBuiltin } from 'node:module';
import type { Message } from 'esbuild';
import type { ErrorDetails } from '../../lib/errors.ts';
import { packageOf, type ImportedAs } from './packages.ts';

/** What to use in place of each group of Node's modules. */
const ADVICE = [
  [/^fs\b/, "To give each server simulated files, pass `files: 'auto'` to hostRaft."],
  [
    /^sqlite\b/,
    'Databases are not simulated: give the class a storage that calls `runtime.storage` or `runtime.syncStorage`.',
  ],
  [
    /^v8$/,
    'In place of `v8.serialize`, store JSON or use an encoder that is written in JavaScript.',
  ],
  [
    /^https?$/,
    'To run a whole HTTP program, pass `main` to hostRaft (docs/http.md). For a class, copy the stub in node_modules/raft-sim/examples/http.',
  ],
  [
    /^(?:net|tls|dgram|dns|http2)\b/,
    'Sockets are not simulated: give the class a transport that calls `runtime.send` or `runtime.call`.',
  ],
] as const;

/** Says what a class can use in place of the modules `names`. */
export function adviceFor(names: readonly string[]): string[] {
  return ADVICE.flatMap(([group, text]) => (names.some((name) => group.test(name)) ? text : []));
}

export const NATIVE_ADVICE =
  'A native addon cannot run in a realm. Replace it through `stubs`, or give the class a storage on `node:fs` or `runtime.storage`.';

/** Returns the string literal at which an error points, without its quotes, or ''. */
export function specifierOf({ location }: Message): string {
  if (location === null) return '';
  const { lineText, column, length } = location;
  const marked = Buffer.from(lineText).toString('utf8', column, column + length);
  const [, name = ''] = /^["'`](.*)["'`]$/.exec(marked) ?? [];
  return name;
}

/** Returns the name of Node's module at which an error points, or null. */
export function builtInOf(error: Message): string | null {
  const name = specifierOf(error);
  return isBuiltin(name) || name.startsWith('node:') ? name.replace(/^node:/, '') : null;
}

/** The `detail` of an error that a plugin has already put into words. */
export const EXPLAINED = 'explained';

/** Maps each distinct problem to the same with its place, and lists the advice for all of them. */
export function explainErrors(
  errors: readonly Message[],
  importedAs: ImportedAs,
): { problems: Map<string, string>; advice: string[] } {
  const lacking = new Set<string>();
  const keys = new Set<string>();
  const problems = new Map<string, string>();
  for (const error of errors) {
    const { text, location } = error;
    const name = error.detail === EXPLAINED ? null : builtInOf(error);
    if (name !== null) {
      lacking.add(name);
      // A package seldom loads without the modules that it imports, so it is replaced as a whole.
      keys.add(importedAs[packageOf(location!.file) ?? ''] ?? name);
    }
    const problem =
      name === null ? text.replaceAll(/\s*\n\s*/g, ' ') : `a realm lacks Node's module "${name}"`;
    const isInFile = location !== null && !location.file.endsWith(ENTRY_SCRIPT);
    const place = isInFile ? `${location.file}:${location.line}: ` : '';
    if (!problems.has(problem)) problems.set(problem, place + problem);
  }
  const names = [...lacking];
  const advice = adviceFor(names);
  if (errors.some(({ text, location }) => /\.node\b/.test(text) && location !== null))
    advice.push(NATIVE_ADVICE);
  if ([...problems.keys()].some((text) => /^Could not resolve "[^./]/.test(text)))
    advice.push('Install each package that cannot be resolved.');
  if (names.length > 0) {
    const stubs = [...keys].map((key) => `'${key}': false`).join(', ');
    advice.push(
      `If the simulated code does not call it, pass \`stubs: { ${stubs} }\` to hostRaft. A stub may also be a file of yours, and may replace the file that has the import.`,
    );
  }
  return { problems, advice };
}

/** The advice is part of the message, because test runners print nothing else. */
export function describeBundleErrors(
  entry: string,
  errors: readonly Message[],
  importedAs: ImportedAs,
): ErrorDetails {
  const { problems, advice } = explainErrors(errors, importedAs);
  const found = [...problems.values()].join('; ');
  return {
    source: entry,
    found,
    expected: 'a module that runs without Node; use `stubs` to replace missing modules',
    message: [`cannot bundle ${entry}: ${found}.`, ...advice].join(' '),
  };
}

/** The bundler's warnings about code that fails when it runs. The others concern style or dead code. */
const PREDICT_ERRORS = new Set([
  'assign-to-constant',
  'assign-to-import',
  'call-import-namespace',
  'class-name-will-throw',
  'commonjs-variable-in-esm',
  'import-is-undefined',
  'private-name-will-throw',
]);

/** Describes each warning that predicts an error, with its line and the bundler's advice. */
export function describeWarnings(warnings: readonly Message[]): string[] {
  return warnings.flatMap(({ id, text, location, notes }) => {
    if (!PREDICT_ERRORS.has(id) || location === null) return [];
    const advice = notes
      .filter((note) => note.location?.suggestion)
      .map((note) => note.text.replace(/:$/, ''));
    return `${location.file}:${location.line}: ${[text, ...advice].join('. ')}`;
  });
}

/** The name of the script that imports the adapter. With the adapter's, it would import itself. */
export const ENTRY_SCRIPT = 'realm.js';
