/**
 * Measures the counterexamples that plain `fuzz` prints for the planted bugs: it shrinks the first
 * failure of each bug's scenario with the default budget.
 *
 *     npx tsx bench/plain-shrink.ts                      every safety bug, from seed 1
 *     npx tsx bench/plain-shrink.ts --from 100001        other seeds
 *     npx tsx bench/plain-shrink.ts --liveness           the liveness bugs instead
 *     npx tsx bench/plain-shrink.ts commit-by-counting   one bug
 *
 * The shortest known schedule of a bug is the one in docs/bugs/. Many of those continue to an
 * end-to-end violation, so the ratio is also given for the bugs whose check is the same.
 */
import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { toSeed } from '../campaign/engine/seeds.ts';
import { readSchedule } from '../project/files/read-schedule.ts';
import { PLANTED_BUGS } from '../scenarios/bugs/index.ts';
import { scenarioNamed } from '../scenarios/index.ts';
import type { Scenario } from '../scenarios/recipes/scenario.ts';
import { defaultSize } from '../scenarios/recipes/sizes.ts';
import { shrinkWithin } from '../search/shrink/driver.ts';
import { runToEnd } from '../sim/run.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';

const MAX_SEEDS = 3_000;

const { values, positionals } = parseArgs({
  options: { from: { type: 'string', default: '1' }, liveness: { type: 'boolean' } },
  allowPositionals: true,
});

function firstFailure(scenario: Scenario): Schedule | null {
  for (let i = 0; i < MAX_SEEDS; i++) {
    const seed = toSeed(BigInt(values.from) + BigInt(i));
    const drawn = scenario.draw(seed, defaultSize(scenario, seed));
    const schedule = { scenario: scenario.name, seed, ...drawn };
    const { violation } = runToEnd(scenario.peer, schedule);
    if (violation !== null) {
      return (violation.kind === 'liveness') === (values.liveness === true) ? schedule : null;
    }
  }
  console.log(`${scenario.name}: not found in ${MAX_SEEDS} seeds`);
  return null;
}

function quantile(numbers: readonly number[], share: number): string {
  const sorted = numbers.toSorted((a, b) => a - b);
  return (sorted[Math.ceil(share * sorted.length) - 1] ?? NaN).toFixed(2);
}

function summarise(name: string, numbers: readonly number[]): void {
  const [median, p95, worst] = [0.5, 0.95, 1].map((share) => quantile(numbers, share));
  console.log(`${name} (${numbers.length} bugs): median ${median}, 95% ${p95}, worst ${worst}`);
}

const rows: { steps: number; ratio: number; isSameCheck: boolean; seconds: number }[] = [];
console.log('| bug | seed | check | events | steps | servers | known | runs | CPU s |');
console.log('| --- | --- | --- | --- | --- | --- | --- | --- | --- |');
for (const { name } of PLANTED_BUGS) {
  const path = `docs/bugs/${name}.json`;
  if (!existsSync(path) || (positionals.length > 0 && !positionals.includes(name))) continue;
  const scenario = scenarioNamed(`bug-${name}`)!;
  const schedule = firstFailure(scenario);
  if (schedule === null) continue;
  const before = process.cpuUsage();
  const shrunk = shrinkWithin(scenario.peer, schedule, { analyses: true })!;
  const { user, system } = process.cpuUsage(before);
  const seconds = (user + system) / 1e6;
  const { best, eventsGiven, runs } = shrunk.result;
  const { property } = best.violation;
  const { file } = readSchedule(path);
  const [steps, known] = [shrunk.story.steps.length, file.schedule.decisions!.length];
  const isSameCheck = file.expect?.property === property;
  rows.push({ steps, ratio: Math.max(1, steps) / Math.max(1, known), isSameCheck, seconds });
  const sizes = [eventsGiven, steps, best.schedule.config.peers, known + (isSameCheck ? '' : '*')];
  const cells = [name, schedule.seed.low, property, ...sizes, runs, seconds.toFixed(1)];
  console.log(`| ${cells.join(' | ')} |`);
}
console.log('* of another check');
const same = rows.filter(({ isSameCheck }) => isSameCheck);
for (const [name, numbers] of Object.entries({
  steps: rows.map(({ steps }) => steps),
  'ratio to the shortest known': rows.map(({ ratio }) => ratio),
  'the same, for the same check': same.map(({ ratio }) => ratio),
  'CPU seconds': rows.map(({ seconds }) => seconds),
})) {
  summarise(name, numbers);
}
