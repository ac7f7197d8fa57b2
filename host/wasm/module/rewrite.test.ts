import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { tinyModule } from '../testing/tiny-module.ts';
import { canonicalNans } from './rewrite.ts';
import { Instance, Module } from './web-assembly.ts';

const ZERO_32 = [0x43, 0, 0, 0, 0];
const ZERO_64 = [0x44, 0, 0, 0, 0, 0, 0, 0, 0];

/**
 * Returns the top eight bits of the f64 that `code` produces: 0x7f for the canonical NaN, 0xff for
 * the NaN of some processors.
 */
const upper64 = (code: readonly number[]): readonly number[] => [
  ...code,
  0xbd,
  0x42,
  56,
  0x88,
  0xa7,
];
const upper32 = (code: readonly number[]): readonly number[] => [...code, 0xbc, 0x41, 24, 0x76];

function resultOf(step: readonly number[]): unknown {
  const module = new Module(canonicalNans(tinyModule({ step })));
  const run = new Instance(module, {}).exports['step'] as (a: number, b: number) => unknown;
  return run(0, 0);
}

test.each([
  ['f64 0 / 0', upper64([...ZERO_64, ...ZERO_64, 0xa3])],
  ['f32 0 / 0', upper32([...ZERO_32, ...ZERO_32, 0x95])],
  ['the root of -1', upper64([0x44, 0, 0, 0, 0, 0, 0, 0xf0, 0xbf, 0x9f])],
  [
    'a NaN of another kind, plus 0',
    upper64([0x44, 1, 0, 0, 0, 0, 0, 0xf8, 0xff, ...ZERO_64, 0xa0]),
  ],
  ['one that is widened', upper64([0x43, 1, 0, 0xc0, 0xff, 0xbb])],
])('%s has the bits of the canonical NaN', (_, step) => {
  expect(resultOf(step)).toBe(0x7f);
});

test('preserves numbers and sign-only operations', () => {
  // 1 + 1 = 2 begins with 0x40; -NaN is made by the sign alone.
  const one = [0x44, 0, 0, 0, 0, 0, 0, 0xf0, 0x3f];
  expect(resultOf(upper64([...one, ...one, 0xa0]))).toBe(0x40);
  expect(resultOf(upper64([...ZERO_64, ...ZERO_64, 0xa3, 0x9a]))).toBe(0xff);
});

test('leaves a module without NaN-producing operations unchanged', () => {
  const raft = readFileSync(new URL('../../../examples/wasm/raft.wasm', import.meta.url));
  expect(canonicalNans(raft)).toBe(raft);
});
