import fc from 'fast-check';
import { nondeterministic, replicaOf, run } from 'raft-sim';
import type { HostOptions } from 'raft-sim/host';
import { expectSafe, runOfSeed, runs, SafetyViolation, type RunsOptions } from 'raft-sim/property';
import { Cluster } from 'raft-sim/testing';
import buggy from './buggy.ts';
import peer from './peer.ts';

const print = (label: string, ...values: unknown[]) => console.log(label, JSON.stringify(values));

const options: RunsOptions = { scenario: 'adaptive-4', servers: 3, failures: null, untested: ['reads'] };
const { verdict, hash } = runOfSeed(peer, 7, options);
print('runOfSeed', verdict, hash);

const { errorInstance: error, numRuns } = fc.check(fc.property(runs(buggy, options), expectSafe), { seed: 1 });
if (!(error instanceof SafetyViolation)) throw error;
print('expectSafe', numRuns, error.property, error.violation.code);

const declared = run({ ...peer, learners: false, lateReplies: false }, { seed: 'adaptive-4:3', servers: 3 });
print('declarations', declared.verdict, declared.recovery, declared.hash);

// The states and the answers of this service are not JSON.
const ids = (step: bigint) =>
  nondeterministic<Set<bigint>, 'next', bigint>({
    name: 'unique ids',
    initial: new Set(),
    nextStates: (used, _input, id) => (id === undefined ? [used] : used.has(id) ? [] : [new Set([...used, id])]),
    request: () => 'next',
    replica: replicaOf({ initial: 0n, apply: (last) => [last + step, last + step] }),
  });
const cluster = new Cluster({ ...peer, service: ids(7n) });
cluster.elect(1);
print('values', String(cluster.call(1, 'next')), String(cluster.call(1, 'next')));
const wrong = run({ ...peer, service: ids(0n) }, { seed: 'calm:1', servers: 3 });
print('wrongAnswer', wrong.hash, wrong.violation?.property);

// Only the type of this is tested.
export const hosted: HostOptions = { name: 'mine', entry: 'adapter.ts', learners: false, lateReplies: false };
