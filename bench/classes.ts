/**
 * Measures plain `fuzz` on hosted classes. Each class runs with typed storage, and with `store` in
 * another revision or, without one, in this.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { costOf } from './campaigns.ts';
import { buildWorkingTree, ROOT, type Build } from './revision.ts';
import { alternate, median, ratios } from './rounds.ts';

const ROUNDS = 3;

/** The class, and its adapters in test/guests for typed storage and for `store`. */
const CLASSES = [
  ['synchronous', 'sync-adapter.ts', 'sync-glue.ts'],
  ['asynchronous', 'timed-adapter.ts', 'glue.ts'],
] as const;

/** Each campaign takes a similar time, so that start-up has a similar share of it. */
const [OWN_SEEDS, OTHER_SEEDS] = [1_000, 100];

/** Returns a function that measures runs per CPU second, including start-up. */
function measure(build: Build, folder: string, adapter: string, seeds: number): () => number {
  const peer = join(folder, adapter);
  const entry = JSON.stringify(join(ROOT, 'test/guests', adapter));
  const text = `import { hostRaft } from 'raft-sim/host';\nexport default await hostRaft({ entry: ${entry} });\n`;
  writeFileSync(peer, text);
  const command = `fuzz --peer ${peer} --scenario adaptive-5 --seeds 1..${seeds} --jobs 1`;
  return () => seeds / costOf(build, command).cpuSeconds;
}

export function classesCost(other?: Build, own = buildWorkingTree(), rounds = ROUNDS): void {
  const folder = mkdtempSync(join(tmpdir(), 'raft-sim-bench-'));
  console.log('| class | adapter | build | runs per CPU s | relative |');
  console.log('| --- | --- | --- | --- | --- |');
  for (const [name, typed, opaque] of CLASSES) {
    const rows = [
      ['typed storage', own, measure(own, folder, typed, OWN_SEEDS)],
      [
        'store',
        other ?? own,
        measure(other ?? own, folder, opaque, other ? OTHER_SEEDS : OWN_SEEDS),
      ],
    ] as const;
    const results = alternate(
      rows.map(([, , each]) => each),
      rounds,
    );
    rows.forEach(([adapter, build], at) => {
      const figures = [median(results[at]!).toFixed(1), ratios(results[at]!, results.at(-1)!)];
      console.log(`| ${[name, adapter, build.name, ...figures].join(' | ')} |`);
    });
  }
  rmSync(folder, { recursive: true });
}
