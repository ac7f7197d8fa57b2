/**
 * Tests a rolling upgrade. The result of `mixedVersions` can be used wherever a peer is accepted.
 *
 * Its second argument returns the index of the version for each start of a server. Here each server
 * begins with the old version. After a restart, it runs the new one on the same disk.
 */
import { fuzz, mixedVersions, modernRaft, raft } from 'raft-sim';

const upgrade = mixedVersions([raft, modernRaft], (_server, start) => (start > 1 ? 1 : 0));
console.log(fuzz(upgrade, { runs: 20, untested: ['faults', 'replies to clients'] }).verdict);

// Output:
// pass
