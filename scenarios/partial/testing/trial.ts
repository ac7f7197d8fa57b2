/** Measures whether a cluster keeps committing under partial connectivity, and if not, why. */
import type { OptionValues, Peer, PeerId, Us } from '../../../contract/index.ts';
import { electionObstacles, type Obstacle } from '../../../sim/check/liveness/electability.ts';
import type { Simulation } from '../../../sim/engine/simulation.ts';
import { Sequence, type Seed } from '../../../sim/random/choose.ts';
import { CALM_CONFIG } from '../../../sim/schedule/config.ts';
import type { Link } from '../../../sim/schedule/fault.ts';
import { simulate } from '../../../sim/simulate.ts';
import { linksCutIn, type Graph } from '../graphs.ts';

export interface PartialTrial {
  readonly graph: Graph;
  /**
   * At least 3 for a chain. The other graphs need 5, because with 3 the hub forms a majority with
   * any other server.
   */
  readonly peers: number;
  readonly options?: OptionValues;
  readonly seed: Seed;
}

/**
 * The outcome of a trial. `nobody-can-win`: Raft's rules allow no server to be elected.
 * `leader-without-majority`: a leader without a majority stays and blocks elections. `no-leader`: a
 * server could win, but none has.
 */
export type PartialOutcome =
  | { readonly how: 'commits'; readonly afterUs: Us }
  | { readonly how: 'nobody-can-win'; readonly obstacles: readonly Obstacle[] }
  | { readonly how: 'leader-without-majority' | 'no-leader' };

const SECOND: Us = 1_000_000;
/** The time at which links are cut. By then a leader is elected and has committed. */
const CUT_US = 2 * SECOND;
/** In a constrained election, the hub misses the entries committed after this time. */
const AWAY_US = SECOND;
/** How many election timeouts a cluster has to commit again. */
const MAX_ELECTION_TIMEOUTS = 100;

/** Runs one trial. Returns undefined if no leader was elected before the cut. */
export function tryPartially(peer: Peer, trial: PartialTrial): PartialOutcome | undefined {
  const { peers, options = {}, seed } = trial;
  const durationUs = CUT_US + MAX_ELECTION_TIMEOUTS * CALM_CONFIG.raft.electionTimeoutMaxUs;
  const config = { ...CALM_CONFIG, peers, durationUs, healAtUs: durationUs, options };
  const simulation = simulate({ peer, seed, config, faults: [] });
  const links = cutPartially(simulation, trial);
  if (links === null) return undefined;
  // Entries in flight may still commit. Only a newer entry shows that the cluster works.
  const { ledger, nodes } = simulation;
  const lastIndex = Math.max(...nodes.slice(1).map(({ memory }) => memory.lastIndex));
  while (!simulation.ended && ledger.committedIndex <= lastIndex) {
    simulation.runTo(simulation.position + 1);
  }
  if (ledger.committedIndex > lastIndex) {
    return { how: 'commits', afterUs: simulation.nowUs - CUT_US };
  }
  const reach = (a: PeerId, b: PeerId): boolean => !links.some(([x, y]) => x === a && y === b);
  const obstacles = electionObstacles(nodes, reach);
  if (obstacles !== null) return { how: 'nobody-can-win', obstacles };
  const isLed = nodes.some(({ view }) => view.role === 'leader');
  return { how: isLed ? 'leader-without-majority' : 'no-leader' };
}

/** Runs until the links are cut and returns them, or null if there is no leader. */
function cutPartially(
  simulation: Simulation,
  { graph, peers, seed }: PartialTrial,
): readonly Link[] | null {
  runUntil(simulation, AWAY_US);
  const leader = simulation.nodes.findIndex(({ view }) => view.role === 'leader');
  if (leader < 1) return null;
  const ids = Array.from({ length: peers }, (_, i) => i + 1);
  const others = new Sequence(seed, 'partial').shuffle(ids.filter((id) => id !== leader));
  const [middle = leader] = others;
  const away = ids.flatMap((id): Link[] =>
    id === middle || graph !== 'constrained-election'
      ? []
      : [
          [id, middle],
          [middle, id],
        ],
  );
  for (const [from, to] of away) simulation.intervene({ kind: 'cut', from, to });
  runUntil(simulation, CUT_US);
  const links = linksCutIn(graph, [leader, ...others]);
  for (const [from, to] of links) simulation.intervene({ kind: 'cut', from, to });
  for (const [from, to] of away) simulation.intervene({ kind: 'mend', from, to });
  return links;
}

function runUntil(simulation: Simulation, timeUs: Us): void {
  simulation.wakeAt(timeUs, 0);
  while (!simulation.ended && simulation.takeWoken() !== 0) simulation.runTo(Infinity);
}

/** The summary of many trials of one graph. */
export interface PartialTally {
  /** The number of trials with each outcome. */
  readonly counts: Readonly<Record<PartialOutcome['how'], number>>;
  /**
   * The median time until a new entry was committed, over the successful trials. Null if there were
   * none.
   */
  readonly medianUs: Us | null;
}

/** Tries the seeds from 1 to `seeds` with five servers. */
export function tallyPartially(
  peer: Peer,
  graph: Graph,
  options: OptionValues,
  seeds: number,
): PartialTally {
  const counts = { commits: 0, 'nobody-can-win': 0, 'leader-without-majority': 0, 'no-leader': 0 };
  const times: Us[] = [];
  for (let low = 1; low <= seeds; low++) {
    const outcome = tryPartially(peer, { graph, peers: 5, options, seed: { high: 0, low } });
    if (outcome === undefined) continue;
    counts[outcome.how]++;
    if (outcome.how === 'commits') times.push(outcome.afterUs);
  }
  times.sort((a, b) => a - b);
  return { counts, medianUs: times[times.length >> 1] ?? null };
}
