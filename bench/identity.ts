/**
 * Measures how well `--known` tells bugs apart, on pairs of planted bugs that violate one check.
 *
 *   node --import tsx bench/identity.ts [first | second]
 *
 * The first bug of a pair is known by one shrunk run. The second counts as reported if any of its
 * failing runs that violate the same check has another identity. The known bug's next failing runs
 * count as recognised if they have the identity of the shrunk run.
 *
 * A hash of its name puts each bug in one of the two sets. The diagnosis has been tuned on both.
 */
import { createHash } from 'node:crypto';
import { identityOf } from '../record/cause/identity.ts';
import { PLANTED_BUGS } from '../scenarios/bugs/index.ts';
import type { PlantedBug } from '../scenarios/bugs/planting.ts';
import { scenarioNamed } from '../scenarios/index.ts';
import { shrink } from '../search/shrink/shrink.ts';
import { parseSeed } from '../sim/random/choose.ts';
import { runToEnd } from '../sim/run.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';

const PAIRS = 20;
/** The failing runs of each bug, among at most `SEEDS` seeds. */
const RUNS = 21;
const SEEDS = 500;
const SHRINK_RUNS = 600;

type Pair = readonly [known: PlantedBug, other: PlantedBug];

interface Failure {
  readonly schedule: Schedule;
  readonly property: string;
  readonly identity: string;
}

function hashOf(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}

/** Takes one pair of each check in turn, in the order of the hashes of their names. */
function pairsOf(bugs: readonly PlantedBug[]): Pair[] {
  const all = bugs.flatMap((a) =>
    bugs.filter((b) => b !== a && b.breaks === a.breaks).map((b): Pair => [a, b]),
  );
  const keyOf = ([a, b]: Pair): Buffer => hashOf(`${a.name} ${b.name}`);
  const sorted = all
    .filter(([a, b]) => keyOf([a, b]).compare(keyOf([b, a])) < 0)
    .toSorted((a, b) => keyOf(a).compare(keyOf(b)));
  const turnOf = (pair: Pair): number =>
    sorted.filter(([{ breaks }]) => breaks === pair[0].breaks).indexOf(pair);
  return sorted.toSorted((a, b) => turnOf(a) - turnOf(b)).slice(0, PAIRS);
}

function failuresOf({ name, peers = 5 }: PlantedBug): Failure[] {
  const scenario = scenarioNamed(`bug-${name}`)!;
  const found: Failure[] = [];
  for (let number = 1; number <= SEEDS && found.length < RUNS; number++) {
    const seed = parseSeed(String(number))!;
    const schedule = { scenario: scenario.name, seed, ...scenario.draw(seed, peers) };
    const { violation, position: events } = runToEnd(scenario.peer, schedule);
    if (violation === null) continue;
    const identity = identityOf(scenario.peer, schedule, { violation, events });
    found.push({ schedule, property: violation.property, identity });
  }
  return found;
}

function shrunkIdentity({ schedule, identity }: Failure): string {
  const { peer } = scenarioNamed(schedule.scenario)!;
  const best = shrink(peer, schedule, SHRINK_RUNS)?.best;
  return best === undefined ? identity : identityOf(peer, best.schedule, best);
}

function share(part: number, all: number): string {
  return `${part} of ${all} (${((100 * part) / all).toFixed(1)}%)`;
}

const parity = process.argv[2] === 'second' ? 1 : 0;
const pairs = pairsOf(PLANTED_BUGS.filter(({ name }) => hashOf(name)[0]! % 2 === parity));
const failures = new Map([...new Set(pairs.flat())].map((bug) => [bug, failuresOf(bug)]));
const alike = (bug: PlantedBug): Failure[] =>
  failures.get(bug)!.filter(({ property }) => property === bug.breaks);

const known = new Map<PlantedBug, string>();
const runs = { recognised: 0, further: 0, alike: 0, alikeRecognised: 0 };
for (const bug of new Set(pairs.map(([first]) => first))) {
  const [first] = alike(bug);
  const identity = shrunkIdentity(first!);
  const further = failures.get(bug)!.filter((each) => each !== first);
  const recognised = further.filter((each) => each.identity === identity).length;
  known.set(bug, identity);
  runs.recognised += recognised;
  runs.further += further.length;
  runs.alike += alike(bug).length - 1;
  runs.alikeRecognised += alike(bug)
    .slice(1)
    .filter((each) => each.identity === identity).length;
  console.log(`${bug.name}: recognised ${recognised} of ${further.length} as ${identity}`);
}

const reported = { ever: 0, atOnce: 0 };
for (const [a, b] of pairs) {
  const isNew = alike(b).map(({ identity }) => identity !== known.get(a));
  reported.ever += Number(isNew.includes(true));
  reported.atOnce += Number(isNew[0] === true);
  console.log(
    `${a.name} known: reported ${isNew.filter(Boolean).length} of ${isNew.length} runs of ${b.name}`,
  );
}

console.log(`Other bug reported: ${share(reported.ever, pairs.length)}`);
console.log(`  at its first failing run: ${share(reported.atOnce, pairs.length)}`);
console.log(`Further runs recognised: ${share(runs.recognised, runs.further)}`);
console.log(`  of those that violate the same check: ${share(runs.alikeRecognised, runs.alike)}`);
