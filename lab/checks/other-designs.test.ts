/** Correct lab-style servers that differ from the paper's figures. */
import { expect, test } from '@jest/globals';
import { labTestNamed, type MakeRaft, runLabClass } from '../index.ts';

function stub(methods): MakeRaft {
  return (peers, me, _persister, _applyCh, env) => ({
    getState: () => ({ term: 1, isLeader: me === 0 }),
    start: () => ({ index: 1, term: 1, isLeader: me === 0 }),
    snapshot() {},
    condInstallSnapshot: () => true,
    kill() {},
    ...methods(peers, me, env),
  });
}

const run = (make: MakeRaft, without: string[] = []) =>
  runLabClass(labTestNamed('TestBasicAgree2B')!, { make, seed: 1, without });

test('a handler may use call and env after it has made a call', async () => {
  let pings = 0;
  const make = stub((peers, me, env) => ({
    start() {
      if (me === 0) void peers[1].call('relay', {});
      return { index: 1, term: 1, isLeader: me === 0 };
    },
    relay() {
      for (const i of [0, 2]) void peers[i].call('ping', {});
      void env.sleep(1);
      return {};
    },
    ping: () => ({ pings: ++pings }),
  }));
  expect([(await run(make)).violation, pings]).toEqual([null, 2]);
});

/** Every server asks the others for a vote in `term`, and all grant it. */
function polling(term: number, method: string) {
  return stub((peers, me, env) => {
    env.go(async () => {
      await env.sleep(1);
      await peers[(me + 1) % 3].call(method, { term, candidateId: me });
    });
    return { [method]: () => ({ voteGranted: true }) };
  });
}

test.each([
  [1, 'requestVote', 'Vote Once'],
  [2, 'poll', undefined],
  [1, 'requestPreVote', undefined],
])(
  'in term 1, granting every request for term %d by %s breaks %s',
  async (term, method, broken) => {
    expect((await run(polling(term, method))).violation?.property).toBe(broken);
  },
);

test('a check of the lab can be disabled', async () => {
  const { violation, unwatched } = await run(polling(1, 'requestVote'), ['Vote Once']);
  expect(violation).toBeNull();
  expect(unwatched).toContainEqual({ name: 'Vote Once', why: 'left-out' });
});
