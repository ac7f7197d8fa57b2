/**
 * `npm run gallery [NAME...]` runs the unmodified third-party Rafts of examples/rafts. Each known
 * defect must still reproduce, both in the simulator and in plain Node, and Rafts without known
 * defects must pass a campaign. The exit code is 1 if anything has changed.
 *
 * `--record` rewrites schedules that violate the same invariant with a different hash, which
 * happens when a host changes its random draws.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { readForAnyPeer } from '../project/files/read-schedule.ts';
import { saveRun } from '../project/files/save-run.ts';
import type { Peer } from '../contract/index.ts';
import { strategyNamed } from '../search/strategies/index.ts';
import { runSchedule } from '../sim/run.ts';

const GALLERY = fileURLToPath(new URL('../examples/rafts', import.meta.url));
const RUNS = 100;
const RECORDS = process.argv.includes('--record');
/** These implement only leader election, so no command can commit. */
const ELECTION_ONLY = ['tinyraft'];

/** A description of what has changed, or null if nothing has. */
type Check = string | null;

function install(cwd: string): void {
  const args = ['ci', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];
  const { status } = spawnSync('npm', args, { cwd, stdio: ['ignore', 'ignore', 'inherit'] });
  if (status !== 0) throw new Error(`npm ci failed in ${cwd}`);
}

/** Checks that a schedule still gives the same violation and hash. */
function replay(peers: readonly Peer[], path: string): Check {
  const { file } = readForAnyPeer(path);
  const peer = peers.find(({ name }) => name === file.peer.name);
  if (peer === undefined) return `no peer ${file.peer.name}`;
  const { violation, hash } = runSchedule(peer, file.schedule);
  if (violation === null) return 'passes';
  if (violation.property !== file.expect?.property) return `violates ${violation.property}`;
  if (hash === file.expect.hash) return null;
  if (!RECORDS) return 'has a different hash; --record updates the file';
  saveRun(peer, file.schedule, path);
  return null;
}

/** Runs a plain Node reproduction, which exits with 0 if it shows the defect. */
function reproduce(path: string): Check {
  const { status, stderr } = spawnSync(process.execPath, [path], { timeout: 20_000 });
  return status === 0 ? null : `exits with ${status}: ${String(stderr).trim().slice(0, 200)}`;
}

function fuzz(peer: Peer, without: readonly string[]): Check {
  for (let low = 1; low <= RUNS; low++) {
    const seed = { high: 0, low };
    const drawn = strategyNamed('portfolio')!.draw(seed, 3 + (low % 3));
    const config = { ...drawn.config, without };
    const { violation } = runSchedule(peer, { scenario: 'gallery', seed, ...drawn, config });
    if (violation !== null) return `seed ${low}: ${violation.message}`;
  }
  return null;
}

async function check(name: string): Promise<boolean> {
  const started = performance.now();
  const folder = join(GALLERY, name);
  install(folder);
  const module = (await import(pathToFileURL(join(folder, 'peer.ts')).href)) as object;
  const peers = Object.values(module) as readonly Peer[];
  const defects = join(folder, 'defects');
  const files = existsSync(defects) ? readdirSync(defects).map((file) => join(defects, file)) : [];
  const checks = files.map((file): [string, Check] => [
    relative(GALLERY, file),
    file.endsWith('.json') ? replay(peers, file) : reproduce(file),
  ]);
  const schedules = files.filter((file) => file.endsWith('.json')).length;
  if (schedules === 0) {
    const without = ELECTION_ONLY.includes(name) ? ['Liveness After Heal'] : [];
    checks.push([`${RUNS} runs`, fuzz(peers[0]!, without)]);
  }
  const changed = checks.filter(([, found]) => found !== null);
  const outcome = `${schedules || RUNS} ${schedules === 0 ? 'runs' : 'schedules'}, ${files.length - schedules} reproductions`;
  const seconds = ((performance.now() - started) / 1_000).toFixed(0);
  const verdict = changed.length === 0 ? 'as before' : `${changed.length} changed`;
  console.log(`${name.padEnd(17)}${outcome.padEnd(32)}${verdict.padEnd(12)}${seconds} s`);
  for (const [what, found] of changed) console.log(`  ${what}: ${found}`);
  return changed.length === 0;
}

const all = readdirSync(GALLERY, { withFileTypes: true }).filter((entry) => entry.isDirectory());
const asked = process.argv.slice(2).filter((word) => word !== '--record');
const names = asked.length > 0 ? asked : all.map(({ name }) => name);
let isSame = true;
for (const name of names) isSame = (await check(name)) && isSame;
process.exitCode = isSame ? 0 : 1;
