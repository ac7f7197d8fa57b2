import { expect, test } from '@jest/globals';
import type { LogEntry } from '../../../contract/index.ts';
import { entry, FakeCluster, write } from '../testing.ts';
import { freshReads } from './clients.ts';

const NOOP: LogEntry = { term: 1, kind: 'noop' };
const CONFIG: LogEntry = {
  term: 1,
  kind: 'config',
  configuration: { voters: [1, 2], outgoing: [], learners: [] },
};

test.each([
  ['a no-op', [NOOP], null],
  ['a no-op and a configuration', [NOOP, CONFIG], null],
  ['a command', [entry(1, 'b')], 'Fresh Reads'],
  ['a command after a no-op', [NOOP, entry(1, 'b')], 'Fresh Reads'],
  ['a command before a no-op', [entry(1, 'b'), NOOP], 'Fresh Reads'],
])('detects a read that misses %s', (_, missed, broken) => {
  const cluster = new FakeCluster(3, [freshReads]);
  cluster.elect(1, 1, write(0, entry(1, 'a'), ...missed));
  cluster.commit(1, 1 + missed.length);
  cluster.read(2, 1, 1 + missed.length);
  expect(cluster.broken).toBe(broken);
});
