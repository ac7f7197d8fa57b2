/** The projects into which set-ups.ci.test.ts installs the package. */
import assert from 'node:assert';
import { readFileSync } from 'node:fs';
import { IS_RELEASE } from '../tier.ts';
import type { Files } from '../write-files.ts';

export interface SetUp {
  readonly name: string;
  readonly packages: Readonly<Record<string, string>>;
  /** Further members of package.json. */
  readonly manifest?: object;
  readonly files?: Files;
  /** The packages whose programs are on the PATH. */
  readonly tools?: Readonly<Record<string, string>>;
  readonly manager?: 'pnpm' | 'yarn' | 'wine';
  /** The file in which `init` must write the property. The default is `raft.test.ts`. */
  readonly property?: string;
  /** The default is `raft.ts`. */
  readonly peer?: string;
  /** Imports to append to the peer, which only the project's configuration resolves. */
  readonly imports?: string;
  /** The command that runs the tests, if `init` and `save` do not know it. */
  readonly runner?: string;
  /** Tests that join the suite after the repair. */
  readonly further?: Files;
}

const PINNED: Readonly<Record<string, string>> = {
  ...JSON.parse(readFileSync('package.json', 'utf8')).devDependencies,
  pnpm: '12.31.0',
  'ts-jest': '29.4.15',
  '@yarnpkg/cli-dist': '4.19.0',
  bun: '1.5.0',
  deno: '2.9.11',
};

/** Each push tests pinned versions, and a release the newest. */
function current(...names: readonly string[]): Record<string, string> {
  for (const name of names) assert(name in PINNED, `${name} has no pinned version`);
  return Object.fromEntries(names.map((name) => [name, IS_RELEASE ? 'latest' : PINNED[name]!]));
}

const BASE = current('typescript', 'tsx', '@types/node', 'fast-check');
const JEST = { ...BASE, ...current('jest', '@jest/globals', '@swc/core', '@swc/jest') };
/** `init` chooses the compiler of a project that has none. */
const { typescript: _, ...JEST_WITHOUT_TYPESCRIPT } = JEST;
const FAST_CHECK_4 = { 'fast-check': IS_RELEASE ? '4' : '4.10.2' };
const TS_JEST = {
  ...BASE,
  ...current('jest', '@jest/globals', 'ts-jest'),
  ...FAST_CHECK_4,
  typescript: '5.9.3',
};
const JEST_29 = { jest: '29', '@jest/globals': '29' };

const SOURCES = { 'src/rules.ts': 'export enum Rule { VoteOnce }\n' };
const PATHS = { '@/*': ['./src/*'] };
const MAPPER = { '^@/(.*)$': '<rootDir>/src/$1', '^(\\.{1,2}/.*)\\.js$': '$1' };
const ALIASES = "import '@/rules';\nimport './src/rules.js';\n";
const STRICT = { strict: true, skipLibCheck: true, esModuleInterop: true, paths: PATHS };

const HOSTED = `import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { run } from 'raft-sim';
import { hostRaft } from 'raft-sim/host';

test('a hosted class runs', () => {
  const raft = hostRaft.sync({ entry: join(__dirname, '../class/adapter.ts') });
  expect(run(raft, { seed: 3 }).verdict).toBe('pass');
}, 120_000);

test.each(Object.keys(require('raft-sim/package.json').exports))('%s loads', (path) => {
  if (path !== './jest-preset') expect(Object.keys(require('raft-sim' + path.slice(1)))).not.toEqual([]);
});
`;

const SHRINKING = `import { expect, test } from 'vitest';
import * as fc from 'fast-check';
import { raft } from 'raft-sim';
import { runs, schedules } from 'raft-sim/property';

test('runs and schedules shrink', async () => {
  const failures = [
    fc.property(schedules(), ({ faults }) => faults.length === 0),
    fc.property(runs(raft, { failures: null }), () => false),
  ];
  for (const each of failures) {
    await expect(fc.assert(each, { seed: 1 })).rejects.toThrow(/Shrunk [1-9]/);
  }
}, 120_000);
`;

/** Each push tries the first. The tutorial has Jest, and existing-project.ci.test.ts has ts-jest. */
export const SET_UPS: readonly SetUp[] = [
  {
    name: 'Vitest 5',
    packages: { ...BASE, ...current('vitest') },
    further: { 'shrinking.test.ts': SHRINKING },
  },
  {
    name: 'ts-jest with aliases',
    packages: TS_JEST,
    manifest: { scripts: { test: 'jest', build: 'tsc' } },
    files: {
      ...SOURCES,
      'jest.config.json': {
        preset: 'ts-jest',
        roots: ['src'],
        testRegex: '\\.spec\\.ts$',
        moduleNameMapper: MAPPER,
      },
      'tsconfig.json': {
        compilerOptions: {
          ...STRICT,
          target: 'es2016',
          module: 'commonjs',
          rootDir: 'src',
          outDir: 'out',
        },
      },
    },
    property: 'src/raft.spec.ts',
    imports: ALIASES,
    further: {
      'src/hosted.spec.ts': HOSTED,
      'class/adapter.ts': readFileSync('examples/class/adapter.ts', 'utf8'),
      'class/raft.ts': readFileSync('examples/class/raft.ts', 'utf8'),
    },
  },
  { name: 'Jest under pnpm', packages: JEST, tools: current('pnpm'), manager: 'pnpm' },
  { name: 'node:test', packages: BASE },
  {
    name: 'Jest 29 in CommonJS',
    packages: { ...JEST, ...JEST_29, ...FAST_CHECK_4 },
    manifest: { type: 'commonjs' },
    peer: 'raft.mts',
  },
  {
    name: 'ts-jest with ES modules',
    packages: { ...TS_JEST, ...current('fast-check') },
    manifest: {
      type: 'module',
      scripts: { test: 'node --experimental-vm-modules node_modules/jest/bin/jest.js' },
      jest: {
        preset: 'ts-jest/presets/default-esm',
        testMatch: ['<rootDir>/checks/*.test.ts'],
        moduleNameMapper: MAPPER,
      },
    },
    files: {
      ...SOURCES,
      'tsconfig.json': {
        compilerOptions: { ...STRICT, module: 'nodenext', isolatedModules: true },
      },
    },
    property: 'checks/raft.test.ts',
    imports: ALIASES,
  },
  {
    name: 'Jest without TypeScript',
    packages: JEST,
    manifest: { type: 'module', scripts: { test: 'jest' } },
    files: { '.swcrc': { jsc: { parser: { syntax: 'ecmascript' } } }, 'own.js': '' },
    property: 'raft.sim.ts',
  },
  {
    name: 'Vitest 4 with aliases',
    packages: { ...BASE, ...FAST_CHECK_4, vitest: '4' },
    manifest: { type: 'module' },
    files: {
      ...SOURCES,
      'tsconfig.json': { compilerOptions: STRICT },
      'vitest.config.ts': "export default { resolve: { alias: { '@': '/src' } } };\n",
    },
    property: 'raft.sim.ts',
    imports: ALIASES,
  },
  {
    name: 'Yarn PnP',
    packages: JEST_WITHOUT_TYPESCRIPT,
    tools: current('@yarnpkg/cli-dist'),
    manager: 'yarn',
  },
  { name: 'Bun', packages: BASE, tools: current('bun'), runner: 'bun test --timeout 120000' },
  { name: 'Deno', packages: BASE, tools: current('deno'), runner: 'deno test --allow-all' },
];

export const UNDER_WINE: SetUp = {
  name: 'Wine with Jest 29',
  packages: { ...JEST, ...JEST_29, typescript: '5.9.3' },
  manager: 'wine',
};
