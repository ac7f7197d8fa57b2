/** Fits the tests of a template to a project's Jest or Vitest. They are written for `node:test`. */
import { readdirSync } from 'node:fs';
import { OWN_CONFIGS } from '../../../campaign/corpus/test-file.ts';

export interface Runner {
  readonly name: 'jest' | 'vitest';
  /** Whether the tests join the project's suite. Otherwise they have a configuration of their own. */
  readonly joinsSuite: boolean;
  /** The command that runs the tests. */
  readonly script: string;
  readonly devDependencies: Readonly<Record<string, string>>;
  /** The contents of its configuration file, by name, if it needs one. */
  readonly files: Readonly<Record<string, string>>;
}

export interface Project {
  readonly directory: string;
  /** The version range of each dependency. */
  readonly packages: Readonly<Record<string, string>>;
  /** The project's `test` script, if it has one. The placeholder of `npm init` does not count. */
  readonly testScript: string | undefined;
  /** Whether package.json has the key `jest`, or an enclosing project runs tests. */
  readonly isConfigured: boolean;
  readonly hasSources: boolean;
}

const OWN_TESTS = ['**/*.sim.ts'];

const CONFIGURATION = /^(?:(?:jest|vite|vitest)\.(?:config|workspace)\.|\.swcrc$)/;

/** The preset obeys `.swcrc`, which may not allow TypeScript, or may set a target that is too old. */
const WITHOUT_SWCRC = {
  '\\.m?ts$': ['@swc/jest', { swcrc: false, jsc: { parser: { syntax: 'typescript' } } }],
  '\\.js$': ['@swc/jest', { swcrc: false }],
};

/**
 * The runner that a project depends on, or null for `node:test`. An existing configuration may select
 * other folders, another environment or a compiler that cannot load raft-sim, so the tests stay out of it.
 */
export function runnerOf(project: Project): Runner | null {
  const { directory, packages, testScript } = project;
  const names = (['jest', 'vitest'] as const).filter((each) => each in packages);
  const name = names.find((each) => testScript?.includes(each) === true) ?? names[0];
  if (name === undefined) return null;
  const present = readdirSync(directory);
  const joinsSuite =
    names.length === 1 &&
    !project.isConfigured &&
    [name, `${name} run`].includes(testScript ?? name) &&
    !present.some((file) => CONFIGURATION.test(file)) &&
    // The preset would change how Jest compiles the project's own files.
    !(name === 'jest' && project.hasSources);
  const own = OWN_CONFIGS[name];
  const flag = joinsSuite ? '' : ` --config ${own}`;
  if (name === 'vitest') {
    const text = `export default { test: { include: ['${OWN_TESTS.join()}'] } };\n`;
    const files = joinsSuite ? {} : { [own]: text };
    return { name, joinsSuite, script: `vitest run${flag}`, devDependencies: {}, files };
  }
  const config = {
    preset: 'raft-sim',
    ...(!joinsSuite && { testMatch: OWN_TESTS }),
    ...(present.includes('.swcrc') && { transform: WITHOUT_SWCRC }),
  };
  return {
    name,
    joinsSuite,
    script: `jest${flag}`,
    devDependencies: {
      // Only some package managers let the compiler see the copy that Jest depends on.
      '@jest/globals': /(?<=^[~^]?)\d+/.exec(packages[name]!)?.[0] ?? '*',
      '@swc/core': '^1.10.0',
      '@swc/jest': '^0.2.37',
    },
    files: { [joinsSuite ? 'jest.config.json' : own]: `${JSON.stringify(config, null, 2)}\n` },
  };
}

const VITEST_TIMEOUT = `// A property may take longer than Vitest's default of five seconds.
vi.setConfig({ testTimeout: 120_000 });

`;

/** Rewrites a test for `runner`. Jest gets its timeout from the preset. */
export function testFor({ name }: Runner, text: string): string {
  const isJest = name === 'jest';
  return text
    .replace(
      "{ test } from 'node:test'",
      isJest ? "{ test } from '@jest/globals'" : "{ test, vi } from 'vitest'",
    )
    .replace(/^(?=void test\()/m, isJest ? '' : VITEST_TIMEOUT)
    .replaceAll('void test(', 'test(');
}
