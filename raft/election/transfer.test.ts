import { describe, expect, test } from '@jest/globals';
import { votersOnly } from '../../contract/index.ts';
import { appendAccepted, timeoutNow } from '../messages/messages.ts';
import { diskWith, Driven, elected, modernConfig, sent } from '../testing/driven.ts';

const config = modernConfig(3, { preVote: true, checkQuorum: true });

describe('a leader that is to hand over', () => {
  test('brings its successor up to date before it tells it to stand', () => {
    const leader = elected(modernConfig(3, {}), diskWith([1, 1]));
    expect(sent(leader.step({ type: 'transfer', to: 2 }))).toEqual([]);
    expect(sent(leader.receive(2, appendAccepted(2, 1)))).toEqual([
      '2 AppendEntries t2 prev 1/1 [2/1] c0',
    ]);
    expect(sent(leader.receive(2, appendAccepted(2, 2)))).toEqual(['2 TimeoutNow t2']);
  });

  test('takes no commands meanwhile, and says who will', () => {
    const leader = elected(modernConfig(3, {}));
    leader.step({ type: 'transfer', to: 3 });
    expect(leader.propose('x')).toEqual([{ type: 'requestDropped', id: 'x', leader: 3 }]);
    leader.fire('transfer');
    expect(leader.propose('x')).toContainEqual({
      type: 'proposalAccepted',
      id: 'x',
      index: 1,
      term: 1,
    });
  });

  test('hands over to a voter only', () => {
    const bootstrap = { ...votersOnly([1, 2]), learners: [3] };
    const leader = elected(modernConfig(3, {}, { bootstrap }));
    for (const to of [1, 3]) expect(leader.step({ type: 'transfer', to })).toEqual([]);
    expect(leader.state.successor).toBe(0);
  });
});

test('the successor stands for election at once, without asking first', () => {
  const peer = new Driven(config, diskWith([3]));
  expect(sent(peer.receive(2, timeoutNow(3)))).toEqual([
    '2 RequestVote t4 last 1/3 for a transfer',
    '3 RequestVote t4 last 1/3 for a transfer',
  ]);
});

test('it does not if the leadership is over, or if it has no leader', () => {
  const peer = new Driven(config, diskWith([3]));
  expect(peer.receive(2, timeoutNow(2))).toEqual([]);
  const follower = new Driven(config);
  expect(follower.step({ type: 'transfer', to: 2 })).toEqual([]);
});
