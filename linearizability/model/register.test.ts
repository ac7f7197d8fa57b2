import { expect, test } from '@jest/globals';
import { register, type RegisterInput } from './register.ts';

test.each<[string, RegisterInput, unknown]>([
  ['read -> nothing', { f: 'read' }, null],
  ['write 1', { f: 'write', value: 1 }, null],
  ['write 1, never answered', { f: 'write', value: 1 }, undefined],
  ['write 1 -> 7', { f: 'write', value: 1 }, 7],
  ['append "a" -> false', { f: 'append', value: 'a' }, false],
  ['cas 1 to 2', { f: 'cas', from: 1, to: 2 }, true],
  ['cas 1 to 2 -> refused', { f: 'cas', from: 1, to: 2 }, false],
  ['cas 1 to 2 -> nothing', { f: 'cas', from: 1, to: 2 }, null],
])('describes even a nonsensical response: %s', (words, input, output) => {
  expect(register.describe!(input, output)).toBe(words);
});
