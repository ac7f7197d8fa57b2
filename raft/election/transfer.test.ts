import { describe, expect, test } from '@jest/globals';
import { votersOnly } from '../../contract/index.ts';
import { appendAccepted, timeoutNow } from '../messages/messages.ts';
import { diskWith, Driven, elected, modernConfig, sent } from '../testing/driven.ts';

const config = modernConfig(3, { preVote: true, checkQuorum: true });

describe('a leader that transfers leadership', () => {
  test('brings its successor up to date before asking it to campaign', () => {
    const leader = elected(modernConfig(3, {}), diskWith([1, 1]));
    expect(sent(leader.step({ type: 'transfer', to: 2 }))).toEqual([]);
    expect(sent(leader.receive(2, appendAccepted(2, 1)))).toEqual([
      '2 AppendEntries t2 prev 1/1 [2/1] c0',
    ]);
    expect(sent(leader.receive(2, appendAccepted(2, 2)))).toEqual(['2 TimeoutNow t2']);
  });

  test('rejects commands during the transfer and names its successor', () => {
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

  test('transfers only to a voter', () => {
    const bootstrap = { ...votersOnly([1, 2]), learners: [3] };
    const leader = elected(modernConfig(3, {}, { bootstrap }));
    for (const to of [1, 3]) expect(leader.step({ type: 'transfer', to })).toEqual([]);
    expect(leader.state.successor).toBe(0);
  });
});

test('the successor campaigns at once, without a pre-vote', () => {
  const peer = new Driven(config, diskWith([3]));
  expect(sent(peer.receive(2, timeoutNow(3)))).toEqual([
    '2 RequestVote t4 last 1/3 for a transfer',
    '3 RequestVote t4 last 1/3 for a transfer',
  ]);
});

test('the successor does not campaign if the leadership has ended or it has no leader', () => {
  const peer = new Driven(config, diskWith([3]));
  expect(peer.receive(2, timeoutNow(2))).toEqual([]);
  const follower = new Driven(config);
  expect(follower.step({ type: 'transfer', to: 2 })).toEqual([]);
});
