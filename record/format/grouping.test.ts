import { expect, test } from '@jest/globals';
import { recordLab } from '../../lab/record.ts';
import { labTestNamed } from '../../lab/suite/index.ts';
import { raft } from '../../raft/index.ts';
import { joinEvents } from './grouping.ts';

test('simultaneous link changes are grouped with the first of them', async () => {
  const seed = { high: 0, low: 1 };
  const { recording } = await recordLab(labTestNamed('TestPersist12C')!, { peer: raft, seed });
  const { joined, words } = joinEvents(recording.events);
  expect(words.get(5)).toBe('connects n1-n2 n1-n3 n2-n3');
  expect(joined.slice(0, 9)).toEqual([6, 7, 8, 9, 10, 11, 12, 13, expect.any(Number)]);
  const kinds = new Set(joined.map((number) => recording.events[number]!.name));
  expect([...kinds]).toEqual(['note']);
});
