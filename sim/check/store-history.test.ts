import { expect, test } from '@jest/globals';
import { store } from '../../linearizability/model/register.ts';
import { commandOf, requestOf } from '../node/clients.ts';
import { StoreHistory } from './store-history.ts';

const [FIRST, SECOND] = [commandOf(1, 1), commandOf(1, 2)];

test('a read and a write with one id have different names and sessions', () => {
  const history = new StoreHistory(store, () => ({ f: 'read', key: 'x' }));
  const [write, read] = [history.invoke(FIRST, 1), history.invoke(requestOf(FIRST), 2)];
  expect(read.name).not.toBe(write.name);
  expect(read.session.client).not.toBe(write.session.client);
});

test.each([
  ['x', true],
  ['y', false],
])('a refused write to %s is blamed for a value of x: %s', (key, isBlamed) => {
  const history = new StoreHistory(store, (asked) =>
    asked === FIRST ? { f: 'write', key, value: 'a' } : { f: 'cas', key: 'x', from: 'a', to: 'b' },
  );
  history.withdraw(history.invoke(FIRST, 1).number, 2);
  history.complete(history.invoke(SECOND, 3).number, true, 4);
  expect(history.refusedBehind(history.unexplained()!) !== undefined).toBe(isBlamed);
});

test('a history that has used up its search steps leaves later answers undecided', () => {
  const history = new StoreHistory(store, () => ({ f: 'read', key: 'x' }));
  history.steps = Infinity;
  history.complete(history.invoke('c1.1', 1).number, 'never written', 2);
  expect([history.unexplained(), history.isUndecided]).toEqual([null, true]);
});
