/**
 * A scenario: a few runs by the clock, with clients and faults, after which the cluster has to come back. All rules watch. Where
 * a fact shows one step, a scenario shows that the steps add up.
 */
import type { OptionValues, Peer, PeerId } from '../../../contract/index.ts';
import { expectSafe } from '../../property/expect-safe.ts';
import { simulate } from '../../property/simulate.ts';
import { CALM_CONFIG, type SimulationConfig } from '../../../sim/schedule/config.ts';
import type { Fault, Link } from '../../../sim/schedule/fault.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { handles } from '../driven/declared.ts';
import { Nonconformity } from '../driven/nonconformity.ts';
import type { Feature } from '../driven/features.ts';

export interface Scenario {
  /** What the cluster does, worded as a test name. */
  readonly name: string;
  readonly source: string;
  readonly needs?: readonly Feature[];
  /** What differs from five servers, three busy clients and a good network. */
  readonly config?: Partial<SimulationConfig>;
  readonly faults?: readonly Fault[];
  /** How many commands clients get answers for at least, in each run. Default: 1. */
  readonly answers?: number;
  /** How often a leader is elected at most, in each run. Default: as often as it takes. */
  readonly elections?: number;
}

export const MS = 1_000;

/** Faults end here, and the cluster has twenty of the longest election timeouts to recover. */
const HEAL_MS = 3_000;
const RECOVERY_MS = 6_000;

/** Delays and timeouts differ from run to run, and so do the peer's own options. */
const RUNS = 3;

const BASE: SimulationConfig = {
  ...CALM_CONFIG,
  healAtUs: HEAL_MS * MS,
  durationUs: (HEAL_MS + RECOVERY_MS) * MS,
  clients: { ...CALM_CONFIG.clients, count: 3, thinkMinUs: 10 * MS, thinkMaxUs: 50 * MS },
};

/** Runs the scenario; throws if a rule breaks, the cluster does not recover, or it serves its clients too badly. */
export function play(peer: Peer, scenario: Scenario): void {
  const { answers = 1, elections = Infinity } = scenario;
  for (let run = 0; run < RUNS; run++) {
    const schedule = scheduleOf(peer, scenario, run);
    const result = simulate(peer, schedule);
    expectSafe(result);
    const { recovery, recoveryReason, answered, tally } = result;
    const elected = tally.situations['leader-elected'];
    const problem =
      recovery !== 'recovered'
        ? `a cluster that recovers, found it ${recovery ?? 'still at work'}: ${recoveryReason}`
        : answered < answers
          ? `answers to ${answers} commands, found ${answered}`
          : elected > elections
            ? `${elections} elections at most, found ${elected}`
            : null;
    if (problem !== null) throw new Nonconformity(`expected ${problem}`, peer, schedule);
  }
}

function scheduleOf(peer: Peer, { config, faults = [] }: Scenario, run: number): Schedule {
  const all = { ...BASE, ...config };
  // Who wants to hear of connections that break counts on them.
  const transport = handles(peer, 'sendFailed') ? 'connections' : all.network.transport;
  return {
    scenario: 'conformance',
    seed: { high: 0, low: run + 1 },
    config: { ...all, network: { ...all.network, transport }, options: optionsOf(peer, run) },
    faults: faults.toSorted((a, b) => a.atUs - b.atUs),
  };
}

/** The peer's own options: with each run, one more of them leaves its default. */
function optionsOf({ options }: Peer, run: number): OptionValues | undefined {
  if (options === undefined) return undefined;
  return Object.fromEntries(
    Object.entries(options).map(([name, { default: usual, tries = [] }], i) => [
      name,
      i < run ? (tries.find((value) => value !== usual) ?? usual) : usual,
    ]),
  );
}

/** When a fault begins and how long it lasts, in virtual milliseconds. */
export function during(
  atMs: number,
  forMs: number,
): { readonly atUs: number; readonly forUs: number } {
  return { atUs: atMs * MS, forUs: forMs * MS };
}

/** The links between servers of different groups. */
export function between(...groups: readonly (readonly PeerId[])[]): Link[] {
  return groups.flatMap((group) =>
    groups
      .filter((other) => other !== group)
      .flatMap((other) => group.flatMap((from) => other.map((to): Link => [from, to]))),
  );
}
