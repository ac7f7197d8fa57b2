/**
 * The run that confirms a failed trial run of a class. Most mistakes in an adapter need no fault, so a
 * search for one failure would only delay their report, and a short search may miss them.
 *
 * It uses the user's checks, and three servers or the nearest number that is allowed. Its failure is not
 * shrunk, and CI reports list it as a regression named `without faults`. An adapter that uses neither
 * storage nor files gets no commands, so it only has to start and elect a leader.
 *
 * The function `fuzz` runs its seeds first, and so does a command that wants several failures, as with
 * `--max-failures`, `--shard`, `--since` or a baseline. They report that failure only if the seeds have
 * missed it. Any known file or baseline that holds a violation of the same check accepts it.
 */
import type { Peer } from '../../../contract/index.ts';
import { reportRow } from '../../../record/counterexample/report.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { defaultSizes, type PeerRange } from '../../../scenarios/recipes/sizes.ts';
import { withSettingsOf } from '../../../sim/engine/settings.ts';
import { seedOf } from '../../../sim/random/choose.ts';
import { CALM_CONFIG, withRules, type SimulationConfig } from '../../../sim/schedule/config.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';

export const WITHOUT_FAULTS = 'a run without faults';

const TRIAL_SIZE = 3;

/**
 * Returns a schedule with the checks and options of the scenario, or null unless the trial run has
 * failed. Of the sizes in `servers`, it has the one that is nearest to the trial's.
 */
export function scheduleWithoutFaults(
  scenario: Scenario,
  servers: PeerRange | number = defaultSizes(scenario),
): Schedule | null {
  if (scenario.peer.adapterTraits?.failedTrial === undefined) return null;
  const size =
    typeof servers === 'number'
      ? servers
      : Math.min(Math.max(TRIAL_SIZE, servers.peersMin), servers.peersMax);
  const seed = seedOf(1);
  const drawn = scenario.draw(seed, size).config;
  const { peers, options } = drawn;
  const config: SimulationConfig = {
    ...CALM_CONFIG,
    peers,
    // A client writes for a second. The recovery then waits for as long as in any other run.
    healAtUs: 1_000_000,
    durationUs: 7_000_000,
    network: { ...CALM_CONFIG.network, fifo: true },
    // Quick retries would fill the transcript of a stall.
    clients: { ...CALM_CONFIG.clients, retryUs: 200_000 },
    ...(options && { options }),
  };
  const schedule = { scenario: scenario.name, seed, config: withRules(config, drawn), faults: [] };
  return withSettingsOf(scenario.peer, schedule);
}

const MAX_CAUGHT = 3;

type TrialRow = readonly [label: string, text: string];

/** What the trial run adds to the report of that schedule, as labelled sentences. */
export function trialRows(peer: Peer): TrialRow[] {
  return [['Trial run', peer.adapterTraits!.failedTrial!.shortfall], ...swallowedRows(peer)];
}

/** This precedes them where no title says that the run had no faults. */
export const NO_FAULTS: TrialRow = ['No faults', 'the cluster fails without any fault'];

/** What the trial run adds to the first failure of a search. There is no row if it saw no problem. */
export function searchTrialRows(peer: Peer): TrialRow[] {
  const seen = peer.adapterTraits?.failedTrial?.shortfall;
  if (seen === undefined) return [];
  return [['Trial run', `even without faults, ${seen}`], ...swallowedRows(peer)];
}

function swallowedRows({ adapterTraits }: Peer): TrialRow[] {
  const caught = adapterTraits?.failedTrial?.caught?.() ?? [];
  return caught
    .slice(0, MAX_CAUGHT)
    .map(({ code, text }) => [code === 'omitted-run' ? 'Note' : 'Swallowed', text]);
}

/** {@link NO_FAULTS} and {@link trialRows} as lines of a report. */
export function trialLines(peer: Peer): string[] {
  return [NO_FAULTS, ...trialRows(peer)].flatMap(([label, text]) => reportRow(label, text));
}
