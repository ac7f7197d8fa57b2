import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parseLabRunFile, printLabRunFile } from './lab-run-file.ts';

const path = 'test/compatibility/stored/0.5.0/lab-run.json';
const stored = JSON.parse(readFileSync(path, 'utf8'));
const parse = (fields) => parseLabRunFile(JSON.stringify({ ...stored, ...fields }), path);

test('an older lab run keeps only the checks that its user has disabled', () => {
  const file = parse({ without: ['Uncorrected Checks', 'Vote Once'] });
  expect(file.without).toEqual(['Vote Once']);
  expect(parseLabRunFile(printLabRunFile(file), path)).toEqual(file);
});

test('format 4 cannot choose the checks of a release', () => {
  expect(() => parse({ formatVersion: 4 })).toThrow('checksVersion');
});
