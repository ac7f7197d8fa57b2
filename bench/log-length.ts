/** Measures the time per event with a long log, relative to a short one. No log is compacted. */
import { raft } from '../raft/index.ts';
import { simulate } from '../sim/simulate.ts';
import { LOAD, SEED } from './cases.ts';
import { alternate, median, ratios } from './rounds.ts';

const ROUNDS = 15;

/** The heal phase is disabled because it stops the clients, and so the growth of the log. */
const CONFIG = {
  ...LOAD,
  service: { ...LOAD.service, snapshotEvery: 0 },
  durationUs: 1e11,
  healAtUs: 1e11,
};

/** Returns the mean nanoseconds of `events` events after `entries` commits, over `runs` runs. */
function nsPerEvent(entries: number, events: number, runs: number): number {
  let ms = 0;
  for (let run = 0; run < runs; run++) {
    const simulation = simulate({ peer: raft, seed: SEED, faults: [], config: CONFIG });
    while (simulation.ledger.committedIndex < entries) {
      if (simulation.ended) throw new Error('the run ended early');
      simulation.runTo(simulation.position + entries / 10);
    }
    const start = performance.now();
    simulation.runTo(simulation.position + events);
    ms += performance.now() - start;
  }
  return (ms * 1e6) / (events * runs);
}

/** Prints both times and their ratio. Each measurement is long enough to include several collections. */
export function logLengthCost(): void {
  const measures = [
    (): number => nsPerEvent(100_000, 100_000, 1),
    (): number => nsPerEvent(100, 500, 200),
  ];
  // Warms up the JIT.
  alternate(measures, 1);
  const [long, short] = alternate(measures, ROUNDS);
  const times = `${median(long!).toFixed(0)} / ${median(short!).toFixed(0)} ns`;
  console.log(`time per event, 100,000 / 100 entries: ${times}, ${ratios(long!, short!)}`);
}
