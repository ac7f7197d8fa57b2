/**
 * An instance of a module whose whole state, the memory and the mutable globals, can be saved and
 * restored.
 */
import type { PeerConfig } from '../../contract/index.ts';
import { PlacedError } from '../../lib/source-locations.ts';
import { draw } from '../../sim/random/choose.ts';
import { randomOf } from '../lines/input.ts';
import { crashError, lastWords } from '../lines/program-error.ts';
import { WASI, type Program } from './module/program.ts';
import {
  Instance,
  type WasmFunction,
  type WasmGlobal,
  type WasmMemory,
} from './module/web-assembly.ts';
import { Wasi } from './wasi.ts';

interface Exports {
  readonly memory: WasmMemory;
  readonly buffer: WasmFunction;
  readonly init: WasmFunction;
  readonly step: WasmFunction;
  readonly view: WasmFunction;
  readonly entry: WasmFunction;
  readonly line: WasmFunction;
  /** The conventional export that runs a module's static constructors. */
  readonly _initialize?: WasmFunction;
}

const PAGE = 65_536;
const LINE_END = 10;

const encoder = new TextEncoder();
const decoder = new TextDecoder();
/** Holds a short line while it is encoded. A UTF-16 unit takes at most three bytes. */
const scratch = new Uint8Array(3 * 16_384);

export class Machine {
  readonly #program: Program;
  #exports: Exports;
  #globals: readonly WasmGlobal[];
  /** The configuration of the server being stepped. */
  #config: PeerConfig | null = null;
  /** The line being answered; null until the first one. */
  #line: string | null = null;
  /** How many random numbers were drawn for that line, or by the constructors. */
  #drawn = 0;
  #bytes = new Uint8Array(0);
  readonly #wasi: Wasi;

  /** Creates an instance in its initial state. Throws Trap if its constructors fail. */
  constructor(program: Program) {
    this.#program = program;
    this.#wasi = new Wasi({
      bytes: () => this.bytes,
      random: () => this.#random(),
      exit: (code) => {
        throw failure(`exited with code ${code}`);
      },
    });
    [this.#exports, this.#globals] = this.#begin();
    const { _initialize: construct } = this.#exports;
    if (typeof construct === 'function') this.#trapping(construct);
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
    return this.#trapping(() => {
      const address = this.#put(input);
      return call === 'step' ? exports.step(address, length) : exports.init(address, length);
    });
  }

  /** Calls `line` and returns the reply, without its newline. Throws ProgramError on failure. */
  ask(line: string): string {
    const isFirst = this.#line === null;
    this.#line = line;
    // The constructors' output belongs to the first line. Any other that is left was not wanted.
    if (!isFirst) this.takeOutput();
    this.#drawn = 0;
    const input =
      3 * line.length <= scratch.length
        ? scratch.subarray(0, encoder.encodeInto(line, scratch).written)
        : encoder.encode(line);
    try {
      const start = this.#exports.line(this.#put(input), input.length) >>> 0;
      const end = this.bytes.indexOf(LINE_END, start);
      if (end < 0) throw failure(`line() returned ${start}, where no newline follows`);
      return decoder.decode(this.bytes.subarray(start, end));
    } catch (error) {
      const trap = toTrap(error, '');
      throw trap instanceof Trap ? crashError(trap.message, line, this.takeOutput()) : trap;
    }
  }

  /** Returns and clears what the module has written to standard output and error. */
  takeOutput(): string {
    return this.#wasi.takeOutput();
  }

  /** Returns the address of the server's view. */
  view(): number {
    return this.#trapping(this.#exports.view);
  }

  /** The address of the entry at `index`. */
  entry(index: number): number {
    return this.#trapping(() => this.#exports.entry(index));
  }

  /** Copies the state. `start` is the module's initial memory. */
  save(start: Uint8Array): Image {
    const globals = this.#globals.map(({ value }) => value);
    return { ...saveMemory(this.bytes, start), globals, sleptNs: this.#wasi.sleptNs };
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
    this.#wasi.sleptNs = image.sleptNs;
    this.takeOutput();
  }

  /** Runs code that calls the module. Throws Trap on failure. */
  #trapping(call: () => number): number {
    try {
      return call();
    } catch (error) {
      throw toTrap(error, this.takeOutput());
    }
  }

  /** Copies an input into the module's buffer, and returns its address. */
  #put(input: Uint8Array): number {
    const { length } = input;
    const address = this.#exports.buffer(length) >>> 0;
    if (address + length > this.bytes.length) {
      throw failure(`buffer(${length}) returned ${address}, which leaves too little room`);
    }
    this.bytes.set(input, address);
    return address;
  }

  /** The numbers of a line derive from the line, so replaying it reproduces them. */
  #random(): number {
    if (this.#config !== null) return this.#config.chance!.word();
    return draw(this.#line === null ? 0 : randomOf(this.#line), this.#drawn++) >>> 0;
  }

  #begin(): [Exports, readonly WasmGlobal[]] {
    const { module, globals, wasi } = this.#program;
    const { exports } = new Instance(module, {
      [WASI]: this.#wasi.imports(wasi),
      raft_sim: {
        random: () => {
          if (this.#config !== null || this.#line !== null) return this.#random();
          throw failure('there are no random numbers before `init`');
        },
        fail: (address: number, length: number) => {
          const from = address >>> 0;
          throw failure(decoder.decode(this.bytes.subarray(from, from + (length >>> 0))));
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
  /** See `Wasi.sleptNs`. */
  readonly sleptNs: bigint;
}

/** The size of a block. The size of a memory is always a multiple of it. */
const BLOCK = 4_096;
const ZEROS = new Uint8Array(BLOCK);

/** `start` is the module's initial memory. Memory beyond it is compared with zeros. */
function saveMemory(
  memory: Uint8Array,
  start: Uint8Array,
): Pick<Image, 'size' | 'places' | 'parts'> {
  const holds = blockComparer(memory);
  const places: number[] = [];
  for (let at = 0; at < memory.length; at += BLOCK) {
    const isSame = at < start.length ? holds(at, start, at) : holds(at, ZEROS, 0);
    if (!isSame) places.push(at);
  }
  const parts = new Uint8Array(BLOCK * places.length);
  places.forEach((at, i) => parts.set(memory.subarray(at, at + BLOCK), BLOCK * i));
  return { size: memory.length, places, parts };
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
class Trap extends PlacedError {
  override readonly name = 'Trap';
}

/** Creates a Trap for a failure that the module or the host describes. */
function failure(message: string): Trap {
  return new Trap(message, '');
}

/**
 * Converts an engine error to a Trap that names the function, if the module has names, and quotes
 * the crash report in the module's `output`. Other thrown values are returned unchanged.
 */
function toTrap(error: unknown, output: string): unknown {
  // Under a test runner, the engine's errors belong to another realm.
  if (!Error.isError(error) || (error instanceof Trap && output === '')) return error;
  const name = error instanceof Trap ? null : functionIn(error.stack ?? '');
  const message = name === null ? error.message : `${error.message}, in ${name}`;
  const { words, source } = lastWords(output);
  return Object.assign(new Trap(message + words, source), { cause: error });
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
