/** Builds the package before all tests. Tests that need a separate process start this build. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, cpSync, mkdirSync, mkdtempSync } from 'node:fs';
import { join, resolve } from 'node:path';

export default function buildProgram(): void {
  const cache = resolve('node_modules/.cache');
  mkdirSync(cache, { recursive: true });
  // In node_modules, because the program needs the packages there.
  const folder = mkdtempSync(join(cache, 'raft-sim-'));
  const build = ['--import', 'tsx', 'tools/build/main.ts', 'package', join(folder, 'dist')];
  execFileSync(process.execPath, build, { stdio: 'inherit' });
  copyFileSync('package.json', join(folder, 'package.json'));
  cpSync('cli/templates', join(folder, 'cli/templates'), { recursive: true });
  cpSync('host/go', join(folder, 'host/go'), { recursive: true });
  cpSync('lab/go/guest', join(folder, 'lab/go/guest'), { recursive: true });
  process.env['TEST_PROGRAM'] = folder;
}
