import fc from 'fast-check';
import { nondeterministic, replicaOf, run, withInvariant } from 'raft-sim';
import { Cluster } from 'raft-sim/testing';
import type { HostOptions } from 'raft-sim/host';
import { expectSafe, runs, SafetyViolation, type RunsOptions } from 'raft-sim/property';
import buggy from './buggy.ts';
import peer from './peer.ts';

const print = (label: string, ...values: unknown[]) => console.log(label, JSON.stringify(values));

const options: RunsOptions = { servers: 3, failures: null };
const sample = fc.sample(runs(peer, options), { seed: 1, numRuns: 2 });
print('runs', ...sample.map(({ verdict, hash, views, history }) => [verdict, hash, views.length, history.length]));

const { errorInstance: error, numRuns } = fc.check(fc.property(runs(buggy, options), expectSafe), { seed: 1 });
if (!(error instanceof SafetyViolation)) throw error;
print('expectSafe', numRuns, error.property, error.violation.code);

const checked = withInvariant(peer, {
  name: 'Few Steps As Leader',
  memory: 0,
  holds: (_state, { memory }) => memory < 3,
  remember: ({ role }, { memory }) => memory + (role === 'leader' ? 1 : 0),
});
const { violation, events } = run(checked, { seed: 'adaptive-3:1', servers: 3 });
print('withInvariant', violation?.property, events);

const ids = (step: number) =>
  nondeterministic<number, 'next', number>({
    name: 'rising ids',
    initial: 0,
    nextStates: (last, _input, id = last + 1) => (id > last ? [id] : []),
    request: () => 'next',
    replica: replicaOf({ initial: 0, apply: (last) => [last + step, last + step] }),
  });
const cluster = new Cluster({ ...peer, service: ids(7) });
cluster.elect(1);
const answers: (number | undefined)[] = [cluster.call(1, 'next'), cluster.call(1, 'next')];
print('call', answers, cluster.serviceState(1), cluster.operations().length);
const wrong = run({ ...peer, service: ids(0) }, { seed: 'calm:1', servers: 3 });
print('wrongAnswer', wrong.hash, wrong.violation?.wrongAnswer);

// Only the type of this is tested.
export const hosted: HostOptions = {
  name: 'mine',
  entry: 'adapter.ts',
  files: 'auto',
  diskErrors: true,
  diskDamage: true,
  followerReads: true,
};
