/** Generates the test that accompanies a schedule of the corpus. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { jestCommand, placeJestTest, type JestTest } from '../../project/files/jest-setup.ts';
import { shellQuote } from '../../lib/node/shell.ts';
import { packageManagerOf } from '../../project/files/package-manager.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { describeDecision, describeReceipt } from '../../record/format/events.ts';
import { printable } from '../../lib/errors.ts';
import type { Export } from '../../project/config/load-peer.ts';
import { findUpwards, folderWith } from '../../lib/node/find-upwards.ts';

const MAX_DECISIONS_LISTED = 40;

/** The configurations that `init` writes for the simulator's tests, beside the project's own. */
export const OWN_CONFIGS = { jest: 'jest.raft-sim.json', vitest: 'vitest.raft-sim.mjs' } as const;

export interface RegressionTest {
  readonly name: string;
  /** The name of the violated invariant. */
  readonly property: string;
  /** The message of the violation; null if it is not known. */
  readonly message: string | null;
  readonly decisions: readonly Decision[];
  readonly scenario: string;
  /** Whether the scenario's peer has a planted bug, which must keep failing. */
  readonly planted: boolean;
  /** The user's module that exports the peer or the configuration; null for a built-in peer. */
  readonly tested: Export | null;
  /** The path of the configuration file, if `tested` is a peer that was tested with one. */
  readonly config?: string | undefined;
  /** Present if `tested` gives lab-style servers, which the test cannot simply import. */
  readonly lab?: { readonly isConfig: boolean } | undefined;
  /** The directory of the schedule. */
  readonly directory: string;
}

/** What the test imports, and from where. */
interface Environment {
  readonly helper: string;
  readonly raft: string;
  readonly runner: 'jest' | 'vitest' | 'node';
}

/**
 * The source of the test. Text from a schedule file appears only in comments and literals, never as
 * code.
 */
export function regressionTest(request: RegressionTest): string {
  const { name, property, planted, tested, config, lab } = request;
  const { helper, raft, runner } = detectEnvironment(request.directory);
  const jest = jestTestOf(name, request.directory);
  const directory = jest === null ? request.directory : dirname(jest.path);
  // Node reads the specifier of an import as a URL, and the other runners as a path.
  const isUrl = runner === 'node';
  const importOf = (path: string): string =>
    specifierOf(path, directory, isUrl).replace(/\.ts(?='$)/, jest?.extension ?? '.ts');
  const isCommonJs = jest?.isModule === false;
  const addsConfig = config !== undefined && lab === undefined;
  const imports = [
    ...(isCommonJs ? [`import { join } from 'node:path';`] : []),
    ...RUNNERS[runner],
    ...(planted ? [`import { raft } from '${raft}';`] : []),
    `import { ${lab === undefined ? '' : 'loadLabPeer, '}replayRegression } from '${helper}';`,
    ...(addsConfig ? [`import config from ${importOf(config)};`] : []),
    ...(tested === null ? [] : [importStatement(tested, { ...request, directory }, importOf)]),
  ];
  const subject = addsConfig ? '{ ...config, peer: tested }' : 'tested';
  const equals = (actual: string, expected: string): string =>
    runner === 'node'
      ? `  assert.equal(${actual}, ${expected});`
      : `  expect(${actual}).toBe(${expected});`;
  const file = specifierOf(join(request.directory, `${name}.json`), directory, !isCommonJs);
  const schedule = `const schedule = ${isCommonJs ? `join(__dirname, ${file})` : urlOf(file)};`;
  const guard = (title: string, replayed: string): string[] => [
    `test(${literal(title)}, () => {`,
    equals(`replayRegression(${replayed}).report`, `'pass'`),
    '});',
  ];
  const tests = planted
    ? [
        `test(${literal(`${name}: the peer of scenario ${request.scenario} breaks ${property}`)}, () => {`,
        equals('replayRegression(schedule).violation?.property', literal(property)),
        '});',
        '',
        ...guard(`${name}: the correct peer does not`, 'schedule, raft'),
      ]
    : guard(
        `${name}: ${property} is not broken again`,
        tested === null ? 'schedule' : `schedule, ${subject}`,
      );
  return `${jest?.pragma ?? ''}${[...headerComment(request), '', ...imports, '', schedule, '', ...tests].join('\n')}\n`;
}

/** The import of the peer, or of the configuration that names it. */
function importStatement(
  { module, name }: Export,
  { directory, config, lab }: RegressionTest,
  importOf: (path: string) => string,
): string {
  if (lab !== undefined) {
    const options = [
      ...(lab.isConfig ? ['isConfig: true'] : []),
      ...(name === 'default' ? [] : [`name: ${literal(name)}`]),
      ...(config === undefined ? [] : [`config: ${urlOf(specifierOf(config, directory, true))}`]),
    ];
    const rest = options.length === 0 ? '' : `, { ${options.join(', ')} }`;
    return `\nconst tested = await loadLabPeer(${urlOf(specifierOf(module.path, directory, true))}${rest});`;
  }
  const named = /^[\w$]+$/.test(name) ? name : literal(name);
  const binding = name === 'default' ? 'tested' : `{ ${named} as tested }`;
  return `import ${binding} from ${importOf(module.path)};`;
}

function urlOf(specifier: string): string {
  return `new URL(${specifier}, import.meta.url)`;
}

/** The literal by which a test in `directory` imports `path`. */
function specifierOf(path: string, directory: string, isUrl: boolean): string {
  const steps = relative(realPath(directory), realPath(path)).split(sep).join('/');
  const escaped = isUrl ? steps.replaceAll(/[%#?]/g, encodeURIComponent) : steps;
  return literal(escaped.replace(/^(?!\.\.\/)/, './'));
}

const RUNNERS: Readonly<Record<Environment['runner'], readonly string[]>> = {
  jest: [`import { expect, test } from '@jest/globals';`],
  vitest: [`import { expect, test } from 'vitest';`],
  node: [`import assert from 'node:assert/strict';`, `import { test } from 'node:test';`],
};

/** A delivery has the sentence of the report, if the file describes its message. */
function describeSaved(decision: Decision): string {
  if (decision.do !== 'deliver' || decision.says === undefined) return describeDecision(decision);
  return `n${decision.to} ${describeReceipt(decision.says, decision.from, decision.again)}`;
}

function headerComment({ name, property, message, decisions }: RegressionTest): string[] {
  const listed = decisions.slice(0, MAX_DECISIONS_LISTED).map((each) => `  ${describeSaved(each)}`);
  const more = decisions.length - listed.length;
  const lines = [
    `Saved by raft-sim: a run that violated ${property}.`,
    ...(message === null ? [] : [message]),
    '',
    `What happens in it, step by step (${name}.json):`,
    ...listed,
    ...(more > 0 ? [`  and ${more} more`] : []),
  ];
  // `printable` escapes line breaks, which would otherwise end the comment.
  return lines.map((line) => `// ${printable(line, 200)}`.trimEnd());
}

/** Any text as a string literal. */
function literal(text: string): string {
  return `'${printable(text, 200).replaceAll(/[\\']/g, '\\$&')}'`;
}

/**
 * A test inside this repository imports its sources. Elsewhere it imports the package, and uses the
 * test runner that the enclosing project depends on.
 */
function detectEnvironment(directory: string): Environment {
  const real = realPath(directory);
  const root = folderWith(real, 'package.json');
  const own = realPath(fileURLToPath(new URL('../..', import.meta.url)));
  if (root === own && import.meta.url.endsWith('.ts')) {
    const specifier = (path: string): string =>
      relative(real, join(own, path))
        .split(sep)
        .join('/')
        .replace(/^(?!\.)/, './');
    return {
      helper: specifier('api/regression.ts'),
      raft: specifier('raft/index.ts'),
      runner: 'jest',
    };
  }
  return { helper: 'raft-sim/regression', raft: 'raft-sim/raft', runner: detectRunner(root) };
}

/** How the project's own Jest configuration takes the test of a schedule; null if it does not. */
function jestTestOf(name: string, directory: string): JestTest | null {
  const { runner, helper } = detectEnvironment(directory);
  if (runner !== 'jest' || helper.startsWith('.')) return null;
  const root = folderWith(realPath(directory), 'package.json')!;
  if (existsSync(join(root, OWN_CONFIGS.jest))) return null;
  return placeJestTest(root, relative(root, join(realPath(directory), name)));
}

/**
 * The path of a schedule's test, from the schedule's `directory`. In a CommonJS project, Node loads a
 * test as an ES module only if it ends in `.mts`.
 */
export function testFileName(name: string, directory: string, tested: Export | null): string {
  const jest = jestTestOf(name, directory);
  if (jest !== null) return relative(realPath(directory), jest.path);
  const manifest = manifestText(folderWith(realPath(directory), 'package.json'));
  const isCommonJs =
    /"type"\s*:\s*"commonjs"/.test(manifest) ||
    (!/"type"\s*:\s*"module"/.test(manifest) && tested?.module.path.endsWith('.mts') === true);
  const isNode = detectEnvironment(directory).runner === 'node';
  return `${name}.${testSuffixOf(manifest) ?? 'test'}.${isNode && isCommonJs ? 'mts' : 'ts'}`;
}

/** The command that runs a test of `directory` from the current directory, without its path. */
export function testCommand(directory: string): string {
  const { runner } = detectEnvironment(directory);
  const { exec } = packageManagerOf();
  if (runner !== 'node') {
    const root = folderWith(realPath(directory), 'package.json');
    const own = relative('.', join(root ?? '.', OWN_CONFIGS[runner]));
    if (runner === 'jest' && !existsSync(own)) {
      return jestCommand(root!).replace(/^jest/, `${exec} jest`);
    }
    const flag = existsSync(own) ? ` --config ${shellQuote(own)}` : '';
    return `${exec} ${runner === 'jest' ? 'jest' : 'vitest run'}${flag}`;
  }
  if (findUpwards('.', 'node_modules/tsx') !== null) return 'node --import tsx --test';
  // Node's support for TypeScript may be switched off.
  return Reflect.get(process.features, 'typescript') ? 'node --test' : `${exec} tsx --test`;
}

function manifestText(root: string | null): string {
  return root === null ? '' : readFileSync(join(root, 'package.json'), 'utf8');
}

/** `init` sets `raftSim.testSuffix` in a project whose own runner must not find the simulator's tests. */
function testSuffixOf(manifest: string): string | undefined {
  return /"raftSim"\s*:\s*\{[^}]*"testSuffix"\s*:\s*"(\w+)"/.exec(manifest)?.[1];
}

function detectRunner(root: string | null): Environment['runner'] {
  const text = manifestText(root);
  if (testSuffixOf(text) !== undefined) {
    const runners = ['jest', 'vitest'] as const;
    return runners.find((each) => existsSync(join(root!, OWN_CONFIGS[each]))) ?? 'node';
  }
  if (/"(?:jest|@jest\/globals)"\s*:/.test(text)) return 'jest';
  return /"vitest"\s*:/.test(text) ? 'vitest' : 'node';
}

/** Resolves symbolic links in a path whose last segments may not exist yet. */
function realPath(path: string): string {
  const absolute = resolve(path);
  if (existsSync(absolute)) return realpathSync(absolute);
  const parent = dirname(absolute);
  return parent === absolute ? absolute : join(realPath(parent), relative(parent, absolute));
}
