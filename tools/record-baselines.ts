/**
 * `npm run version:baselines [-- TEMPLATE...]` records the baselines that `init` writes for the Go
 * libraries, with the code of this checkout. It needs Go.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { specOf, TEMPLATES, type Template } from '../cli/commands/init/templates.ts';

const PROGRAM = resolve('tools/build/run-cached.js');
const FILE = 'baseline.json';

interface Report {
  readonly [field: string]: unknown;
  readonly peer: { readonly name: string };
  readonly seeds: { readonly first: string; readonly last: string };
  readonly counts: { readonly runs: number };
}

/** Runs the template's own `baseline` script in a new project in `folder`. */
function reportOf(template: Template, folder: string): Report {
  execFileSync(process.execPath, [PROGRAM, 'init', template], { cwd: folder });
  // The project has the old baseline, which must not be taken for a new one.
  rmSync(join(folder, FILE));
  const words = specOf(template).scripts['baseline']!.split(' ').slice(1);
  const { status } = spawnSync(process.execPath, [PROGRAM, ...words], {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  // Exit code 1 stands for the failures that a baseline counts.
  if ((status !== 0 && status !== 1) || !existsSync(join(folder, FILE)))
    throw new Error(`The campaign of ${template} ended with exit code ${status}.`);
  return JSON.parse(readFileSync(join(folder, FILE), 'utf8')) as Report;
}

/** Keeps what `--known` reads. The rest of a report has local paths. */
function baselineOf(report: Report): object {
  const { format, formatVersion, engine, peer, scenario, seeds, counts, baseline } = report;
  if (baseline === undefined) throw new Error(`The campaign of ${peer.name} stopped early.`);
  return {
    format,
    formatVersion,
    engine,
    peer: { name: peer.name },
    scenario,
    seeds: { first: seeds.first, last: seeds.last },
    counts: { runs: counts.runs },
    baseline,
  };
}

const all = TEMPLATES.filter((template) => 'baseline' in specOf(template).scripts);
const asked = process.argv.slice(2);
const unknown = asked.find((name) => !all.some((template) => template === name));
if (unknown !== undefined) throw new Error(`Expected ${all.join(' or ')}, not ${unknown}.`);

for (const template of all.filter((name) => asked.length === 0 || asked.includes(name))) {
  const folder = mkdtempSync(join(tmpdir(), 'raft-sim-baseline-'));
  try {
    const path = `cli/templates/${template}/${FILE}`;
    writeFileSync(path, JSON.stringify(baselineOf(reportOf(template, folder)), null, 2));
    execFileSync('npx', ['--no', '--', 'oxfmt', path]);
    console.log(`Recorded ${path}.`);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
