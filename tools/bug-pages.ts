/**
 * Writes docs/bugs/: a page and a schedule file with the smallest failing run found for each bug.
 *
 *     npm run docs:bugs               writes all pages, and any missing schedule files
 *     npm run docs:bugs -- early-ack  also regenerates the schedules of the named bugs
 *     npm run docs:bugs -- --all      regenerates all schedules, which takes half an hour
 */
import { existsSync } from 'node:fs';
import { writeArtefact } from '../project/files/artefact.ts';
import { fileOfRun, recordRun } from '../project/files/recorded-run.ts';
import { toSeed } from '../campaign/engine/seeds.ts';
import { PLANTED_BUGS, type PlantedBug } from '../scenarios/bugs/index.ts';
import { runSchedule } from '../sim/run.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { printScheduleFile } from '../sim/schedule/file/schedule-file.ts';
import { shrink, type ShrinkResult } from '../search/shrink/shrink.ts';
import { printBugIndex } from './bug-index.ts';
import {
  BUG_PAGES,
  peersOf,
  printBugPage,
  ROOT,
  scenarioOf,
  scheduleFileOf,
  SHRINK_RUNS,
  loadBugExample,
  type BugExample,
} from './bug-page.ts';

/** The maximum number of seeds to try. */
const SEEDS = 300;
/** This many failing runs are shrunk, and the smallest result is kept. */
const FAILING = 3;
/** If an end-to-end violation needs more decisions than this, a local one is shown instead. */
const READABLE = 60;

/** Returns the first schedules with an end-to-end violation, or else with the expected one. */
function failingSchedules(bug: PlantedBug, checks: 'end-to-end' | undefined): Schedule[] {
  const scenario = scenarioOf(bug);
  const found: Schedule[] = [];
  for (let number = 1; number <= SEEDS && found.length < FAILING; number++) {
    const seed = toSeed(BigInt(number));
    const drawn = scenario.draw(seed, peersOf(bug));
    const config = checks === undefined ? drawn.config : { ...drawn.config, checks };
    const schedule: Schedule = { ...drawn, scenario: scenario.name, seed, config };
    const { violation } = runSchedule(bug.peer, schedule);
    if (violation === null) continue;
    const wanted =
      checks === undefined ? violation.property === bug.breaks : violation.kind === 'end-to-end';
    if (wanted) found.push(schedule);
  }
  return found;
}

/** Shrinks each schedule and returns the smallest result, or null if there is none. */
function smallest(bug: PlantedBug, schedules: readonly Schedule[]): ShrinkResult['best'] | null {
  let best: ShrinkResult['best'] | null = null;
  for (const schedule of schedules) {
    const result = shrink(bug.peer, schedule, SHRINK_RUNS)?.best;
    if (result === undefined) continue;
    if (best === null || result.decisions.length < best.decisions.length) best = result;
  }
  return best;
}

function writeSmallestSchedule(bug: PlantedBug): void {
  // A liveness bug violates no end-to-end guarantee.
  const isStuck = bug.breaks === 'Liveness After Heal';
  const endToEnd = isStuck ? null : smallest(bug, failingSchedules(bug, 'end-to-end'));
  const readable = endToEnd !== null && endToEnd.decisions.length <= READABLE;
  const best = readable ? endToEnd : smallest(bug, failingSchedules(bug, undefined));
  if (best === null) throw new Error(`no failing seed of bug-${bug.name} in 1..${SEEDS}`);
  const { schedule, decisions, violation } = best;
  const { peer } = bug;
  write(
    `${bug.name}.json`,
    printScheduleFile(fileOfRun(peer, schedule, recordRun(peer, schedule))),
  );
  console.log(`${bug.name}: ${violation.property}, ${decisions.length} decisions`);
}

function write(name: string, text: string): void {
  writeArtefact(`${ROOT}${BUG_PAGES}`, name, text, BUG_PAGES);
}

function main(names: readonly string[]): void {
  const unknown = names.filter(
    (name) => name !== '--all' && !PLANTED_BUGS.some((bug) => bug.name === name),
  );
  if (unknown.length > 0) throw new Error(`no planted bug is called ${unknown.join(', ')}`);
  for (const bug of PLANTED_BUGS) {
    const asked = names.includes('--all') || names.includes(bug.name);
    if (asked || !existsSync(`${ROOT}${scheduleFileOf(bug)}`)) writeSmallestSchedule(bug);
  }
  const examples = PLANTED_BUGS.map((bug): BugExample => loadBugExample(bug));
  for (const each of examples) write(`${each.bug.name}.md`, printBugPage(each));
  write('README.md', printBugIndex(examples));
  console.log(`${examples.length} pages are in ${BUG_PAGES}`);
}

main(process.argv.slice(2));
