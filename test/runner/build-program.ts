/**
 * Builds the package before all tests. Tests that need a separate process start this build. With
 * PREBUILT=1, the result of `npm run build` is used instead.
 */
import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';

/** Copies dist/, so that its source maps still lead to the sources. */
function copyBuild(target: string): void {
  cpSync('dist', target, { recursive: true });
  for (const name of readdirSync(target, { recursive: true, encoding: 'utf8' })) {
    if (!name.endsWith('.js.map')) continue;
    const [from, to] = [resolve('dist', dirname(name)), join(target, dirname(name))];
    const map = JSON.parse(readFileSync(join(target, name), 'utf8')) as { sources: string[] };
    const sources = map.sources.map((source) => relative(to, resolve(from, source)));
    writeFileSync(join(target, name), JSON.stringify({ ...map, sources }));
  }
}

export default function buildProgram(): void {
  const cache = resolve('node_modules/.cache');
  mkdirSync(cache, { recursive: true });
  // In node_modules, because the program needs the packages there.
  const folder = mkdtempSync(join(cache, 'raft-sim-'));
  const build = ['--import', 'tsx', 'tools/build/main.ts', 'package', join(folder, 'dist')];
  if (process.env['PREBUILT'] === '1') copyBuild(join(folder, 'dist'));
  else execFileSync(process.execPath, build, { stdio: 'inherit' });
  copyFileSync('package.json', join(folder, 'package.json'));
  // The templates and the Go sources ship beside dist/.
  const { files } = JSON.parse(readFileSync('package.json', 'utf8')) as { files: string[] };
  for (const path of files.filter((each) => /^(?:cli|host|lab)\//.test(each)))
    cpSync(path, join(folder, path), { recursive: true });
  // A pass compares the tested Raft with those that `init` borrows.
  for (const path of ['examples/class/raft.ts', 'examples/python/raft.py'])
    cpSync(path, join(folder, path));
  process.env['TEST_PROGRAM'] = folder;
  process.env['TEST_SCRATCH'] = mkdtempSync(join(tmpdir(), 'raft-sim-scratch-'));
  // Campaigns in tests must not leave their records in the developer's home directory.
  process.env['XDG_STATE_HOME'] = join(folder, 'state');
}
