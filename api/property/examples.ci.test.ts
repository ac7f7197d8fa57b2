/** Runs the examples as users do: with their own runners, in separate processes. */
import { execFile } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve as absolute } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { PACKAGE } from '../../test/program.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { leading, sized } from '../../test/tier.ts';

/** A project with the built package installed, and a copy of the examples. */
const root = temporaryFolder();

beforeAll(() => {
  const installed = join(root, 'node_modules/raft-sim');
  mkdirSync(installed, { recursive: true });
  for (const name of readdirSync('node_modules').filter((each) => !each.startsWith('.'))) {
    symlinkSync(absolute('node_modules', name), join(root, 'node_modules', name));
  }
  for (const name of ['dist', 'package.json']) {
    cpSync(join(PACKAGE, name), join(installed, name), { recursive: true });
  }
  for (const name of ['jest', 'vitest', 'node-test', 'double-vote.ts']) {
    cpSync(join('examples', name), join(root, 'examples', name), { recursive: true });
  }
  for (const name of ['jest', 'vitest', 'node-test']) {
    const path = join(root, 'examples', name, 'raft.test.ts');
    writeFileSync(
      path,
      readFileSync(path, 'utf8').replaceAll(/numRuns: \d+/g, `numRuns: ${sized(10)}`),
    );
  }
  writeFileSync(join(root, 'package.json'), '{"type":"module"}');
});

/** Where the runners keep their caches. */
const caches = temporaryFolder();

/** The programs that `npx jest` and the like start. Calling them directly saves a second. */
const PROGRAMS: readonly (readonly [string, readonly string[]])[] = [
  ['npx jest ', ['node_modules/jest/bin/jest.js']],
  ['npx vitest ', ['node_modules/vitest/vitest.mjs']],
  ['npx --no -- raft-sim ', ['node_modules/raft-sim/dist/cli/main.js']],
  ['node ', []],
];

interface Outcome {
  readonly code: number;
  readonly output: string;
}

function run(command: string): Promise<Outcome> {
  const [name, program] = PROGRAMS.find(([prefix]) => command.startsWith(prefix))!;
  const args = [...program, ...command.slice(name.length).split(' ')];
  // An environment without colours, and without the variables of this Jest.
  const { JEST_WORKER_ID: _, FORCE_COLOR: __, NODE_ENV: ___, ...env } = process.env;
  return new Promise((resolve) => {
    const child = execFile(
      process.execPath,
      args,
      { cwd: root, env: { ...env, TMPDIR: caches, NO_COLOR: '1' }, maxBuffer: 64 * 1024 * 1024 },
      (_error, stdout, stderr) => resolve({ code: child.exitCode ?? -1, output: stdout + stderr }),
    );
  });
}

describe('the examples with a correct peer pass', () => {
  test.each(
    leading(
      [
        'npx jest --config examples/jest/jest.config.json raft.test',
        'npx vitest run examples/vitest/raft.test',
        'node --import tsx --test examples/node-test/raft.test.ts',
      ],
      0,
      1,
    ),
  )('%s', async (command) => {
    const { code, output } = await run(command);
    expect({ code, output: code === 0 ? '' : output }).toEqual({ code: 0, output: '' });
  });
});

describe('the examples with a buggy peer fail with a counterexample', () => {
  test.each([
    'npx jest --config examples/jest/jest.config.json double-vote.test',
    'npx vitest run examples/vitest/double-vote.test',
    'node --import tsx --test examples/node-test/double-vote.test.ts',
  ])('%s', async (command) => {
    // Otherwise the property would retry the failure that the previous runner has stored.
    rmSync(join(root, 'failures'), { recursive: true, force: true });
    const { code, output } = await run(command);
    expect(code).toBe(1);
    for (const part of [
      /\{ seed: 1, path: "[0-9:]+", endOnFailure: true \}/,
      /Counterexample: \[failures\/property-\w+\.json\b/,
      /SafetyViolation: Vote Once violated/,
      /Shrunk from \d+ events to 3 steps/,
      / election timer (?:runs out|fires): becomes\s/,
      /Violation +n\d voted for n\d in term 1 after it had voted for n\d\./,
    ]) {
      expect(output).toMatch(part);
    }
    const [replay] = /npx --no -- raft-sim replay \S+ --peer \S+/.exec(output)!;
    const replayed = await run(replay);
    expect(replayed).toEqual({ code: 1, output: expect.stringContaining('Vote Once') });
  });
});
