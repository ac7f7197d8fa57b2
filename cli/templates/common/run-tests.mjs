// `npm test`: runs every test of the simulator in this project, including saved regressions.
// Node runs only a subset of TypeScript by itself, so tsx loads the tests.
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

// Beside another test runner, the tests are named *.sim.ts, so that each runner finds only its own.
const suffix = JSON.parse(readFileSync('package.json', 'utf8')).raftSim?.testSuffix ?? 'test';
const endings = [`.${suffix}.ts`, `.${suffix}.mts`];

/** @type {(directory: string) => string[]} */
const findTests = (directory) =>
  readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.name === 'node_modules' || entry.name.startsWith('.')) return [];
    if (entry.isDirectory()) return findTests(path);
    return endings.some((ending) => entry.name.endsWith(ending)) ? [path] : [];
  });

const tests = findTests('.');
if (tests.length === 0) throw new Error(`found no *${endings.join(' or *')}`);
const args = ['--import', 'tsx', '--test', ...process.argv.slice(2), ...tests];
process.exitCode = spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1;
