import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { CODE, tinyModule } from '../testing/tiny-module.ts';
import { findForbidden } from './instructions.ts';

const after = (...code: readonly number[]): string | null =>
  findForbidden(tinyModule({ step: [...code, ...CODE.return(8)] }));

describe('rejects forbidden instructions', () => {
  test.each([
    ['table.set', [0x26, 0], 'changes a table'],
    ['table.grow', [0xfc, 15, 0], 'changes a table'],
    ['data.drop', [0xfc, 9, 0], 'drops a segment'],
    ['atomic.fence', [0xfe, 3, 0], 'uses threads'],
    ['i8x16.relaxed_swizzle', [0xfd, 0x80, 2], 'uses relaxed SIMD'],
    ['throw', [0x08, 0], 'uses an instruction that is not known here'],
  ])('%s', (_, code, expected) => {
    expect(after(...code)).toBe(expected);
  });
});

describe('skips operands that look like forbidden instructions', () => {
  test.each([
    ['i32.const', [0x41, 0xa6, 0x26]],
    ['f64.const', [0x44, 0x26, 0x26, 0x26, 0x26, 0x26, 0x26, 0x26, 0x26]],
    ['v128.const', [0xfd, 12, ...Array<number>(16).fill(0x26)]],
    ['v128.load8_lane', [0xfd, 84, 0x26, 0x26, 0x26]],
    ['i64.store', [0x37, 0x26, 0x26]],
    ['br_table', [0x0e, 2, 0x26, 0x26, 0x26]],
    ['memory.copy', [0xfc, 10, 0x26, 0x26]],
    ['call_indirect', [0x11, 0x26, 0x26]],
  ])('%s', (_, code) => {
    expect(after(...code)).toBeNull();
  });
});

test.each(['examples/wasm/raft.wasm', 'node_modules/playwright-core/lib/webp_codec.wasm'])(
  'scanning %s finds no unknown instruction',
  (path) => {
    expect(findForbidden(readFileSync(path))).toBeNull();
  },
);
