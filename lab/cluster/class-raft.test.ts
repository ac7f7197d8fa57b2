import { describe, expect, test } from '@jest/globals';
import { parseSeed } from '../../sim/random/choose.ts';
import type { ApplyCh, ApplyMsg, LabEnv, LabRaft, MakeRaft } from '../api/api.ts';
import { ClassCluster } from './class-cluster.ts';
import { makeFigure2Raft, type Figure2Raft } from '../examples/figure-2-raft.ts';
import type { LabTest } from '../suite/lab-test.ts';
import { runLabClass, type LabRun } from '../run.ts';
import { LAB_TESTS, labTestNamed } from '../suite/index.ts';
import { leading, sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';

const MANY = sized(6);
const SEEDS = leading(['1', '2', '3'], 1, 1);

function run(labTest: LabTest, seed: string, make: MakeRaft = makeFigure2Raft): Promise<LabRun> {
  return runLabClass(labTest, { make, seed: parseSeed(seed)! });
}

const election = labTestNamed('TestInitialElection2A')!;
const agreement = labTestNamed('TestBasicAgree2B')!;

describe('a lab-style peer', () => {
  const elections = LAB_TESTS.filter(({ part }) => part === '2A' || part === '2B');

  test.each(
    leading(
      elections.map((each) => [each.name, each] as const),
      4,
    ),
  )('passes %s', async (_name, each) => {
    for (const seed of SEEDS) {
      const { report, violation } = await run(each, seed);
      expect(report.failure).toBeNull();
      expect(violation).toBeNull();
    }
  });

  ciTest('takes the same steps for the same seed, and different ones for another', async () => {
    const unreliable = labTestNamed('TestUnreliableAgree2C')!;
    for (const each of leading([unreliable, agreement, ...elections], 2, 2)) {
      const first = await run(each, '7');
      const again = await run(each, '7');
      const other = await run(each, '8');
      expect(again).toEqual(first);
      expect(other.hash).not.toBe(first.hash);
    }
  });

  test('is unaffected by a concurrent run', async () => {
    const alone = await run(agreement, '7');
    const [one, two] = await Promise.all([run(agreement, '7'), run(agreement, '8')]);
    expect(one).toEqual(alone);
    expect(two.hash).not.toBe(alone.hash);
  });
});

/** A peer with one method replaced. */
function broken(change: (raft: Figure2Raft) => void): MakeRaft {
  return (...args): LabRaft => {
    const raft = makeFigure2Raft(...args) as Figure2Raft;
    change(raft);
    return raft;
  };
}

describe('the environment of a lab-style peer', () => {
  /** Runs `task` on the only server of a cluster. */
  async function within(
    task: (env: LabEnv, applyCh: ApplyCh) => Promise<void>,
  ): Promise<ApplyMsg[]> {
    const applied: ApplyMsg[] = [];
    const make: MakeRaft = (peers, me, persister, applyCh, env) => {
      env.go(() => task(env, applyCh));
      return makeFigure2Raft(peers, me, persister, applyCh, env);
    };
    const cluster = new ClassCluster({ make, servers: 1, seed: parseSeed('1')! });
    cluster.onApply = (_i, message) => void applied.push(message);
    await cluster.drive(async () => {
      cluster.boot(0);
      await cluster.sleep(1);
    });
    expect(cluster.simulation.violation).toBeNull();
    return applied;
  }

  test('a negative sleep takes no time', async () => {
    let before = -1;
    let after = -1;
    await within(async (env) => {
      before = env.nowMs();
      await env.sleep(-5);
      after = env.nowMs();
    });
    expect([before, after]).toEqual([0, 0]);
  });

  test('a channel keeps the order of what is sent, awaited or not', async () => {
    const messages = Array.from({ length: 20 }, (_, i) => ({
      commandValid: true,
      command: i,
      commandIndex: i + 1,
      snapshotValid: false,
    }));
    const applied = await within(async (_env, applyCh) => {
      await Promise.all(messages.map((message) => applyCh.send(message)));
    });
    expect(applied).toEqual(messages);
  });

  ciTest('a log of thousands can be applied in one instant', async () => {
    const applied = await within(async (_env, applyCh) => {
      for (let commandIndex = 1; commandIndex <= 20_000; commandIndex++) {
        await applyCh.send({ commandValid: true, command: 0, commandIndex, snapshotValid: false });
      }
    });
    expect(applied).toHaveLength(20_000);
  });
});

describe('a bug in a lab-style peer is a violation, never an error of the simulator', () => {
  ciTest.each([
    ['a second vote', true, 'Vote Once'],
    // The vote check does not recognise this reply, so only its consequence is detected.
    ['two leaders of one term', 1, 'Election Safety'],
  ])('%s', async (_name, yes, property) => {
    const credulous = broken((raft) => {
      const { requestVote } = raft;
      Object.assign(raft, {
        requestVote: (args: Parameters<typeof requestVote>[0]) => {
          const { term } = requestVote.call(raft, args);
          return { term, voteGranted: term === args.term ? yes : false };
        },
      });
    });
    const runs = await Promise.all(
      Array.from({ length: MANY }, (_, i) =>
        run(labTestNamed('TestManyElections2A')!, String(i + 1), credulous),
      ),
    );
    const found = runs.map(({ violation }) => violation?.property).filter((each) => each);
    expect(new Set(found)).toEqual(new Set([property]));
  });

  test('votes that were not stored', async () => {
    const { violation } = await run(labTestNamed('TestPersist12C')!, '1');
    expect(violation?.property).toBe('Vote Once');
  });

  test('an error in a handler', async () => {
    const thrower = broken((raft) => {
      raft.requestVote = () => {
        throw new RangeError('no votes today');
      };
    });
    const { report, violation } = await run(election, '1', thrower);
    expect(violation?.kind).toBe('contract');
    expect(report.failure).toMatch(/^Peer Contract: n\d threw RangeError: no votes today/);
  });

  test('an error in a handler that awaits', async () => {
    const thrower = broken((raft) => {
      Object.assign(raft, {
        requestVote: async () => {
          await Promise.resolve();
          throw new RangeError('no votes tomorrow');
        },
      });
    });
    const { report } = await run(election, '1', thrower);
    expect(report.failure).toMatch(/threw RangeError: no votes tomorrow/);
  });

  test('a missing method', async () => {
    const lacking = broken((raft) => Object.assign(raft, { requestVote: undefined }));
    const { report } = await run(election, '1', lacking);
    expect(report.failure).toMatch(/n\d has no method 'requestVote', which n\d called/);
  });

  test('an error in a method that the harness calls', async () => {
    const thrower = broken((raft) => {
      raft.start = () => {
        throw new Error('start failed');
      };
    });
    const { report } = await run(agreement, '1', thrower);
    expect(report.failure).toMatch(/threw Error: start failed/);
  });

  test('an error in make itself', async () => {
    const { report } = await run(election, '1', () => {
      throw new Error('cannot be made');
    });
    expect(report.failure).toMatch(/n1 threw Error: cannot be made/);
  });

  test('an error in kill', async () => {
    const thrower = broken((raft) => {
      raft.kill = () => {
        throw new Error('will not die');
      };
    });
    const { report } = await run(labTestNamed('TestPersist12C')!, '1', thrower);
    expect(report.failure).toMatch(/threw Error: will not die/);
  });

  test.each([
    ['getState', /getState returned a promise, not \{ term, isLeader \}/],
    ['start', /start returned a promise, not \{ index, term, isLeader \}/],
  ])('an asynchronous %s', async (method, failure) => {
    const confused = broken((raft) => {
      Object.assign(raft, { [method]: async () => Promise.resolve({ term: 1, isLeader: true }) });
    });
    const { report } = await run(agreement, '1', confused);
    expect(report.failure).toMatch(failure);
  });

  test('a sleep with an invalid duration', async () => {
    const restless: MakeRaft = (peers, me, persister, applyCh, env) => {
      env.go(() => env.sleep(Number.NaN));
      return makeFigure2Raft(peers, me, persister, applyCh, env);
    };
    const { report } = await run(election, '1', restless);
    expect(report.failure).toMatch(/threw TypeError: sleep was called with NaN/);
    expect(report.failure).toMatch(/, at .*class-raft\.test\.ts:\d+:\d+$/);
  });

  test('reading the host clock', async () => {
    const impatient = broken((raft) => {
      const { requestVote } = raft;
      raft.requestVote = (args) => {
        Date.now();
        return requestVote.call(raft, args);
      };
    });
    const { report } = await run(election, '1', impatient);
    expect(report.failure).toMatch(/called Date\.now; use env\.nowMs instead/);
  });

  ciTest('virtual time that never advances', async () => {
    const restless: MakeRaft = (peers, me, persister, applyCh, env) => {
      env.go(async () => {
        for (;;) await env.sleep(0);
      });
      return makeFigure2Raft(peers, me, persister, applyCh, env);
    };
    const { report, limit } = await run(election, '1', restless);
    expect(limit?.code).toBe('zeno');
    expect(report.passed).toBe(false);
  });
});
