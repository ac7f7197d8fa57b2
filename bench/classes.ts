/**
 * Measures plain `fuzz` on hosted classes. Each class runs with typed storage and with `store`, and
 * in another revision with `store`.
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
const [OWN_SEEDS, OTHER_SEEDS] = [2_000, 200];

/** Returns a function that measures runs per CPU second, including start-up. */
function measure(build: Build, folder: string, adapter: string, seeds: number): () => number {
  const peer = join(folder, adapter);
  const entry = JSON.stringify(join(ROOT, 'test/guests', adapter));
  const text = `import { hostRaft } from 'raft-sim/host';\nexport default await hostRaft({ entry: ${entry} });\n`;
  writeFileSync(peer, text);
  return () => seeds / costOf(build, `fuzz --peer ${peer} --seeds 1..${seeds} --jobs 1`).cpuSeconds;
}

export function classesCost(other?: Build, own = buildWorkingTree(), rounds = ROUNDS): void {
  const folder = mkdtempSync(join(tmpdir(), 'raft-sim-bench-'));
  console.log('| class | adapter | build | runs per CPU s | relative |');
  console.log('| --- | --- | --- | --- | --- |');
  for (const [name, typed, opaque] of CLASSES) {
    const rows = [
      ['typed storage', own, measure(own, folder, typed, OWN_SEEDS)],
      ['store', own, measure(own, folder, opaque, OWN_SEEDS)],
      ...(other ? [['store', other, measure(other, folder, opaque, OTHER_SEEDS)] as const] : []),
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
