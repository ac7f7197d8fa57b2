import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { errorOf } from '../../../test/error-of.ts';
import { tinyModule, type Parts } from '../testing/tiny-module.ts';
import { exposeGlobals } from './rewrite.ts';
import { loadProgram } from './program.ts';
import { Instance, Module, type WasmGlobal } from './web-assembly.ts';

const RAFT = readFileSync(new URL('../../../examples/wasm/raft.wasm', import.meta.url));

const refusal = (parts: Parts): unknown =>
  errorOf(() => loadProgram('raft.wasm', tinyModule(parts)));

test('accepts a compiler-generated module', () => {
  expect(loadProgram('raft.wasm', RAFT)).toMatchObject({
    globals: ['raft-sim:0'],
    drawsNumbers: false,
  });
});

describe('rejects with a reason', () => {
  test.each([
    ['another version of WASI', { imports: ['wasi_unstable.fd_write'] }, 'imports', 'fd_write'],
    ['an unknown import', { imports: ['env.malloc'] }, 'imports', 'the function env.malloc'],
    ['no memory', { memories: [], without: 'memory' }, 'memory', '0 memories'],
    ['memory of threads', { memories: [[3, 1, 1]] }, 'memory', 'one shared by threads'],
    ['a hidden memory', { without: 'memory' }, 'exports', 'no memory'],
    ['no view', { without: 'view' }, 'exports.view', 'nothing'],
    ['atomics', { step: [0xfe, 3, 0, 0x41, 8] }, 'code', 'uses threads'],
    [
      'vectors in globals',
      { globals: [[0x7b, 1, 0xfd, 12, ...Array(16).fill(0), 11]] },
      'globals',
      'one that cannot be copied',
    ],
  ] as [string, Parts, string, string][])('%s', (_, parts, path, found) => {
    expect(refusal(parts)).toMatchObject({
      code: 'E_SCHEMA',
      source: 'raft.wasm',
      path,
      found: expect.stringContaining(found),
    });
  });

  test('input that is not a module', () => {
    expect(errorOf(() => loadProgram('x.wasm', new Uint8Array(9)))).toMatchObject({
      code: 'E_SYNTAX',
    });
  });
});

describe('mutable globals', () => {
  const globals = [
    [0x7f, 0, 0x41, 1, 0x0b],
    [0x7e, 1, 0x42, 2, 0x0b],
    [0x7d, 1, 0x43, 0, 0, 0x40, 0x40, 0x0b],
    [0x7c, 1, 0x44, 0, 0, 0, 0, 0, 0, 0x10, 0x40, 0x0b],
  ];

  test('are exported, and can be read and set', () => {
    const { bytes, names } = exposeGlobals(tinyModule({ globals }))!;
    const { exports } = new Instance(new Module(bytes), {});
    const found = names.map((name) => exports[name] as WasmGlobal);
    expect(found.map(({ value }) => value)).toEqual([2n, 3, 4]);
    found[0]!.value = 2n ** 40n;
    expect(found[0]!.value).toBe(2n ** 40n);
  });

  test('leave the rest of the module unchanged', () => {
    const before = tinyModule({ globals });
    const { bytes } = exposeGlobals(before)!;
    const exported = Module.exports(new Module(bytes));
    expect(exported.slice(0, -3)).toEqual(Module.exports(new Module(before)));
    expect(exposeGlobals(tinyModule())!.names).toEqual([]);
  });
});
