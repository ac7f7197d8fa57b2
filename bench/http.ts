/** Measures the Express example in the simulator, and as three real processes on loopback. */
import assert from 'node:assert';
import { join } from 'node:path';
import { run } from '../api/run.ts';
import { simulate } from '../sim/simulate.ts';
import { ask, killServers, startServers, usageOf } from '../test/http/real-servers.ts';
import { costOf } from './campaigns.ts';
import { buildWorkingTree, type Build } from './revision.ts';
import { alternate, median, ratios } from './rounds.ts';

const ROUNDS = 5;
const SEEDS = 30;
/** The real servers get this many writes to warm up, and as many to be measured. */
const WRITES = 1_000;

/** Returns the CPU seconds of a campaign of the example in `source`. */
function campaignSeconds(build: Build, source: Build, seeds: number): number {
  const peer = join(source.directory, 'examples/express/peer.ts');
  const flags = `--scenario adaptive-5 --servers 3 --seeds 1..${seeds} --jobs 1`;
  return costOf(build, `fuzz --peer ${peer} ${flags}`).cpuSeconds;
}

/** Counts the requests between the servers, in the seeds after the first. */
async function simulatedCalls(): Promise<number> {
  // Loading the peer takes seconds, which the other benchmarks must not pay.
  const { default: example } = await import('../examples/express/peer.ts');
  let calls = 0;
  for (let seed = 2; seed <= SEEDS; seed++) {
    const { schedule } = run(example, { seed, servers: 3 });
    // Only the body of a request has a `$type`, which is its method and route.
    const onSend = ({ message }: { message: object }): void =>
      void (calls += Number('$type' in (message as { body: object }).body));
    simulate({ peer: example, ...schedule, observer: { onSend, onEvent() {} } }).run();
  }
  assert(calls > 0, 'the servers call each other');
  return calls;
}

/** Returns the CPU milliseconds of both ends of a call. The client's calls count too. */
async function realCallMs(): Promise<number> {
  const servers = await startServers();
  let [server] = servers;
  async function write(): Promise<{ calls: number; us: number }> {
    for (let count = 0; count < WRITES; count++)
      ({ server } = await ask([server!, ...servers], 'x', { value: `c${count}` }));
    const all = [...(await Promise.all(servers.map(usageOf))), { calls: 0, ...process.cpuUsage() }];
    return {
      calls: all.reduce((sum, { calls }) => sum + calls, 0),
      us: all.reduce((sum, { user, system }) => sum + user + system, 0),
    };
  }
  try {
    const [before, after] = [await write(), await write()];
    return (after.us - before.us) / (after.calls - before.calls) / 1_000;
  } finally {
    await killServers(servers);
  }
}

/** The first seed and the start-up are subtracted. A simulated call includes its share of the starts and checks. */
export async function httpCost(): Promise<void> {
  const build = buildWorkingTree();
  const [first, rest, real]: [number[], number[], number[]] = [[], [], []];
  for (let round = 0; round < ROUNDS; round++) {
    first.push(campaignSeconds(build, build, 1));
    rest.push(campaignSeconds(build, build, SEEDS) - first.at(-1)!);
    real.push(await realCallMs());
  }
  console.log(`CPU seconds for the start-up and the first seed: ${median(first).toFixed(1)}`);
  console.log(`Further seeds per CPU second: ${((SEEDS - 1) / median(rest)).toFixed(1)}`);
  const simulated = (1_000 * median(rest)) / (await simulatedCalls());
  console.log(
    `CPU ms per call: ${simulated.toFixed(2)} simulated, ${median(real).toFixed(2)} real`,
  );
}

/** Both builds run the example of `other`. */
export function httpCostAgainst(other: Build): void {
  const [ours, theirs] = alternate(
    [buildWorkingTree(), other].map((build) => () => campaignSeconds(build, other, SEEDS)),
    ROUNDS,
  );
  console.log(`CPU time of ${SEEDS} seeds, relative to ${other.name}: ${ratios(ours!, theirs!)}`);
}
