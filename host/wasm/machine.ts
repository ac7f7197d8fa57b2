/**
 * An instance of a module whose whole state, the memory and the mutable globals, can be saved and
 * restored.
 */
import type { PeerConfig } from '../../contract/index.ts';
import type { Program } from './module/program.ts';
import {
  Instance,
  type WasmFunction,
  type WasmGlobal,
  type WasmInstance,
  type WasmMemory,
} from './module/web-assembly.ts';

interface Exports {
  readonly memory: WasmMemory;
  readonly buffer: WasmFunction;
  readonly init: WasmFunction;
  readonly step: WasmFunction;
  readonly view: WasmFunction;
  readonly entry: WasmFunction;
}

/** The conventional export that runs a module's static constructors. */
const CONSTRUCTORS = '_initialize';

const PAGE = 65_536;

export class Machine {
  readonly #program: Program;
  #exports: Exports;
  #globals: readonly WasmGlobal[];
  /** The configuration of the server being stepped. */
  #config: PeerConfig | null = null;
  #bytes = new Uint8Array(0);

  /** Creates an instance in its initial state. Throws Trap if its constructors fail. */
  constructor(program: Program) {
    this.#program = program;
    [this.#exports, this.#globals] = this.#begin();
    const construct = (this.#exports as unknown as WasmInstance['exports'])[CONSTRUCTORS];
    if (typeof construct !== 'function') return;
    try {
      construct();
    } catch (error) {
      throw toTrap(error);
    }
  }

  /** A view of the memory. It is replaced when the memory grows. */
  get bytes(): Uint8Array<ArrayBuffer> {
    // Growing detaches the old view, making it empty. This check is faster than `memory.buffer`.
    if (this.#bytes.length === 0) this.#bytes = new Uint8Array(this.#exports.memory.buffer);
    return this.#bytes;
  }

  /** Calls `init` or `step` and returns the address of the effects. Throws Trap on failure. */
  run(call: 'init' | 'step', config: PeerConfig, input: Uint8Array): number {
    this.#config = config;
    const { length } = input;
    const exports = this.#exports;
    try {
      const address = exports.buffer(length) >>> 0;
      if (address + length > this.bytes.length) {
        throw failure(`buffer(${length}) returned ${address}, which leaves too little room`);
      }
      this.bytes.set(input, address);
      return call === 'step' ? exports.step(address, length) : exports.init(address, length);
    } catch (error) {
      throw toTrap(error);
    }
  }

  /** Returns the address of the server's view. */
  view(): number {
    try {
      return this.#exports.view();
    } catch (error) {
      throw toTrap(error);
    }
  }

  /** The address of the entry at `index`. */
  entry(index: number): number {
    try {
      return this.#exports.entry(index);
    } catch (error) {
      throw toTrap(error);
    }
  }

  /** Copies the state. `start` is the module's initial memory. */
  save(start: Uint8Array): Image {
    const globals = this.#globals.map(({ value }) => value);
    return saveImage(this.bytes, start, globals);
  }

  load(image: Image, start: Uint8Array): void {
    // The memory's size is part of the state and cannot shrink, so use a new instance.
    if (this.bytes.length > image.size) [this.#exports, this.#globals] = this.#begin();
    const missing = image.size - this.bytes.length;
    if (missing > 0) this.#exports.memory.grow(missing / PAGE);
    loadImage(image, start, this.bytes);
    this.#globals.forEach((global, i) => {
      global.value = image.globals[i]!;
    });
  }

  #begin(): [Exports, readonly WasmGlobal[]] {
    const { module, globals } = this.#program;
    const { exports } = new Instance(module, {
      raft_sim: {
        random: () => {
          if (this.#config === null) throw failure('there are no random numbers before `init`');
          return this.#config.chance!.word();
        },
        fail: (address: number, length: number) => {
          const from = address >>> 0;
          throw failure(new TextDecoder().decode(this.bytes.subarray(from, from + (length >>> 0))));
        },
      },
      env: {
        abort: (message: number, file: number, line: number) => {
          const [what, where] = [message, file].map((at) =>
            readAssemblyScriptString(this.bytes, at),
          );
          throw failure(`${what}, at ${where}:${line}`);
        },
      },
    });
    this.#bytes = new Uint8Array(0);
    return [exports as unknown as Exports, globals.map((name) => exports[name] as WasmGlobal)];
  }
}

/**
 * A copy of an instance's state. Most memory is constant or unused, so an image holds only the
 * blocks that differ from the initial memory. That makes it several times smaller and faster.
 */
export interface Image {
  /** The length of the whole memory. */
  readonly size: number;
  /** The offsets of the blocks that differ, in ascending order. */
  readonly places: readonly number[];
  /** Their contents, concatenated. */
  readonly parts: Uint8Array;
  /** The values of the mutable globals. */
  readonly globals: readonly (number | bigint)[];
}

/** The size of a block. The size of a memory is always a multiple of it. */
const BLOCK = 4_096;
const ZEROS = new Uint8Array(BLOCK);

/** `start` is the module's initial memory. Memory beyond it is compared with zeros. */
function saveImage(memory: Uint8Array, start: Uint8Array, globals: Image['globals']): Image {
  const holds = blockComparer(memory);
  const places: number[] = [];
  for (let at = 0; at < memory.length; at += BLOCK) {
    const isSame = at < start.length ? holds(at, start, at) : holds(at, ZEROS, 0);
    if (!isSame) places.push(at);
  }
  const parts = new Uint8Array(BLOCK * places.length);
  places.forEach((at, i) => parts.set(memory.subarray(at, at + BLOCK), BLOCK * i));
  return { size: memory.length, places, parts, globals };
}

/**
 * Returns a function that compares the block at `at` with that of `other` at `from`. It uses Node's
 * faster `Buffer.compare` where available.
 */
function blockComparer(
  memory: Uint8Array,
): (at: number, other: Uint8Array, from: number) => boolean {
  if (typeof Buffer === 'function') {
    const now = Buffer.from(memory.buffer);
    return (at, other, from) => now.compare(other, from, from + BLOCK, at, at + BLOCK) === 0;
  }
  return (at, other, from) => {
    for (let i = 0; i < BLOCK; i++) if (memory[at + i] !== other[from + i]) return false;
    return true;
  };
}

/** Restores an image into `memory`, which must have the image's size. */
function loadImage({ places, parts }: Image, start: Uint8Array, memory: Uint8Array): void {
  memory.set(start);
  if (memory.length > start.length) memory.fill(0, start.length);
  places.forEach((at, i) => memory.set(parts.subarray(BLOCK * i, BLOCK * (i + 1)), at));
}

/** A failed step of a module, with a deterministic message such as `unreachable, in on_append`. */
class Trap extends Error {
  override readonly name = 'Trap';
}

/** Creates a Trap for a failure that the module or the host describes. */
function failure(message: string): Trap {
  return new Trap(message);
}

/**
 * Converts an engine error to a Trap that names the function, if the module has names. Other thrown
 * values are returned unchanged.
 */
function toTrap(error: unknown): unknown {
  if (!(error instanceof Error) || error instanceof Trap) return error;
  const name = functionIn(error.stack ?? '');
  const message = name === null ? error.message : `${error.message}, in ${name}`;
  return Object.assign(new Trap(message), { cause: error });
}

/** Returns the innermost WebAssembly function in a stack trace. */
function functionIn(stack: string): string | null {
  const [, name] = /^ +at (?:\S+\.wasm\.)?(\S+) \(wasm:/m.exec(stack) ?? [];
  return name ?? null;
}

/** Reads an AssemblyScript string: UTF-16, preceded by its length in bytes. */
function readAssemblyScriptString(memory: Uint8Array, address: number): string {
  if (address < 4 || address > memory.length) return '(no text)';
  const view = new DataView(memory.buffer);
  const length = Math.min(view.getUint32(address - 4, true), memory.length - address);
  return new TextDecoder('utf-16le').decode(memory.subarray(address, address + length));
}
