// `npm test`: runs every *.test.ts and *.test.mts of the project, including saved regressions.
// On Node 20, `node --test` neither finds nor loads TypeScript files by itself.
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** @type {(directory: string) => string[]} */
const findTests = (directory) =>
  readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.name === 'node_modules' || entry.name.startsWith('.')) return [];
    if (entry.isDirectory()) return findTests(path);
    return /\.test\.m?ts$/.test(entry.name) ? [path] : [];
  });

const tests = findTests('.');
if (tests.length === 0) throw new Error('found no *.test.ts or *.test.mts');
const args = ['--import', 'tsx', '--test', ...process.argv.slice(2), ...tests];
process.exitCode = spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1;
