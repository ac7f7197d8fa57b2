/**
 * Measures what a campaign pays for the coverage of the user's code, as whole processes. The other
 * revision must be one that does not measure it.
 */
import { join } from 'node:path';
import { costOf } from './campaigns.ts';
import { buildWorkingTree, ROOT, type Build } from './revision.ts';
import { alternate, median, ratios } from './rounds.ts';

const ROUNDS = 7;

/** The sources of the built-in Raft are outside each build, so they count as the user's code. */
const PEERS = [
  ['class', 'BUILD/examples/class/peer.ts', 300],
  ['pure peer', `${join(ROOT, 'raft/index.ts')}#raft`, 2_000],
] as const;

/** Throws Error if the counters change the hash of a campaign. */
export function codeCoverageCost(other: Build, own = buildWorkingTree(), rounds = ROUNDS): void {
  console.log(`| peer | seeds | CPU s with | CPU s without (${other.name}) | ratio, target 1.10 |`);
  console.log('| --- | --- | --- | --- | --- |');
  for (const [name, peer, seeds] of PEERS) {
    const command = `fuzz --peer ${peer} --scenario adaptive-5 --seeds 1..${seeds} --jobs 1`;
    const costs = alternate(
      [own, other].map((build) => () => costOf(build, command)),
      rounds,
    );
    if (new Set(costs.flat().map(({ hash }) => hash)).size > 1) {
      throw new Error(`'${command}' has different hashes`);
    }
    const [counted, plain] = costs.map((each) => each.map(({ cpuSeconds }) => cpuSeconds));
    const figures = [counted!, plain!].map((each) => median(each).toFixed(2));
    console.log(`| ${[name, seeds, ...figures, ratios(counted!, plain!)].join(' | ')} |`);
  }
}
