/**
 * Runs a schedule that is written by hand. `drawSwarm` picks random settings for three servers from the
 * seed 1, which may include lost messages. The only listed fault crashes n2 for half a second.
 *
 * The comment of `runSchedule` says how to hit the leader. To debug a schedule, write it to a file with
 * `recordSchedule('mine.json', peer, schedule)`, and run `raft-sim step mine.json`.
 */
import { raft } from 'raft-sim/raft';
import { drawSwarm, EVERYTHING, runSchedule } from 'raft-sim/sim';

const { config } = drawSwarm(1, 3, EVERYTHING);
const faults = [{ kind: 'crash', atUs: 1_000_000, forUs: 500_000, node: 2 }] as const;
console.log(runSchedule(raft, { scenario: 'mine', seed: 1, config, faults }).verdict);

// Output:
// pass
