/** Which calls of a state machine a report names. */
import { describe, expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { replicaOf } from '../../index.ts';
import { store } from '../../linearizability/model/register.ts';
import { raft } from '../../raft/index.ts';
import { recordingOfBug } from '../../test/marked-bugs.ts';
import { logOf, Sketch } from '../../test/reports/sketch.ts';
import { Recording } from '../recording.ts';
import { withServiceLines } from './service.ts';

/** The locator finds a line for every call, unless its event is among `unknown`. */
function named(recording, conflict = {}, unknown = []) {
  const locate = (_, requests) =>
    requests.map(({ event, call }) => (unknown.includes(event) ? null : call));
  const found = withServiceLines(recording, { misstep: null, suspects: [], ...conflict }, locate);
  expect(found?.cause).toBe(found?.suspects[0].event);
  return (
    found &&
    found.suspects.map(
      ({ event, kind, text, source }) => `#${event} ${kind}: ${text} ${JSON.stringify(source)}`,
    )
  );
}

describe('a replica', () => {
  const COUNTER = {
    name: 'counter',
    initial: 0,
    request: () => 1,
    apply: (sum, added) => [sum + added, sum + added],
  };

  /** Runs `script` on a correct counter, and repeats its schedule with `replica`. */
  function counting(replica, servers, script) {
    const cluster = new Cluster({ ...raft, service: COUNTER }, { servers });
    cluster.elect(1);
    script(cluster);
    return new Recording(
      { ...raft, service: { ...COUNTER, replica: replicaOf({ ...COUNTER, ...replica }) } },
      cluster.schedule(),
      { strict: false },
    );
  }

  test('is named at the call that computed a wrong answer', () => {
    const recording = counting({ apply: (_, added) => [added, added] }, 1, (cluster) => {
      cluster.call(1, 5);
      cluster.snapshot(1);
      cluster.call(1, 5);
    });
    expect(named(recording)).toEqual([
      '#13 answered-from-wrong-state: n1 computed the answer 5 to c100.2 {"replica":2}',
    ]);
    expect(named(recording, { misstep: {} })).toBeNull();
  });

  test('is named at the snapshot from which a wrong state descends', () => {
    const recording = counting({ capture: (sum) => sum - 1 }, 1, (cluster) => {
      for (const added of [5, 2]) {
        cluster.call(1, added);
        cluster.snapshot(1);
        cluster.settle();
      }
      cluster.crash(1);
      cluster.restart(1);
      cluster.elect(1);
      cluster.call(1, 1);
    });
    expect(named(recording)).toEqual([
      '#25 answered-from-wrong-state: n1 computed the answer 7 to c100.3 {"replica":4}',
      '#14 wrong-snapshot: n1 took a snapshot that differs from its state: 6 instead of 7 {"replica":3}',
    ]);
  });

  test("is not named at another server's snapshot", () => {
    const replica = { capture: () => 99, apply: (_, added) => [added, added] };
    const recording = counting(replica, 2, (cluster) => {
      cluster.call(1, 5);
      cluster.heartbeat(1);
      cluster.snapshot(2);
      cluster.call(1, 2);
    });
    expect(named(recording)).toEqual([
      '#30 answered-from-wrong-state: n1 computed the answer 2 to c100.2 {"replica":3}',
    ]);
  });

  test('that disagrees after a restart is named at its snapshot, and not where it applies', () => {
    const recording = counting({ capture: () => 99 }, 2, (cluster) => {
      cluster.call(1, 5);
      cluster.heartbeat(1);
      cluster.snapshot(2);
      cluster.settle();
      cluster.crash(2);
      cluster.restart(2);
      cluster.call(1, 2);
      cluster.heartbeat(1);
    });
    expect(named(recording)).toEqual([
      '#22 wrong-snapshot: n2 took a snapshot that differs from its state: 99 instead of 5 {"replica":2}',
    ]);
  });

  test('is named where it gets another result from the same state and request', () => {
    let calls = 0;
    const apply = (sum, added) => [sum + added + (added === 2 ? calls++ : 0), sum + added];
    const recording = counting({ apply }, 2, (cluster) => {
      cluster.call(1, 5);
      cluster.call(1, 2);
      cluster.heartbeat(1);
    });
    calls = 0;
    expect(named(recording)).toEqual([
      '#29 applied-differently: n2 applied c100.2 with another result than before: 8 at n2, and earlier 7 at n1 {"replica":3}',
    ]);
  });

  test('is named where it executes a retry, and where it loses its sessions', () => {
    expect(named(recordingOfBug('repeated-request'))).toEqual([
      '#12 answered-from-wrong-state: n1 computed the answer "6.7 6.7 " to c10.6 {"replica":2}',
      '#9 applied-retry: n1 changed its state for a retry of c6.7 {"replica":1}',
    ]);
    expect(named(recordingOfBug('sessions-not-captured'))).toEqual([
      '#39 answered-from-wrong-state: n3 computed the answer "4.2 4.2 " to c1.6 {"replica":3}',
      '#15 wrong-snapshot: n1 took a snapshot that differs from its state {"replica":1}',
      '#39 applied-retry: n3 changed its state for a retry of c4.2 {"replica":2}',
    ]);
    expect(named(recordingOfBug('answer-not-kept'))).toEqual([
      '#12 answered-from-wrong-state: n1 computed the answer null to c3.13 {"replica":2}',
    ]);
  });

  test.each(['read-before-apply', 'double-vote'])(
    'is not named for the mistake %s of its Raft',
    (bug) => {
      expect(named(recordingOfBug(bug))).toBeNull();
    },
  );
});

describe('the store of a class', () => {
  const DISAGREES = { property: 'Replica Agreement', code: 'other-state', facts: { index: 3 } };
  const WRONG = {
    property: 'Linearizability',
    code: 'no-order',
    wrongAnswer: { request: 'r', output: 'x' },
  };
  const saves = (index) => ({
    does: [{ type: 'log' }, { type: 'saveSnapshot', snapshot: { index } }],
  });
  const restoring = (index = 2, service?) =>
    new Sketch([], { service, adapterTraits: { ownStore: {} } })
      .fire(2, saves(1))
      .fire(2, saves(2))
      .fire(1, { log: logOf([], index) })
      .fire(1);
  const side = (event, kind) => ({ event, node: 1, kind, text: 'n1 did so' });

  test('is named where it answers, and where its snapshot was taken and restored', () => {
    const suspects = [
      side(0, 'noticed'),
      side(3, 'answered-from-wrong-state'),
      side(2, 'restored-from-snapshot'),
    ];
    expect(named(restoring().fail(WRONG).recording, { suspects })).toEqual([
      '#3 answered-from-wrong-state: n1 computed the answer "x" to r {"output":"x","request":"r"}',
      '#1 took-snapshot: n2 took the snapshot up to 2, on which the state of n1 rests {"at":-1}',
      '#2 restored-from-snapshot: n1 did so {"at":0}',
    ]);
    expect(named(restoring().fail(WRONG).recording)).toBeNull();
  });

  test('is named where it applies the entry, even if nobody is seen to take its snapshot', () => {
    expect(
      named(restoring(9).fail(DISAGREES).recording, { suspects: [side(2, 'restored-at-restart')] }),
    ).toEqual([
      '#2 restored-at-restart: n1 did so {"at":0}',
      '#3 applied-differently: n1 applied entry 3 and reached another state {"index":3}',
    ]);
  });

  test('is named where each of two replicas that disagree was restored', () => {
    const suspects = [
      side(2, 'restored-at-restart'),
      { ...side(1, 'restored-at-restart'), node: 2 },
    ];
    expect(
      named(restoring(9).fail(DISAGREES).recording, { suspects }).map((each) => each.slice(0, 11)),
    ).toEqual(['#2 restored', '#1 restored', '#3 applied-']);
  });

  test('is looked for in the step before, only if a write has blocked the server', () => {
    const { recording } = restoring().persist(1, 1).fail(DISAGREES);
    expect(named(recording)).toEqual([expect.stringMatching(/^#4 /)]);
    expect(named(recording, {}, [4])).toEqual([expect.stringMatching(/^#3 /)]);
    expect(named(recording, {}, [3, 4])).toBeNull();
    expect(named(restoring().fail(DISAGREES).recording, {}, [3])).toBeNull();
  });

  test('is not named for other checks, or if the built-in store holds the state', () => {
    expect(
      named(restoring().fail({ ...DISAGREES, property: 'Log Matching' }).recording),
    ).toBeNull();
    expect(
      named(
        restoring().fail({ property: 'Linearizability', code: 'refused-took-effect' }).recording,
      ),
    ).toBeNull();
    expect(named(restoring(2, store).fail(DISAGREES).recording)).toBeNull();
  });
});
