/** What features cost that can be switched on: extensions of Raft, one at a time, and the judgement of what clients are told. */
import { checkConformance } from '../testkit/conformance/index.ts';
import type { OptionValues, Peer } from '../contract/index.ts';
import { EXTENSIONS, modernRaft, raft } from '../raft/index.ts';
import { withClients } from '../scenarios/subject.ts';
import { portfolio } from '../search/strategies/portfolio.ts';
import { suited } from '../sim/faults/suited.ts';
import { drawSwarm, EVERYTHING } from '../sim/faults/swarm.ts';
import { runSchedule } from '../sim/run.ts';
import type { Seed } from '../sim/random/choose.ts';
import type { Drawn, Schedule } from '../sim/schedule/schedule.ts';
import { LOAD, SEED } from './cases.ts';
import { measure, type Case } from './measure.ts';

const ROUNDS = 15;

const OFF: OptionValues = Object.fromEntries(
  Object.entries(EXTENSIONS).map(([name, { default: usual }]) => [
    name,
    typeof usual === 'boolean' ? false : 0,
  ]),
);
/** Bounds that a loaded leader meets now and then. */
const ON: OptionValues = Object.fromEntries(
  Object.keys(EXTENSIONS).map((name) => [name, typeof OFF[name] === 'boolean' ? true : 1_000]),
);

/** Counts committed entries instead of events: an extension may need messages of its own. */
function committing(name: string, options: OptionValues): Case {
  return {
    name,
    run: () => {
      const config = { ...LOAD, durationUs: 10_000_000, healAtUs: 10_000_000, options };
      const schedule = { scenario: 'bench', seed: SEED, config, faults: [] };
      const { committed, hash } = runSchedule(modernRaft, schedule);
      return { events: committed, proof: hash };
    },
  };
}

/** Commits a second with one extension on, beside all off. */
export function extensionsCost(): void {
  const single = Object.keys(OFF).map((name) => committing(name, { ...OFF, [name]: ON[name]! }));
  const figures = measure([committing('none', OFF), ...single, committing('all', ON)], ROUNDS);
  const [none] = figures;
  console.log(
    '| extension | us a commit | commits / none (target 0.90, all 0.80) |\n| --- | --- | --- |',
  );
  for (const { name, min } of figures) {
    console.log(`| ${name} | ${(min / 1_000).toFixed(1)} | ${(none!.min / min).toFixed(2)} |`);
  }
}

interface Kind {
  readonly name: string;
  readonly runs: number;
  readonly draw: (seed: Seed) => Drawn;
}

const KINDS: readonly Kind[] = [
  { name: 'portfolio', runs: 1_000, draw: (seed) => portfolio.draw(seed, 5) },
  { name: 'chaos', runs: 30, draw: (seed) => drawSwarm(seed, 5, EVERYTHING) },
];

function scheduleOf({ draw }: Kind, peer: Peer, low: number): Schedule {
  const seed = { high: 0, low };
  return { scenario: 'bench', seed, ...suited(peer, seed, draw(seed)) };
}

/** The same runs with clients whose answers are judged, and with clients who are told nothing. */
export function clientsCost(): void {
  console.log('| runs | time with answers judged / without (target 1.05) |\n| --- | --- |');
  for (const kind of KINDS) {
    const peers = [raft, withClients(raft)];
    const totals = peers.map(() => ({ ms: 0, events: 0 }));
    // Run by run in turn: a shared machine changes its speed within a second. The first round only warms up.
    for (let round = 0; round <= ROUNDS; round++) {
      for (let low = 1; low <= kind.runs; low++) {
        for (const i of (low + round) % 2 === 0 ? [0, 1] : [1, 0]) {
          const schedule = scheduleOf(kind, peers[i]!, low);
          const startMs = performance.now();
          const { events } = runSchedule(peers[i]!, schedule);
          if (round === 0) continue;
          totals[i]!.ms += performance.now() - startMs;
          totals[i]!.events += events;
        }
      }
    }
    const [told, judged] = totals.map(({ ms, events }) => ms / events);
    console.log(`| ${kind.name}, ${kind.runs} runs | ${(judged! / told!).toFixed(2)} |`);
  }
}

/** The conformance suite once, as a user's test runner starts it: without warming up. */
export function conformanceCost(): void {
  console.log('| peer | cases that pass | seconds (target 5) |\n| --- | --- | --- |');
  const startMs = performance.now();
  const passed = checkConformance(modernRaft).filter(({ outcome }) => outcome === 'passes');
  console.log(
    `| modernRaft | ${passed.length} | ${((performance.now() - startMs) / 1_000).toFixed(1)} |`,
  );
}
