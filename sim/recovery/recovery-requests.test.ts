import { expect, test } from '@jest/globals';
import { failedTransfer } from './recovery-requests.ts';

const TRANSFER = { kind: 'transfer', to: 2, lastTerm: 5 };

/** n1 leads term 6 instead of n2, and n3 has been removed. */
function worldWith(removed) {
  const configuration = { voters: [1, 2], outgoing: [], learners: [] };
  const node = (id) => ({ id, up: id > 0, storage: 'blobs', configuration, view: { term: 6 } });
  return {
    ledger: { newestLeaderTerm: 6, leaders: new Map([[6, 1]]) },
    nodes: [node(0), node(1), node(2), { ...node(3), ...removed }],
  };
}

test('a removed server with an opaque log may cost a transfer another election', () => {
  expect(failedTransfer(worldWith({}), TRANSFER)).toBeNull();
});

test.each([{ storage: 'log' }, { up: false }, { view: { term: 4 } }])(
  'a removed server with %j is no excuse',
  (removed) => {
    expect(failedTransfer(worldWith(removed), TRANSFER)?.code).toBe('extra-election');
  },
);
