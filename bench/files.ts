/**
 * Measures what simulated files cost: plain `fuzz` on the class template with its write-ahead log and
 * with `storage`, and a run whose log is ten times as long as another's. Given a revision, it also runs
 * that revision's template with `storage`, which must give the same hash.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Peer } from '../contract/index.ts';
import { hostEdited, type Edit } from '../host/class/testing.ts';
import { simulate } from '../sim/simulate.ts';
import { costOf } from './campaigns.ts';
import { LOAD, SEED } from './cases.ts';
import { buildWorkingTree, ROOT, type Build } from './revision.ts';
import { alternate, median, ratios } from './rounds.ts';

const ROUNDS = 3;
const SEEDS = 200;
const ENTRIES = 400;

/** The template never compacts, and no longer copies its log for each entry. */
const LONG_LOG: readonly Edit[] = [
  ['SNAPSHOT_EVERY = 20', 'SNAPSHOT_EVERY = Infinity'],
  [
    'this.log = [...this.log.slice(0, first - this.snapshot.index - 1), ...entries]',
    'this.log.splice(first - 1, Infinity, ...entries)',
  ],
];

/** Prints the runs per CPU second of whole commands, relative to the last row. */
export function campaignCost(own: Build, other?: Build, rounds = ROUNDS, seeds = SEEDS): void {
  const rows = [
    ['wal-peer.ts', own] as const,
    ...(other ? [['peer.ts', other] as const] : []),
    ['peer.ts', own] as const,
  ];
  const costs = alternate(
    rows.map(
      ([peer, build]) =>
        () =>
          costOf(build, `fuzz --peer BUILD/examples/class/${peer} --seeds 1..${seeds} --jobs 1`),
    ),
    rounds,
  );
  const rates = costs.map((each) => each.map(({ cpuSeconds }) => seeds / cpuSeconds));
  console.log('| peer | build | runs per CPU s | relative | hash |');
  console.log('| --- | --- | --- | --- | --- |');
  rows.forEach(([peer, { name }], at) => {
    const figures = [median(rates[at]!).toFixed(1), ratios(rates[at]!, rates.at(-1)!)];
    console.log(`| ${[peer, name, ...figures, costs[at]![0]!.hash].join(' | ')} |`);
  });
}

function usedBytes(): number {
  globalThis.gc!();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

/** Commits `entries` entries on three servers, and returns the CPU time and the memory that stays. */
function grow(peer: Peer, entries: number): { readonly ms: number; readonly kiB: number } {
  const config = { ...LOAD, peers: 3, durationUs: 1e11, healAtUs: 1e11 };
  // The peer's realm holds on to its latest servers, so a tiny run displaces those of the last one.
  simulate({ peer, seed: SEED, faults: [], config }).runTo(200);
  const [before, start] = [usedBytes(), process.cpuUsage()];
  const simulation = simulate({ peer, seed: SEED, faults: [], config });
  while (simulation.ledger.committedIndex < entries && !simulation.ended) {
    simulation.runTo(simulation.position + 100);
  }
  const { user, system } = process.cpuUsage(start);
  const kiB = (usedBytes() - before) / 1024;
  // This also keeps the simulation alive until its memory has been measured.
  if (simulation.ended) throw new Error('the run ended early');
  return { ms: (user + system) / 1000, kiB };
}

/** Prints the time and the memory of a long log, relative to one of a tenth of its length. */
export async function longLogCost(rounds = ROUNDS): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'raft-sim-bench-'));
  const files = ['wal-adapter.ts', 'raft.ts', 'wal.ts'].map((name) =>
    join(ROOT, 'examples/class', name),
  );
  const peer = await hostEdited(folder, files, LONG_LOG, { files: 'power' });
  // Warms up the JIT.
  grow(peer, 3 * ENTRIES);
  const sizes = [10 * ENTRIES, ENTRIES];
  const results = alternate(
    sizes.map((size) => () => grow(peer, size)),
    rounds,
  );
  for (const unit of ['ms', 'kiB'] as const) {
    const [long, short] = results.map((each) => each.map((cost) => cost[unit]));
    const both = `${median(long!).toFixed(0)} / ${median(short!).toFixed(0)} ${unit}`;
    console.log(`${sizes.join(' / ')} entries: ${both}, ${ratios(long!, short!)}`);
  }
  rmSync(folder, { recursive: true });
}

export async function filesCost(other?: Build): Promise<void> {
  campaignCost(buildWorkingTree(), other);
  await longLogCost();
}
