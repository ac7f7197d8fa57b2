import { expect, test } from '@jest/globals';
import {
  votersOnly,
  type Configuration,
  type LogEntry,
  type PeerId,
} from '../../contract/index.ts';
import { LogImage } from './log-image.ts';

function logOf(...terms: readonly number[]): LogImage {
  const log = new LogImage();
  const entries = terms.map((term, i): LogEntry => ({ term, command: i }));
  log.append(0, entries, entries.length);
  return log;
}

test("after a rejected write, the log is the disk's log as far as it matches the peer's memory", () => {
  const stored = logOf(1, 1, 2, 2);
  const memory = logOf(1, 1, 3, 3, 3);
  memory.takeBackTo(stored, memory.clone());
  expect([memory.lastIndex, memory.sharedIndex]).toEqual([4, 2]);
  // Entries truncated while it waits are permanently lost, even if the same ones are appended
  // again.
  memory.compare(logOf(1));
  memory.compare(logOf(1, 1, 2, 2));
  expect(memory.sharedIndex).toBe(1);
  expect(stored.sharedIndex).toBe(4);
});

test('the next write determines the log', () => {
  const memory = logOf(1, 2);
  memory.takeBackTo(logOf(1), memory.clone());
  memory.append(1, [{ term: 2, command: 1 }], 1);
  memory.compare(logOf());
  expect([memory.lastIndex, memory.sharedIndex]).toEqual([2, 2]);
});

test('the newest configuration in the log applies from its append until its truncation', () => {
  const of = (...voters: PeerId[]): Configuration => votersOnly(voters);
  const log = new LogImage();
  expect(log.configuration).toBeNull();
  const entry = (term: number, configuration: Configuration) =>
    ({ term, kind: 'config', configuration }) as const;
  log.append(0, [{ term: 1, command: 'x' }, entry(1, of(1, 2)), entry(1, of(1))], 3);
  expect(log.configuration).toEqual(of(1));
  log.append(2, [{ term: 2, command: 'y' }], 1);
  expect(log.configuration).toEqual(of(1, 2));
  expect(log.clone().configuration).toEqual(of(1, 2));
  log.saveSnapshot(3, 2);
  expect(log.configuration).toEqual(of(1, 2));
  log.saveSnapshot(9, 4, of(4, 5));
  expect(log.configuration).toEqual(of(4, 5));
});
