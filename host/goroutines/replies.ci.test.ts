import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { fuzz } from '../../api/fuzz.ts';
import { run } from '../../api/run.ts';
import type { Peer } from '../../contract/index.ts';
import { describeWithGo } from '../../lab/go/testing/go.ts';
import { locateConflict } from '../../project/source/locate.ts';
import { conflictOf } from '../../record/cause/conflict.ts';
import { Recording } from '../../record/recording.ts';
import { runSchedule } from '../../sim/run.ts';
import { goroutinePeer, type GoroutineOptions } from './goroutine-peer.ts';

/** The first build compiles Go's library. */
const LIBRARY = resolve('host/goroutines/testing/library');

const OPTIONS: GoroutineOptions = {
  name: 'primary',
  adapter: 'host/goroutines/testing/adapter',
  library: 'example.com/primary',
  directory: LIBRARY,
  kinds: { Append: 'append', AppendReply: 'append reply' },
  options: { bug: { default: '' } },
  inputs: ['writeFailed'],
};

/** The leader keeps its term through a crash, and reuses the index of an entry that it never sent. */
const without = ['Log Matching'];
const RUNS = { scenario: 'chaos', servers: 3, runs: 10, shrink: false, without } as const;

/** The number of the library's line that ends with this comment. */
function lineOf(comment: string): number {
  const lines = readFileSync(join(LIBRARY, 'primary.go'), 'utf8').split('\n');
  return 1 + lines.findIndex((line) => line.endsWith(`// ${comment}`));
}

function withBug(peer: Peer, bug: string): Peer {
  return { ...peer, options: { ...peer.options, bug: { default: bug } } };
}

test('another promise is rejected', () => {
  const options = { ...OPTIONS, acknowledges: 'stored' } as unknown as GoroutineOptions;
  expect(() => goroutinePeer(options)).toThrow(/acknowledges.*'committed'/);
});

describeWithGo('the replies of a library that is built on goroutines', () => {
  let silent: Peer;
  let peer: Peer;

  beforeAll(() => {
    silent = goroutinePeer(OPTIONS);
    peer = goroutinePeer({ ...OPTIONS, acknowledges: 'committed' });
  });

  function failureOf(bug: string): Recording {
    const faulty = withBug(peer, bug);
    return new Recording(faulty, fuzz(faulty, RUNS).failures[0]!.schedule);
  }

  test('correct replies pass through crashes and failed writes', () => {
    // Nobody takes over if the leader fails permanently.
    const checks = { without: [...without, 'Liveness After Heal'] };
    for (const options of [RUNS, { ...RUNS, runs: 12, scenario: 'adaptive-5' }]) {
      const { failures } = fuzz(peer, { ...options, ...checks });
      expect(failures.map(({ violation }) => violation.message)).toEqual([]);
    }
  });

  test('a write that is acknowledged and thrown away fails', () => {
    expect(failureOf('lost').violation).toMatchObject({
      property: 'Acknowledged Means Committed',
      code: 'not-logged',
    });
  });

  test('an early acknowledgement fails, and the report names the line that sent it', () => {
    const recording = failureOf('early');
    expect(recording.violation).toMatchObject({
      property: 'Acknowledged Means Committed',
      code: 'early',
    });
    const lines = locateConflict(recording)!.suspects.map(({ source }) => source?.line);
    expect(lines).toContain(lineOf('early'));
  });

  test('a call that never returns fails, and the report says where it waits', () => {
    const recording = failureOf('forgotten');
    expect(recording.violation).toMatchObject({ property: 'Calls Return', facts: { server: 1 } });
    const { suspects, waits } = conflictOf(recording)!;
    expect(suspects[0]!.text).toMatch(/^n1 received .* as leader, and its call never returned/);
    expect(waits).toContainEqual(expect.stringContaining(`primary.go:${lineOf('wait')}`));
  });

  test('a candidate outside the cluster must return from a transfer', () => {
    const faulty = { ...withBug(peer, 'transfer'), inputs: ['transfer'] } as Peer;
    const { schedule } = run(faulty, { seed: 1, servers: 2, scenario: 'chaos', without });
    // Calls are awaited only after a heal phase of at least 20 election timeouts.
    const times = { healAtUs: 1_000_000, durationUs: 20_000_000 };
    const config = { ...schedule.config, ...times, bootstrap: { voters: [1], learners: [] } };
    expect(runSchedule(faulty, { ...schedule, config, faults: [] }).violation).toMatchObject({
      property: 'Calls Return',
      facts: { server: 2, request: 'transfer to n1' },
    });
  });

  test.each(['lost', 'early', 'forgotten'])('without the declaration, %s passes', (bug) => {
    const { schedule } = failureOf(bug);
    expect(runSchedule(withBug(silent, bug), schedule).violation).toBeNull();
  });

  test("an error is reported with the library's message", () => {
    const operated = { ...peer, inputs: ['read', 'transfer'] } as Peer;
    const cluster = new Cluster(operated);
    cluster.settle();
    cluster.ask(2, { type: 'read', id: 'r' });
    cluster.ask(1, { type: 'transfer', to: 2 });
    const { events } = new Recording(operated, cluster.schedule());
    const returns = events.flatMap(({ effects }) =>
      effects.filter((e) => e.type === 'callReturned'),
    );
    expect(returns).toMatchObject([
      { id: 'r', outcome: 'unknown', reason: 'not the leader' },
      { id: 'transfer to n2', outcome: 'unknown', reason: 'server 1 always leads' },
    ]);
  });
});
