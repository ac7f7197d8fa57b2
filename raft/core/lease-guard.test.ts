import { expect, test } from '@jest/globals';
import { configOf, diskWith, elected } from '../testing/driven.ts';
import { FIGURE_2 } from './extensions.ts';

test('a leader without followers commits although its clock went back after the guard timer', () => {
  const clock = { earliestUs: 0, latestUs: 0 };
  const setClock = (us) => Object.assign(clock, { earliestUs: us, latestUs: us });
  const written = { ...clock, leaseUs: 100 };
  const leader = elected(configOf(1, { clock, options: { ...FIGURE_2, leaseUs: 100 } }), {
    ...diskWith([1]),
    entries: [{ term: 1, command: 'c1', written }],
  });
  setClock(101);
  leader.fire('guard');
  leader.propose('c2');
  setClock(99);
  leader.persist();
  expect(leader.state.commitIndex).toBe(0);

  setClock(102);
  leader.fire('heartbeat');
  expect(leader.state.commitIndex).toBe(2);
});
