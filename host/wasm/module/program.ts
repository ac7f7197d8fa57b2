/**
 * Compiles and validates a module. An accepted module has a state that can be copied: one memory
 * and numeric globals. Anything else is rejected, with a reason, before the module runs.
 */
import { RaftSimError } from '../../../lib/errors.ts';
import { Cursor, SECTION, readSections, readSignatures } from './binary.ts';
import { canonicalNans, exposeGlobals } from './rewrite.ts';
import { findForbidden } from './instructions.ts';
import { Module, type WasmModule } from './web-assembly.ts';

export interface Program {
  /** The file name, for error messages. */
  readonly source: string;
  readonly module: WasmModule;
  /** The names under which its mutable globals are exported. */
  readonly globals: readonly string[];
  /** Whether it imports random numbers. */
  readonly drawsNumbers: boolean;
  /** Whether it speaks the line protocol instead of the binary ABI. */
  readonly speaksLines: boolean;
  /** The names of the WASI functions that it imports. */
  readonly wasi: readonly string[];
}

/** What the host calls. All parameters and results are addresses, sizes and indices. */
const BINARY_EXPORTS: Readonly<Record<string, string>> = {
  buffer: '(i32) -> i32',
  init: '(i32, i32) -> i32',
  step: '(i32, i32) -> i32',
  view: '() -> i32',
  entry: '(i32) -> i32',
};

const LINE_EXPORTS: Readonly<Record<string, string>> = {
  buffer: '(i32) -> i32',
  line: '(i32, i32) -> i32',
};

export const WASI = 'wasi_snapshot_preview1';

/** The functions that the host provides besides those of WASI, as `module.name`. */
const IMPORTS = ['raft_sim.fail', 'raft_sim.random', 'env.abort'] as const;

const SHARED = 2;
const LARGE = 4;

/** Throws RaftSimError E_SYNTAX if `bytes` is not a module, and E_SCHEMA if it cannot be hosted. */
export function loadProgram(source: string, bytes: Uint8Array): Program {
  const module = compile(source, bytes);
  const importsFrom = (from: string): readonly string[] =>
    Module.imports(module).flatMap((each) => (each.module === from ? [each.name] : []));
  const wasi = importsFrom(WASI);
  const exports = Module.exports(module).map(({ name }) => name);
  // A module of the binary ABI may happen to export a `line` too.
  const speaksLines = exports.includes('line') && !exports.includes('entry');
  checkImports(source, module);
  checkMemory(source, bytes);
  checkExports(source, module, bytes, speaksLines ? LINE_EXPORTS : BINARY_EXPORTS);
  const forbidden = findForbidden(bytes);
  if (forbidden !== null) {
    throw rejection(source, 'code', `a module that ${forbidden}`, 'one whose state can be copied');
  }
  const exposed = exposeGlobals(canonicalNans(bytes));
  if (exposed === null) {
    const expected = 'globals that hold numbers and start as constants';
    throw rejection(source, 'globals', 'one that cannot be copied', expected);
  }
  return {
    source,
    module: new Module(exposed.bytes),
    globals: exposed.names,
    drawsNumbers: importsFrom('raft_sim').includes('random') || wasi.includes('random_get'),
    speaksLines,
    wasi,
  };
}

function compile(source: string, bytes: Uint8Array): WasmModule {
  try {
    return new Module(bytes);
  } catch (error) {
    const found = error instanceof Error ? error.message : String(error);
    throw new RaftSimError('E_SYNTAX', { source, found, expected: 'a WebAssembly module' });
  }
}

function checkImports(source: string, module: WasmModule): void {
  for (const { module: from, name, kind } of Module.imports(module)) {
    const path = `${from}.${name}`;
    const isOffered = from === WASI || (IMPORTS as readonly string[]).includes(path);
    if (isOffered && kind === 'function') continue;
    const hint = from.startsWith('wasi')
      ? 'Build for WASI preview 1 without threads (wasm32-wasip1, GOOS=wasip1), or for no operating system.'
      : 'Link it into the module, or remove the code that needs it.';
    const expected = `no import but the functions ${IMPORTS.join(', ')} and ${WASI}.*`;
    throw rejection(source, 'imports', `the ${kind} ${path}`, expected, hint);
  }
}

function checkMemory(source: string, bytes: Uint8Array): void {
  const section = readSections(bytes).find(({ id }) => id === SECTION.memory);
  const cursor = new Cursor(bytes, section?.from);
  const memories = section === undefined ? 0 : cursor.count();
  const flags = memories === 1 ? cursor.byte() : 0;
  const expected = 'one memory of its own, with 32-bit addresses and for one thread';
  if (memories !== 1) throw rejection(source, 'memory', `${memories} memories`, expected);
  if ((flags & SHARED) !== 0) throw rejection(source, 'memory', 'one shared by threads', expected);
  if ((flags & LARGE) !== 0) throw rejection(source, 'memory', '64-bit addresses', expected);
}

function checkExports(
  source: string,
  module: WasmModule,
  bytes: Uint8Array,
  wanted: Readonly<Record<string, string>>,
): void {
  const hint = 'examples/wasm/raft_sim.h lists what a module exports.';
  const exported = Module.exports(module);
  if (!exported.some(({ name, kind }) => name === 'memory' && kind === 'memory')) {
    throw rejection(source, 'exports', 'no memory', 'its memory, as `memory`', hint);
  }
  const signatures = readSignatures(bytes);
  for (const [name, expected] of Object.entries(wanted)) {
    const found = signatures.get(name);
    if (found === expected) continue;
    throw rejection(source, `exports.${name}`, found ?? 'nothing', `a function ${expected}`, hint);
  }
}

function rejection(
  source: string,
  path: string,
  found: string,
  expected: string,
  hint = 'examples/wasm/raft_sim.h lists the restrictions on modules.',
): RaftSimError {
  return new RaftSimError('E_SCHEMA', { source, path, found, expected, hint });
}
