import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, jest, test } from '@jest/globals';
import { foundRun, foundSchedule, foundSeed } from './found-seed.ts';
import { temporaryFolder } from './temporary-folder.ts';

let folder;

const recording = (RECORD) =>
  jest.replaceProperty(process, 'env', { ...process.env, RECORD, SEEDS_FOLDER: folder });
const records = () => JSON.parse(readFileSync(join(folder, 'test/found-seed.json'), 'utf8'));

beforeEach(() => {
  folder = temporaryFolder();
  recording('1');
});

test('a recorded seed is only checked, and one that has lost its situation fails', () => {
  expect(foundSeed('third', 9, (seed) => seed % 3 === 0)).toBe(3);
  recording('');
  const shows = jest.fn((seed) => seed % 3 === 0);
  expect([foundSeed('third', 9, shows), shows.mock.calls]).toEqual([3, [[3]]]);
  expect(() => foundSeed('third', 9, (seed) => seed === 4)).toThrow('npm run seeds');
  expect(() => foundSeed('unknown', 9, () => true)).toThrow('npm run seeds');
  expect(records()).toEqual({ third: 3 });
});

test('recording keeps a seed that still has its situation, and replaces only the others', async () => {
  foundSeed('kept', 9, (seed) => seed === 5);
  foundSeed('moved', 9, (seed) => seed === 5);
  foundSeed('kept', 9, () => true);
  const run = (seed) => Promise.resolve(10 * seed);
  expect(await foundRun('moved', 9, run, (result) => result > 60)).toBe(70);
  expect(records()).toEqual({ kept: 5, moved: 7 });
});

test('a situation beyond the bound is an error', () => {
  expect(() => foundSeed('far', 9, (seed) => seed === 10)).toThrow('No seed up to 9');
});

test('a schedule outlives its generator, but not its situation', () => {
  const draw = (low) => (low === 1 ? null : { seed: { low } });
  const isEven = ({ seed }) => seed.low % 2 === 0;
  expect(foundSchedule('even', 9, draw, isEven)).toEqual({ seed: { low: 2 } });
  recording('');
  expect(foundSchedule('even', 9, () => null, isEven)).toEqual({ seed: { low: 2 } });
  expect(() => foundSchedule('even', 9, draw, () => false)).toThrow('npm run seeds');
});
