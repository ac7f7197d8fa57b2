/**
 * Measures the time and memory to merge many shards: `node --import tsx bench/merge.ts 10000`.
 *
 * Only one shard is run. The others are copies of it with different seeds. Needs Linux, because
 * memory is read from /proc.
 */
import { spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const SEEDS_PER_SHARD = 1_000;

interface Journal {
  readonly request: { readonly shard: { index: number } };
  readonly done: { lastSeed: string };
}

/** Runs a raft-sim command, and returns its duration and peak memory. */
async function run(...args: readonly string[]): Promise<{ seconds: number; megabytes: number }> {
  const start = performance.now();
  const command = ['--import', 'tsx', 'cli/main.ts', ...args];
  const child = spawn(process.execPath, command, { stdio: ['ignore', 'ignore', 'inherit'] });
  let kilobytes = 0;
  const watch = setInterval(() => {
    try {
      const status = readFileSync(`/proc/${child.pid}/status`, 'utf8');
      kilobytes = Math.max(kilobytes, Number(/VmHWM:\s+(\d+)/.exec(status)?.[1] ?? 0));
    } catch {
      // The process has just exited.
    }
  }, 20);
  const code = await new Promise((ended) => child.on('close', ended));
  clearInterval(watch);
  if (code !== 0) throw new Error(`raft-sim ${args.join(' ')} ended with ${String(code)}`);
  return { seconds: (performance.now() - start) / 1_000, megabytes: kilobytes / 1_024 };
}

const shards = Number(process.argv[2] ?? 10_000);
const folder = mkdtempSync(join(tmpdir(), 'raft-sim-merge-'));
try {
  const seeds = `1..${shards * SEEDS_PER_SHARD}`;
  await run('fuzz', '--seeds', seeds, '--shard', `1/${shards}`, '--results', folder);
  const [name] = readdirSync(folder);
  const text = readFileSync(join(folder, name!), 'utf8');
  const journal = JSON.parse(text) as Journal;
  for (let index = 2; index <= shards; index++) {
    journal.request.shard.index = index;
    journal.done.lastSeed = String(index * SEEDS_PER_SHARD);
    writeFileSync(join(folder, `part-${index}.journal`), JSON.stringify(journal));
  }
  const size = statSync(join(folder, `part-${Math.min(2, shards)}.journal`), {
    throwIfNoEntry: false,
  })?.size;
  const { seconds, megabytes } = await run('merge', folder);
  console.log(
    `${shards} shards of ${size ?? text.length} bytes: ${seconds.toFixed(1)} s, ${megabytes.toFixed(0)} MB`,
  );
} finally {
  rmSync(folder, { recursive: true, force: true });
}
