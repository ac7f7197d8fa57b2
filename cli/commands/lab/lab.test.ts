/** The names that `lab` accepts, and the layout of its output. */
import { describe, expect, test } from '@jest/globals';
import { ALL_LAB_TESTS, LAB_TESTS } from '../../../lab/suite/index.ts';
import { run } from '../../../test/command-line.ts';
import { editionNotes, parseLabTests } from './lab.ts';

describe('names from newer editions', () => {
  test('select the same Raft tests', () => {
    for (const labTest of LAB_TESTS) {
      const newer = `${labTest.name.slice(0, -2)}3${labTest.name.at(-1)}`;
      expect(parseLabTests([newer])).toEqual([labTest]);
    }
    expect(parseLabTests(['TestFigure83C', 'TestPersist13C', 'TestPersist12C'])).toMatchObject([
      { name: 'TestPersist12C' },
      { name: 'TestFigure82C' },
    ]);
    expect(parseLabTests(['3C', '3D'])).toEqual(parseLabTests(['2C', '2D']));
  });

  test('do not change the meaning of any name of the 2022 edition', () => {
    for (const labTest of ALL_LAB_TESTS) expect(parseLabTests([labTest.name])).toEqual([labTest]);
    expect(parseLabTests(['3A', '3B'])).toEqual(ALL_LAB_TESTS.slice(LAB_TESTS.length));
  });

  test.each(['3E', 'TestBackup3C', 'TestBasic2A'])('%s is rejected', (word) => {
    expect(() => parseLabTests([word])).toThrow('expected a part of the lab');
  });

  test('get a note if they are parts', async () => {
    expect(await editionNotes(['2A', 'TestFigure83C', 'TestBasic3A'])).toEqual([]);
    expect(await editionNotes(['3D', '3A', '3B'])).toEqual([
      'Note: 3D is part 2D in the 2022 edition, which these tests follow.',
      'Note: 3A and 3B are key/value tests (2022 edition). For Raft, run 2A and 2B.',
    ]);
  });
});

test('each result is aligned with the name of its column', async () => {
  const { out } = await run('lab', 'TestBasicAgree3B');
  const [names, heading, result] = out.split('\n');
  expect(names).toBe('                seconds  servers    RPCs      bytes  commands  real time');
  expect(heading).toBe('Test (2B): basic agreement ...');
  expect(result).toMatch(
    /^ {2}\.\.\. Passed -- {5}0\.\d {8}3 [ \d]{7} [ \d]{10} {9}3 [ \d]{7} ms$/,
  );
});
