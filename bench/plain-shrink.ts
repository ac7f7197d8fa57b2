/**
 * Measures the counterexamples that plain `fuzz` prints for the planted bugs: it shrinks the first
 * failure of each bug's scenario with the default budget.
 *
 *     npx tsx bench/plain-shrink.ts                      every safety bug, from seed 1
 *     npx tsx bench/plain-shrink.ts --from 100001        other seeds
 *     npx tsx bench/plain-shrink.ts --liveness           the liveness bugs instead
 *     npx tsx bench/plain-shrink.ts --all                both
 *     npx tsx bench/plain-shrink.ts commit-by-counting   one bug
 *     npx tsx bench/plain-shrink.ts --save old.jsonl     also writes the rows to a file
 *     npx tsx bench/plain-shrink.ts --against old.jsonl  shrinks the same seeds, and compares
 *
 * The cost is the number of events that any simulation executes for the conversion, the search, the
 * analysis and the explanation. Unlike a time, it is exact on a busy machine. To compare with a
 * release, copy this file into a checkout of it and use `--save` there.
 *
 * The shortest known schedule of a bug is the one in docs/bugs/. Many of those continue to an
 * end-to-end violation, so the ratio is also given for the bugs whose check is the same.
 */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { toSeed } from '../campaign/engine/seeds.ts';
import { readSchedule } from '../project/files/read-schedule.ts';
import { identityOf } from '../record/cause/identity.ts';
import { PLANTED_BUGS } from '../scenarios/bugs/index.ts';
import { scenarioNamed } from '../scenarios/index.ts';
import type { Scenario } from '../scenarios/recipes/scenario.ts';
import { defaultSize } from '../scenarios/recipes/sizes.ts';
import { shrinkWithin } from '../search/shrink/driver.ts';
import { Simulation } from '../sim/engine/simulation.ts';
import { runToEnd } from '../sim/run.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';

const MAX_SEEDS = 3_000;

/** A result of more steps is unreadable, and would dominate their total. */
const MAX_READABLE_STEPS = 60;

interface Row {
  readonly name: string;
  readonly seed: number;
  readonly steps: number;
  /** The events executed. */
  readonly cost: number;
  readonly identity: string;
  /** The steps per step of the shortest known schedule. */
  readonly ratio: number;
  readonly isSameCheck: boolean;
  readonly seconds: number;
}

const { values, positionals } = parseArgs({
  options: {
    from: { type: 'string', default: '1' },
    liveness: { type: 'boolean' },
    all: { type: 'boolean' },
    save: { type: 'string' },
    against: { type: 'string' },
  },
  allowPositionals: true,
});

// The engine has no counter across runs, so its method that ends an event is wrapped.
let executed = 0;
const engine = Simulation.prototype as unknown as Record<string, (a: unknown, b: unknown) => void>;
const finishEvent = engine['finishEvent']!;
engine['finishEvent'] = function (this: unknown, event, discarded): void {
  executed++;
  finishEvent.call(this, event, discarded);
};

function scheduleAt(scenario: Scenario, number: number): Schedule {
  const seed = toSeed(BigInt(number));
  return { scenario: scenario.name, seed, ...scenario.draw(seed, defaultSize(scenario, seed)) };
}

function firstFailure(scenario: Scenario): Schedule | null {
  for (let i = 0; i < MAX_SEEDS; i++) {
    const schedule = scheduleAt(scenario, Number(values.from) + i);
    const { violation } = runToEnd(scenario.peer, schedule);
    if (violation === null) continue;
    const isWanted = (violation.kind === 'liveness') === (values.liveness === true);
    return isWanted || values.all === true ? schedule : null;
  }
  console.log(`${scenario.name}: not found in ${MAX_SEEDS} seeds`);
  return null;
}

function readRows(path: string): Map<string, Row> {
  const lines = readFileSync(path, 'utf8').trim().split('\n');
  return new Map(lines.map((line) => JSON.parse(line) as Row).map((row) => [row.name, row]));
}

function quantile(numbers: readonly number[], share: number): string {
  const sorted = numbers.toSorted((a, b) => a - b);
  return (sorted[Math.ceil(share * sorted.length) - 1] ?? NaN).toFixed(2);
}

function summarise(name: string, numbers: readonly number[]): void {
  const [median, p95, worst] = [0.5, 0.95, 1].map((share) => quantile(numbers, share));
  console.log(`${name} (${numbers.length} bugs): median ${median}, 95% ${p95}, worst ${worst}`);
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}

function compare(pairs: readonly (readonly [Row, Row])[]): void {
  const ratios = pairs.map(([old, now]) => now.cost / old.cost);
  const mean = Math.exp(sum(ratios.map(Math.log)) / ratios.length);
  const total = sum(pairs.map(([, now]) => now.cost)) / sum(pairs.map(([old]) => old.cost));
  summarise('cost as a ratio', ratios);
  console.log(`cost as a ratio: geometric mean ${mean.toFixed(3)}, total ${total.toFixed(3)}`);
  const readable = pairs.filter(([old]) => old.steps <= MAX_READABLE_STEPS);
  const steps = [0, 1].map((side) => sum(readable.map((pair) => pair[side]!.steps)));
  console.log(`steps of the ${readable.length} readable results: ${steps.join(' -> ')}`);
  for (const [old, now] of pairs) {
    if (old.steps !== now.steps) console.log(`${now.name}: ${old.steps} -> ${now.steps} steps`);
    if (old.identity !== now.identity)
      console.log(`${now.name}: "${old.identity}" -> "${now.identity}"`);
  }
}

const earlier = values.against === undefined ? null : readRows(values.against);
if (values.save !== undefined) writeFileSync(values.save, '');
const rows: Row[] = [];
console.log('| bug | seed | check | events | steps | servers | known | runs | cost | CPU s |');
console.log('| --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |');
for (const { name } of PLANTED_BUGS) {
  const path = `docs/bugs/${name}.json`;
  if (!existsSync(path) || (positionals.length > 0 && !positionals.includes(name))) continue;
  if (earlier?.has(name) === false) continue;
  const scenario = scenarioNamed(`bug-${name}`)!;
  const { peer } = scenario;
  const schedule =
    earlier === null ? firstFailure(scenario) : scheduleAt(scenario, earlier.get(name)!.seed);
  if (schedule === null) continue;
  const before = process.cpuUsage();
  executed = 0;
  const shrunk = shrinkWithin(peer, schedule, { analyses: true })!;
  const cost = executed;
  const { user, system } = process.cpuUsage(before);
  const seconds = (user + system) / 1e6;
  const { best, eventsGiven, runs } = shrunk.result;
  const { property } = best.violation;
  const { file } = readSchedule(path);
  const [steps, known] = [shrunk.story.steps.length, file.schedule.decisions!.length];
  const isSameCheck = file.expect?.property === property;
  const ratio = Math.max(1, steps) / Math.max(1, known);
  const [seed, identity] = [schedule.seed.low, identityOf(peer, best.schedule, best)];
  rows.push({ name, seed, steps, cost, identity, ratio, isSameCheck, seconds });
  if (values.save !== undefined) appendFileSync(values.save, `${JSON.stringify(rows.at(-1))}\n`);
  const sizes = [eventsGiven, steps, best.schedule.config.peers, known + (isSameCheck ? '' : '*')];
  const cells = [name, seed, property, ...sizes, runs, cost, seconds.toFixed(1)];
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
if (earlier !== null) compare(rows.map((row) => [earlier.get(row.name)!, row]));
