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
}

/** What the host calls. All parameters and results are addresses, sizes and indices. */
const EXPORTS: Readonly<Record<string, string>> = {
  buffer: '(i32) -> i32',
  init: '(i32, i32) -> i32',
  step: '(i32, i32) -> i32',
  view: '() -> i32',
  entry: '(i32) -> i32',
};

/** The functions that the host provides, as `module.name`. */
const IMPORTS = ['raft_sim.fail', 'raft_sim.random', 'env.abort'] as const;

const SHARED = 2;
const LARGE = 4;

/** Throws RaftSimError E_SYNTAX if `bytes` is not a module, and E_SCHEMA if it cannot be hosted. */
export function loadProgram(source: string, bytes: Uint8Array): Program {
  const module = compile(source, bytes);
  const imports = Module.imports(module).map((each) => `${each.module}.${each.name}`);
  checkImports(source, module);
  checkMemory(source, bytes);
  checkExports(source, module, bytes);
  const code = readSections(bytes).find(({ id }) => id === SECTION.code);
  const forbidden = code === undefined ? null : findForbidden(bytes, code);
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
    drawsNumbers: imports.includes('raft_sim.random'),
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
    const isOffered = kind === 'function' && (IMPORTS as readonly string[]).includes(path);
    if (isOffered) continue;
    const hint = from.startsWith('wasi')
      ? 'A server has no operating system here. Build for a target without one: clang --target=wasm32, wasm32-unknown-unknown in Rust, wasm32-freestanding in Zig.'
      : 'Link it into the module, or remove the code that needs it.';
    const expected = `no import but the functions ${IMPORTS.join(', ')}`;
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

function checkExports(source: string, module: WasmModule, bytes: Uint8Array): void {
  const hint = 'docs/adapters.md lists what a module exports.';
  const exported = Module.exports(module);
  if (!exported.some(({ name, kind }) => name === 'memory' && kind === 'memory')) {
    throw rejection(source, 'exports', 'no memory', 'its memory, as `memory`', hint);
  }
  const signatures = readSignatures(bytes);
  for (const [name, expected] of Object.entries(EXPORTS)) {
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
  hint = 'docs/adapters.md lists the restrictions on modules.',
): RaftSimError {
  return new RaftSimError('E_SCHEMA', { source, path, found, expected, hint });
}
