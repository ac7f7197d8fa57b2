import { expect, test } from '@jest/globals';
import { drawSeed, hostEdited, runSeeds, STORE_CLASS } from '../../host/class/testing.ts';
import { raft } from '../../raft/index.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { replicaOf } from '../../index.ts';
import { Recording } from '../recording.ts';
import { Cluster } from '../../api/cluster/index.ts';
import { locateConflict } from '../../project/source/locate.ts';
import { violationIn } from '../../test/violation-in.ts';
import { findingLines } from '../counterexample/report.ts';
import { withSources } from './sources.ts';
import { untracedHistory } from '../history/history.ts';

function disagreementOf(faulty) {
  const { peer, schedule } = drawSeed(faulty, runSeeds(faulty, 1, 30).length);
  const recording = new Recording(peer, schedule, { strict: false });
  expect(recording.violation.property).toBe('Replica Agreement');
  return recording;
}

test('replicas that disagree are shown with the field that differs', () => {
  const model = { initial: { count: 0 }, apply: ({ count }) => [{ count: count + 1 }, null] };
  const replica = replicaOf({ ...model, capture: () => ({ count: 0 }) });
  const service = { ...model, name: 'counter', request: () => 1, replica };
  const { suspects } = withSources(disagreementOf({ ...raft, service }), (_, requests) =>
    requests.map(() => ({ file: 'store.ts', line: 1 })),
  );
  expect(suspects[0].text).toMatch(/ in `count`: 0 instead of [1-9]\d*$/);
});

ciTest('the stores of a class are shown with the key that differs', async () => {
  const peer = await hostEdited(temporaryFolder(), STORE_CLASS, [
    ['EVERY = 20', 'EVERY = 3'],
    ['(this.values = new Map(data as [string, string][]))', 'data'],
  ]);
  expect(untracedHistory(disagreementOf(peer)).rows.at(-1).text).toMatch(
    / in `"[xyz]"`: .+ at n\d, and earlier .+ at n\d/,
  );
});

ciTest(
  'a store that is not restored at its start has that start as its suspect, above the history',
  async () => {
    const peer = await hostEdited(temporaryFolder(), STORE_CLASS, [
      ['EVERY = 20', 'EVERY = 3'],
      [
        '!== null) this.restore(snapshot);',
        '!== null) this.commitIndex = (this.snapshot = snapshot).index;',
      ],
    ]);
    const cluster = new Cluster(peer, { servers: 2 });
    const write = (key) => cluster.call(1, { f: 'write', key, value: 'a' });
    const violation = violationIn(() => {
      cluster.elect(1);
      for (const key of 'xy') write(key);
      cluster.heartbeat(1);
      cluster.crash(2);
      cluster.restart(2);
      write('z');
      cluster.heartbeat(1);
    });
    expect(violation.notes).toBeUndefined();
    const conflict = locateConflict(new Recording(peer, cluster.schedule(), { strict: false }));
    expect(findingLines(conflict).join('\n')).toMatch(
      /^ {2}Look at +near raft\.ts:\d+ in start\n {2}Suspect +#\d+: n2 restarted with the snapshot[^#]+raft\.ts:\d+ in start\n[^]+History of entry 4/,
    );
  },
);
