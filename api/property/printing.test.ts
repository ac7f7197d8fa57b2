import { afterEach, expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { createRaftPeer, raft } from '../../raft/index.ts';
import { checkProperty } from '../../test/check-property.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { expectSafe, runs, schedules, simulate } from './index.ts';

const votesTwice = createRaftPeer({ mayVoteFor: () => true });
const untested = ['reads', 'membership changes'];

function printing(peer, textOf) {
  return {
    ...peer,
    step(config, state, input) {
      console.log(textOf(input));
      return peer.step(config, state, input);
    },
  };
}

/** Returns what a failing property reports, and expects that it has printed nothing. */
async function reportOf(arbitrary, predicate = expectSafe) {
  const log = jest.spyOn(console, 'log').mockReturnValue();
  const { errorInstance, counterexample } = await checkProperty(fc.property(arbitrary, predicate), {
    seed: 1,
  });
  const report = `${errorInstance?.message}\n${fc.stringify(counterexample)}`;
  expect(log.mock.calls.length).toBe(0);
  return report;
}

afterEach(() => void jest.restoreAllMocks());

test('only the counterexample prints, and the first command opens it', async () => {
  const peer = printing(votesTwice, ({ type }) => `\u001b${type}`);
  const options = { failures: temporaryFolder(), untested };
  const found = await reportOf(runs(peer, options));
  const stored = await reportOf(runs(peer, options));
  for (const report of [found, stored]) {
    expect(/servers:\n([^]*?)\n\n/.exec(report)[1].split('\n')).toEqual([
      '  #0  n1 election timer fires: becomes candidate in term 1',
      '      > n1 logs: \\u{1b}timer',
      '  #1  n1 write w1 is durable',
      '      > n1 logs: \\u{1b}persisted',
      '  #2  n2 election timer fires: becomes candidate in term 1',
      '      > n2 logs: \\u{1b}timer',
      '  #3  n2 write w1 is durable',
      '      > n2 logs: \\u{1b}persisted',
      '  #4  n1 receives RequestVote t1 last 0/0 from n2: votes for n2',
      '      > n1 logs: \\u{1b}message',
      '  #5  n1 write w2 is durable',
      '      > n1 logs: \\u{1b}persisted',
    ]);
  }
  expect(found).toMatch(
    /File +(\S+)\n +Replay .* replay \1 --peer .*\n +Original .* replay adaptive-5:/,
  );
});

ciTest('a report shows a bounded part of what was printed, and counts the rest', async () => {
  const peer = printing(votesTwice, () => `${'line\n'.repeat(99)}${'x'.repeat(5000)}`);
  const report = await reportOf(runs(peer, { failures: null, untested }));
  expect(report.match(/logs:/g)).toHaveLength(30);
  expect(report).toContain('The peer printed 570 more lines');
  expect(report.length).toBeLessThan(4000);
});

ciTest('the runs that fast-check shrinks are silent too', async () => {
  const [correct, faulty] = [raft, votesTwice].map((peer) => printing(peer, () => 'hello'));
  const isEarly = ({ views }) => views.every(({ term }) => term < 2);
  expect(await reportOf(runs(correct, { failures: null, untested }), isEarly)).toContain(
    'logs: hello',
  );
  const isSafe = (schedule) => expectSafe(simulate(faulty, schedule, { failures: null }));
  expect(await reportOf(schedules(), isSafe)).toContain('logs: hello');
});
