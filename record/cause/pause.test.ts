import { expect, test } from '@jest/globals';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import { findPause } from './pause.ts';

const recording = {
  peer: { options: {}, adapterTraits: { mayPause: () => true } },
  schedule: { config: CALM_CONFIG },
  events: [{ node: 1 }, { node: 2 }],
};
const pause = { place: { line: 7 }, meanwhile: 'raises the term', changesRole: true };

test('a line that throws is located whatever was asked for, and is no pause', () => {
  const thrown = { line: 9 };
  expect(findPause(recording, [], () => [null, thrown])).toBeUndefined();
  expect(findPause(recording, [], () => [{ line: 8, pause }, thrown])).toMatchObject({
    event: 0,
    source: { line: 7 },
  });
});
