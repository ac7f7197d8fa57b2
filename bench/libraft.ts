/**
 * Compares committed commands per CPU second with the test fixture of the C library libraft. The
 * fixture checks two properties, and the simulator checks all its invariants.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { raft } from '../raft/index.ts';
import type { SimulationConfig } from '../sim/schedule/config.ts';
import { simulate } from '../sim/simulate.ts';
import { LOAD, SEED } from './cases.ts';
import { alternate, median, ratios } from './rounds.ts';

const ROUNDS = 7;
const SNAPSHOT_EVERY = 64;
const VIRTUAL_SECONDS = 1_000;

/** The fixture's timing. */
const CONFIG: SimulationConfig = {
  ...LOAD,
  durationUs: VIRTUAL_SECONDS * 1e6,
  healAtUs: VIRTUAL_SECONDS * 1e6,
  raft: {
    ...LOAD.raft,
    electionTimeoutMinUs: 1_000_000,
    electionTimeoutMaxUs: 2_000_000,
    heartbeatUs: 100_000,
  },
  network: { ...LOAD.network, latencyMinUs: 15_000, latencyMaxUs: 15_000, fifo: true },
  disk: { ...LOAD.disk, writeMinUs: 10_000, writeMaxUs: 10_000 },
  service: { ...LOAD.service, snapshotEvery: SNAPSHOT_EVERY },
};

interface Work {
  readonly commands: number;
  readonly events: number;
  readonly seconds: number;
}

function runSimulator(): Work {
  const before = process.cpuUsage();
  const simulation = simulate({ peer: raft, seed: SEED, faults: [], config: CONFIG });
  simulation.runTo(Infinity);
  const { user, system } = process.cpuUsage(before);
  if (simulation.violation !== null) throw new Error(simulation.violation.message);
  const { ledger, position: events } = simulation;
  return { commands: ledger.committedIndex, events, seconds: (user + system) / 1e6 };
}

function runFixture(program: string): Work {
  const args = [CONFIG.peers, CONFIG.clients.count, SNAPSHOT_EVERY, VIRTUAL_SECONDS].map(String);
  const printed = execFileSync(program, args, { encoding: 'utf8' });
  const [commands = 0, events = 0, seconds = 0] = printed.split(' ').map(Number);
  return { commands, events, seconds };
}

/** Prints the rates of both and their ratios, or why the comparison was skipped. */
export function libraftCost(): void {
  const header = spawnSync('cc', ['-E', '-'], { input: '#include <raft/fixture.h>' });
  if (header.status !== 0)
    return console.log("skipped: needs a C compiler and Debian's libraft-dev");
  const directory = mkdtempSync(join(tmpdir(), 'raft-sim-bench-'));
  try {
    const program = join(directory, 'libraft');
    execFileSync('cc', ['-O2', join(import.meta.dirname, 'libraft.c'), '-lraft', '-o', program]);
    // Warms up the JIT.
    runSimulator();
    const both = alternate([runSimulator, (): Work => runFixture(program)], ROUNDS);
    const perCommand = both.map(([work]) => (work!.events / work!.commands).toFixed(1));
    console.log(`events per command, raft-sim / libraft: ${perCommand.join(' / ')}`);
    for (const unit of ['commands', 'events'] as const) {
      const [ours, theirs] = both.map((all) => all.map((work) => work[unit] / work.seconds));
      const rates = `${median(ours!).toFixed(0)} / ${median(theirs!).toFixed(0)}`;
      console.log(
        `${unit} per CPU second, raft-sim / libraft: ${rates}, ${ratios(ours!, theirs!)}`,
      );
    }
  } finally {
    rmSync(directory, { recursive: true });
  }
}
