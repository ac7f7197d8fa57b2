/** Adds the installed package to projects that have their own compiler and test runner. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { writeFiles } from '../write-files.ts';
import { newUser, shortenProperties } from './installed.ts';

const TOOLS = ['typescript@5.9', '@types/node@20', 'tsx@4'];

/** Without `include`, the compiler takes every file, and rejects those outside `rootDir`. */
const OPTIONS = {
  target: 'es2020',
  strict: true,
  declaration: true,
  skipLibCheck: true,
  rootDir: 'src',
  outDir: 'dist',
};

/** Written for fast-check 4, whose `assert` and `sample` are synchronous. */
const PROPERTY = `import { join } from 'node:path';
import fc from 'fast-check';
import { hostRaft } from 'raft-sim/host';
import { expectSafe, schedules, simulate } from 'raft-sim/property';
import { safetyMatchers } from 'raft-sim/property/jest';
import { expect, test } from '@jest/globals';

expect.extend(safetyMatchers);
const raft = hostRaft.sync({ entry: join(__dirname, '../class/adapter.ts') });

test('is safe', () => {
  const short = schedules({ durationUs: { min: 1e6, max: 1e6 } });
  fc.assert(fc.property(short, (schedule) => expectSafe(simulate(raft, schedule))), { numRuns: 2 });
  expect(simulate(raft, fc.sample(short, 1)[0])).toBeSafe();
});
`;

test('CommonJS with ts-jest: `init` breaks nothing, and a property test runs', () => {
  const user = newUser(...TOOLS, 'fast-check@4', 'jest@30', 'ts-jest@29', '@swc/jest', '@swc/core');
  const project = writeFiles(join(user.folder, 'project'), {
    'package.json': {
      scripts: { test: 'jest', build: 'tsc' },
      devDependencies: { 'fast-check': '4' },
    },
    'jest.config.json': { preset: 'raft-sim', transform: { '\\.tsx?$': 'ts-jest' } },
    'tsconfig.json': {
      compilerOptions: {
        ...OPTIONS,
        module: 'commonjs',
        moduleResolution: 'node',
        esModuleInterop: true,
        noEmit: true,
      },
      exclude: ['class'],
    },
    'src/raft.test.ts': PROPERTY,
  });
  cpSync('examples/class', join(project, 'class'), { recursive: true });
  user.succeed('npx --no raft-sim init class', project);
  shortenProperties(project);
  user.succeed('npm run build && npm run typecheck && npm run test:raft-sim', project);
  expect(user.succeed('npm test -- --cacheDirectory ../cache 2>&1', project)).toMatch(
    /Test Suites: 1 passed, 1 total/,
  );
});

test('ES modules with Vitest: `init --directory` breaks nothing', () => {
  const user = newUser(...TOOLS, 'fast-check@5', 'vitest@4');
  const project = writeFiles(join(user.folder, 'project'), {
    'package.json': { type: 'module', scripts: { test: 'vitest run', build: 'tsc --noEmit' } },
    'tsconfig.json': { compilerOptions: { ...OPTIONS, module: 'nodenext' } },
    'src/own.test.ts': "import { test } from 'vitest';\ntest('own', () => {});\n",
  });
  user.succeed('npx --no raft-sim init class --directory sim', project);
  shortenProperties(join(project, 'sim'));
  expect(user.succeed('npm run build && npm test', project)).toMatch(/Files +1 passed \(1\)/);
  user.succeed('npm run typecheck && npm test', join(project, 'sim'));
});
