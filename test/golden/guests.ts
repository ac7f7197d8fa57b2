/** Golden runs of a hosted class (over 20,000 events), to compare the realms of Node and Bun. */
import { hostRaft } from '../../host/host-raft.ts';
import { drawSwarm, EVERYTHING } from '../../sim/faults/swarm.ts';
import { runSchedule } from '../../sim/run.ts';

const PREFIX = 'guest ';

export const GUEST_RUNS: readonly string[] = ['1', '2', '3'].map((seed) => PREFIX + seed);

let guest: ReturnType<typeof hostRaft> | null = null;

/** Like `goldenHash`, but returns null if `run` is not one of {@link GUEST_RUNS}. */
export async function guestHash(run: string): Promise<string | null> {
  if (!run.startsWith(PREFIX)) return null;
  guest ??= hostRaft({ entry: new URL('../guests/glue.ts', import.meta.url) });
  const seed = { high: 0, low: Number(run.slice(PREFIX.length)) };
  const drawn = drawSwarm(seed, 5, { ...EVERYTHING, snapshots: false });
  const result = runSchedule(await guest, { scenario: 'chaos', seed, ...drawn });
  return `${result.verdict} ${result.events} ${result.hash}`;
}
