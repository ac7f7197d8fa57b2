// @isolated: the generated tables must not include what other tests register.
import { expect, test } from '@jest/globals';
import { generatedSections, printErrorCodes, withSection } from '../../tools/reference.ts';
import { read } from './pages.ts';

const unpadded = (page: string) => page.replaceAll(/ +/g, ' ').replaceAll(/-{3,}/g, '---');

test('the tables of error codes and checks are current (npm run docs:reference)', () => {
  const sections = generatedSections();
  expect(sections.size).toBe(2);
  for (const [path, section] of sections) {
    expect(unpadded(read(path))).toBe(unpadded(withSection(read(path), section)));
  }
});

test('every error code of the public type has a row', () => {
  const codes = (text: string) => new Set(text.match(/\bE_[A-Z_]+/g));
  const [type] = /type ErrorCode =[^;]*/.exec(read('lib/errors.ts'))!;
  expect(codes(read('docs/reference/errors.md'))).toEqual(codes(type));
});

test('an error code without a comment is not left out silently', () => {
  expect(() => printErrorCodes("  /** Wrong. */\n  | 'E_USAGE'\n  | 'E_FILE';")).toThrow('E_FILE');
});
