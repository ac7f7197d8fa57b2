/** What a pure peer tells its callers is compared with its log, if it declares `acknowledges`. */
import { describe, expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import type { SafetyViolation } from '../../api/property/failure.ts';
import type { Peer } from '../../contract/index.ts';
import { runSchedule } from '../run.ts';
import { raft } from '../../raft/index.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { commandOf, requestOf } from '../node/clients.ts';
import { simulate } from '../simulate.ts';
import { CALM_CONFIG } from '../schedule/config.ts';
import { store } from '../../linearizability/model/register.ts';
import { inPlace } from '../../test/peers/in-place.ts';
import { replicaAgreement } from '../check/invariants/state-machine.ts';
import { violationIn } from '../../test/violation-in.ts';

const ACKNOWLEDGED = 'Acknowledged Means Committed';
const [FIRST, SECOND] = [commandOf(1, 1), commandOf(1, 2)];

/** A cluster of the built-in Raft. `tell` makes a server acknowledge a command. */
function scripted({ acknowledges }: Partial<Peer> = { acknowledges: 'committed' }) {
  const peer: typeof raft = {
    ...raft,
    acknowledges,
    step(config, state, input) {
      const id = input.type === 'propose' && (input.command as { tell?: string }).tell;
      if (!id) return raft.step(config, state, input);
      const effects = [
        { type: 'requestDropped', id: input.id, leader: 0 },
        { type: 'callReturned', id, outcome: 'acknowledged' },
      ] as const;
      return { state, effects };
    },
  };
  const cluster = new Cluster(peer, { servers: 3, raft: { noopOnElection: false } });
  const tell = (server: number, command: number): unknown =>
    cluster.propose(server, { tell: requestOf(command) });
  cluster.elect(1);
  const check = () =>
    runSchedule(peer, cluster.schedule()).checks!.find(({ name }) => name === ACKNOWLEDGED);
  return { cluster, tell, check };
}

function codeOf(action: () => unknown): string | undefined {
  try {
    action();
  } catch (error) {
    return (error as SafetyViolation).violation.code;
  }
  return undefined;
}

describe('Acknowledged Means Committed', () => {
  test('accepts a committed write', () => {
    const { cluster, tell, check } = scripted();
    cluster.propose(1, FIRST);
    cluster.settle();
    tell(1, FIRST);
    expect(check()).toMatchObject({ status: 'evaluated', times: 1 });
  });

  test('rejects a write that only the leader has', () => {
    const { cluster, tell } = scripted();
    cluster.isolate(1);
    cluster.propose(1, FIRST);
    cluster.settle();
    expect(codeOf(() => tell(1, FIRST))).toBe('early');
  });

  test('rejects a write that a follower has turned down', () => {
    const { cluster, tell } = scripted();
    cluster.propose(2, FIRST);
    expect(codeOf(() => tell(2, FIRST))).toBe('not-logged');
  });

  ciTest('rejects a write whose place another leader has taken', () => {
    const { cluster, tell } = scripted();
    cluster.isolate(1);
    cluster.propose(1, FIRST);
    cluster.elect(2);
    cluster.propose(2, 'rival');
    cluster.settle();
    expect(codeOf(() => tell(1, FIRST))).toBe('replaced');
  });

  ciTest(
    'accepts a write that a quorum has stored, until a later one is committed without it',
    () => {
      // This is figure 8 of the paper.
      const { cluster, tell } = scripted();
      cluster.isolate(1);
      cluster.propose(1, FIRST);
      cluster.elect(2);
      cluster.partition([2], [1, 3]);
      cluster.propose(2, 'rival');
      cluster.elect(1);
      cluster.heartbeat(1, 2);
      tell(1, FIRST);
      expect([cluster.view(3).log.entryAt(1)?.command, cluster.view(1).commitIndex]).toEqual([
        FIRST,
        0,
      ]);
      cluster.partition([1], [2, 3]);
      cluster.heartbeat(2);
      cluster.elect(2);
      cluster.propose(2, SECOND);
      cluster.settle();
      expect(codeOf(() => tell(2, SECOND))).toBe('lost');
    },
  );

  test('does not apply without the declaration', () => {
    const { cluster, tell, check } = scripted({});
    cluster.propose(2, FIRST);
    tell(2, FIRST);
    expect(check()).toMatchObject({ status: 'not applicable' });
  });
});

describe('a peer with its own store', () => {
  /** Starts three servers, whose steps do nothing but return the given effects. */
  function startStore(effectsOf) {
    const reporting = {
      ...raft,
      step: (config, state, input) => ({ state, effects: effectsOf(config, input) }),
    };
    const peer = {
      ...inPlace(reporting, { saves: false }),
      service: { ...store, request: () => ({ f: 'write', key: 'x', value: 1 }) },
      adapterTraits: { ownStore: { isLoggedAs: () => true } },
    };
    const config = { ...CALM_CONFIG, peers: 3 };
    return simulate({ peer, seed: 1, config, faults: [], invariants: [replicaAgreement] });
  }

  test('answers the probe of a recovery only by acknowledging that write', () => {
    const simulation = startStore((_config, { id, call }) =>
      call
        ? [{ type: 'callReturned', id, call: call.number, outcome: 'acknowledged', output: null }]
        : [],
    );
    const { services } = simulation.host;
    services.probeCommand = SECOND;
    const indices = [FIRST, SECOND].map((command) => {
      simulation.intervene({ kind: 'propose', node: 1, command });
      return services.probeIndex;
    });
    expect([simulation.violation, indices]).toEqual([null, [0, 1]]);
  });

  test.each([
    ['agree', () => 7, null],
    ['differ', (id) => id, { index: 5, state: 2, agreed: 1, isSampled: true }],
  ])('has its skipped last states compared when the run ends: they %s', (_, stateAt, facts) => {
    const simulation = startStore(({ id, comparedIndices = [] }) =>
      [4, 5].map((index) => {
        const isSkipped = !comparedIndices.includes(index);
        const state = isSkipped ? undefined : stateAt(id);
        return { type: 'storeApplied', index, previous: index - 1, state, isSkipped };
      }),
    );
    for (const node of [1, 2]) simulation.intervene({ kind: 'propose', node, command: FIRST });
    // Another replica has reported the state that these two always skip.
    simulation.ledger.recordApply(4, 9);
    expect(simulation.violation).toBeNull();
    simulation.host.replies.finish();
    expect(simulation.violation?.facts ?? null).toEqual(facts && { server: 2, ...facts });
  });
});

test.each([
  [{}, 'not-logged'],
  [{ isWrite: false }, undefined],
  [{ id: 'never asked' }, undefined],
])('a return vouches for an entry only if it answers a write: %j gives %s', (members, code) => {
  const step = (_config, state, { id }) => ({
    state,
    effects: [{ type: 'callReturned', id, outcome: 'acknowledged', ...members }],
  });
  const cluster = new Cluster({ ...raft, acknowledges: 'committed', step });
  expect(violationIn(() => cluster.propose(1, FIRST))?.code).toBe(code);
});
