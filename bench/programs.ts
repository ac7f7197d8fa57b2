/**
 * Measures a campaign of etcd/raft, whose adapter is a separate program. It reads the CPU time of the
 * whole machine, because programs are killed and not waited for, so it needs an idle Linux machine.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildWorkingTree, type Build } from './revision.ts';
import { alternate, median, ratios } from './rounds.ts';

const SEEDS = 300;
const ROUNDS = 5;
const JIFFY_US = 10_000;
const PEER = "import { etcdPeer } from 'raft-sim/host';\nexport default etcdPeer();\n";

/** The time for which any CPU has been busy: user, nice, system and both kinds of interrupt. */
function busyUs(): number {
  const times = readFileSync('/proc/stat', 'utf8').split(/\s+/).slice(1, 8).map(Number);
  return JIFFY_US * [0, 1, 2, 5, 6].reduce((sum, at) => sum + times[at]!, 0);
}

/** Returns the CPU microseconds per event of one campaign, start-up and reports included. */
function costPerEvent({ directory }: Build, cwd: string, flags: string): number {
  const command = `fuzz --peer peer.ts ${flags} --verbose --no-shrink --max-failures 1000`;
  const args = [join(directory, 'dist/cli/main.js'), ...command.split(' '), '--patience', '5m'];
  const beforeUs = busyUs();
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  const spentUs = busyUs() - beforeUs;
  const events = /Simulated .* ([\d,]+) events/.exec(stdout)?.[1];
  if (events === undefined) throw new Error(`'${command}' in ${directory}:\n${stdout}${stderr}`);
  return spentUs / Number(events.replaceAll(',', ''));
}

/** Prints the cost with one job and with one for each core, relative to `other` if that is given. */
export function programsCost(other?: Build): void {
  const builds = [buildWorkingTree(), ...(other === undefined ? [] : [other])];
  const root = mkdtempSync(join(tmpdir(), 'raft-sim-bench-'));
  try {
    const folders = builds.map((build) => {
      const cwd = mkdtempSync(join(root, 'project-'));
      writeFileSync(join(cwd, 'peer.ts'), PEER);
      // Compiles the adapter.
      costPerEvent(build, cwd, '--seeds 1..1');
      return cwd;
    });
    console.log(`| jobs | CPU µs per event | in ${other?.name ?? '-'} | relative |`);
    console.log('| --- | --- | --- | --- |');
    for (const jobs of new Set([1, availableParallelism()])) {
      const flags = `--seeds 1..${SEEDS} --jobs ${jobs}`;
      const [ours, theirs] = alternate(
        builds.map((build, at) => () => costPerEvent(build, folders[at]!, flags)),
        ROUNDS,
      );
      const compared = theirs ? `${median(theirs).toFixed(0)} | ${ratios(ours!, theirs)}` : ' | ';
      console.log(`| ${jobs} | ${median(ours!).toFixed(0)} | ${compared} |`);
    }
  } finally {
    rmSync(root, { recursive: true });
  }
}
