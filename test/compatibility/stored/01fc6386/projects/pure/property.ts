/** Two properties of `runs` that fail. Each saves a file in the folder that `failures` names. */
import fc from 'fast-check';
import { withInvariant } from 'raft-sim';
import { expectSafe, runs } from 'raft-sim/property';
import { raft } from './peer.ts';

export const shrunk = raft;
export const own = withInvariant(raft, { name: 'No Leader', holds: ({ role }) => role !== 'leader' });

if (process.argv[2] === 'write') {
  for (const [failures, peer] of Object.entries({ shrunk, own })) {
    const options = { failures, peerModule: `property.ts#${failures}`, without: ['Liveness After Heal'] };
    const { errorInstance } = fc.check(fc.property(runs(peer, options), expectSafe), { seed: 1 });
    // Reading the message shrinks the run.
    console.log((errorInstance as Error).message);
  }
}
