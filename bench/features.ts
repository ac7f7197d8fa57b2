/** Measures optional features: each Raft extension, client checks and the conformance suite. */
import { checkConformance } from '../api/conformance/index.ts';
import type { OptionValues, Peer } from '../contract/index.ts';
import { modernRaft, raft } from '../raft/index.ts';
import { EXTENSIONS } from '../raft/core/extensions.ts';
import { withClients } from '../scenarios/subject.ts';
import { portfolio } from '../search/strategies/portfolio.ts';
import { adaptToPeer } from '../sim/faults/adapt-to-peer.ts';
import { drawSwarm, EVERYTHING } from '../sim/faults/swarm.ts';
import { runSchedule } from '../sim/run.ts';
import type { Seed } from '../sim/random/choose.ts';
import type { GeneratedSchedule, Schedule } from '../sim/schedule/schedule.ts';
import { LOAD, SEED } from './cases.ts';
import { measure, type Case } from './measure.ts';

const ROUNDS = 15;

const OFF: OptionValues = Object.fromEntries(
  Object.entries(EXTENSIONS).map(([name, { default: usual }]) => [
    name,
    typeof usual === 'boolean' ? false : 0,
  ]),
);
/** Numeric limits are set so that a loaded leader sometimes reaches them. */
const ON: OptionValues = Object.fromEntries(
  Object.keys(EXTENSIONS).map((name) => [name, typeof OFF[name] === 'boolean' ? true : 1_000]),
);

/** Counts committed entries instead of events, because an extension may add messages. */
function committing(name: string, options: OptionValues): Case {
  return {
    name,
    run: () => {
      const config = { ...LOAD, durationUs: 10_000_000, healAtUs: 10_000_000, options };
      const schedule = { scenario: 'bench', seed: SEED, config, faults: [] };
      const { committed, hash } = runSchedule(modernRaft, schedule);
      return { events: committed, checksum: hash };
    },
  };
}

/** Compares the commit rate with each extension enabled to the rate with none. */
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
  readonly draw: (seed: Seed) => GeneratedSchedule;
}

const KINDS: readonly Kind[] = [
  { name: 'portfolio', runs: 1_000, draw: (seed) => portfolio.draw(seed, 5) },
  { name: 'chaos', runs: 30, draw: (seed) => drawSwarm(seed, 5, EVERYTHING) },
];

function scheduleOf({ draw }: Kind, peer: Peer, low: number): Schedule {
  const seed = { high: 0, low };
  return { scenario: 'bench', seed, ...adaptToPeer(peer, seed, draw(seed)) };
}

/** Compares runs whose client responses are checked to runs whose clients get no responses. */
export function clientsCost(): void {
  console.log('| runs | time with responses checked / without (target 1.05) |\n| --- | --- |');
  for (const kind of KINDS) {
    const peers = [raft, withClients(raft)];
    const totals = peers.map(() => ({ ms: 0, events: 0 }));
    // Alternate run by run, because the speed of a shared machine varies within a second. The first
    // round is a warm-up.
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
    const [unchecked, checked] = totals.map(({ ms, events }) => ms / events);
    console.log(`| ${kind.name}, ${kind.runs} runs | ${(checked! / unchecked!).toFixed(2)} |`);
  }
}

/** Times one run of the conformance suite without a warm-up, as in a user's test runner. */
export function conformanceCost(): void {
  console.log('| peer | cases that pass | seconds (target 5) |\n| --- | --- | --- |');
  const startMs = performance.now();
  const passed = checkConformance(modernRaft).filter(({ outcome }) => outcome === 'passes');
  console.log(
    `| modernRaft | ${passed.length} | ${((performance.now() - startMs) / 1_000).toFixed(1)} |`,
  );
}
