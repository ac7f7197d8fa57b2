/**
 * A property with the default scenario and folder, whose peer votes twice. It prints its failure, and exits
 * with 1. The argument is the number of runs.
 */
import fc from 'fast-check';
import { expectSafe, runs } from 'raft-sim/property';
import { raft } from './peer.ts';

const property = fc.property(runs(raft, { peerModule: 'peer.ts#raft' }), expectSafe);
const { failed, errorInstance } = fc.check(property, { seed: 1, numRuns: Number(process.argv[2]) });
// Reading the message shrinks the run.
if (failed) console.log((errorInstance as Error).message);
process.exitCode = failed ? 1 : 0;
