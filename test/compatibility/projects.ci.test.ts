/** The released projects with the command line and the type checker. */
import { spawnSync } from 'node:child_process';
import { cpSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { runProgramAlone } from '../program.ts';
import { copyProject, RELEASES } from './project.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeFiles } from '../write-files.ts';

test.each(RELEASES)('lab passes a correct peer of %s and catches a buggy one', async (release) => {
  const cwd = copyProject(release);
  const lab = ['lab', 'TestBasicAgree2B', '--peer'];
  expect(await runProgramAlone([...lab, 'peer.ts'], { cwd })).toMatchObject({
    code: 0,
    out: expect.stringContaining('1 of 1 passed'),
  });
  expect(await runProgramAlone([...lab, 'buggy.ts'], { cwd })).toMatchObject({
    code: 1,
    out: expect.stringContaining('Effect Ordering'),
  });
});

test('the configuration of f7a05a6 selects its peer and its invariant', async () => {
  const cwd = copyProject('f7a05a6');
  const { code, out } = await runProgramAlone(['replay', '1', '--scenario', 'calm', '--trace'], {
    cwd,
  });
  expect(out).toContain('Ship 1..');
  expect(out).toContain('Short Log');
  expect(code).toBe(1);
});

function tsc(...args: string[]) {
  const { status, stdout } = spawnSync(
    process.execPath,
    ['node_modules/typescript/bin/tsc', ...args],
    { encoding: 'utf8' },
  );
  return { status, stdout };
}

describe('the declarations', () => {
  let root: string;

  beforeAll(() => {
    root = temporaryFolder();
    symlinkSync(resolve('node_modules'), join(root, 'node_modules'));
    cpSync('package.json', join(root, 'package.json'));
    const build = ['--import', 'tsx', 'tools/build/main.ts', 'types', join(root, 'dist')];
    const { status, stdout, stderr } = spawnSync(process.execPath, build, { encoding: 'utf8' });
    if (status !== 0) throw new Error(stdout + stderr);
  });

  test.each(RELEASES.slice(1))('accept the project of %s', (release) => {
    expect(tsc('-p', copyProject(release, root))).toEqual({ status: 0, stdout: '' });
  });

  test.each(['nodenext', 'node16'])('accept properties in CommonJS with %s', (module) => {
    const folder = writeFiles(copyProject('d3c11a21', root), {
      'tsconfig.json': {
        compilerOptions: { module, strict: true, skipLibCheck: true, noEmit: true },
        files: ['a.cts'],
      },
      'a.cts': `import * as fc from 'fast-check';
        import { expectSafe, runs, schedules, serviceLaws, simulate } from 'raft-sim/property';
        import { raft } from 'raft-sim/raft';
        fc.assert(fc.property(runs(raft), expectSafe));
        fc.assert(fc.property(schedules(), (each) => expectSafe(simulate(raft, each))));
        fc.assert(serviceLaws(null!));
        // @ts-expect-error
        runs(raft).map((run) => run.missing);`,
    });
    expect(tsc('-p', folder)).toEqual({ status: 0, stdout: '' });
  });

  // The two releases give the same names incompatible types, and the declarations follow the later.
  test('reject the project of cb26ade only in the known places', () => {
    const { stdout } = tsc('-p', copyProject('cb26ade', root));
    expect(stdout.match(/\w+\.ts\(\d+,\d+\): error TS\d+/g)).toMatchSnapshot();
  });
});
