/**
 * An instance of a Go program that was built for the simulator. It runs one server at a time, and
 * returns to its initial state for the next. guest/shared/step.go is the other side.
 */
import type { Us } from '../../contract/peer.ts';
import { WASI } from '../wasm/module/program.ts';
import { exposeGlobals } from '../wasm/module/rewrite.ts';
import {
  Instance,
  Module,
  type WasmGlobal,
  type WasmMemory,
  type WasmModule,
} from '../wasm/module/web-assembly.ts';
import { Wasi } from '../wasm/wasi.ts';
import { InputLog, type Step } from './input-log.ts';
import { describeWaits, toGoCrash, type FileNames } from './stacks.ts';
import type { Symbols } from './symbols.ts';

/** The inputs and outputs that all guests have. */
const [STACKS, TRACE, FRAME] = [64, 65, 66];
export const WARNING = 68;
const VARIANT = 69;
/** Added to an input whose actions are to be recorded. */
export const TRACED = 256;
/**
 * A step's header has four doubles: the size of all output, the time of the next timer and the
 * current one in nanoseconds, and whether the server is blocked. Each record has its kind and the
 * size of its data as 32-bit numbers, and two doubles.
 */
export const [HEADER_BYTES, RECORD_BYTES] = [32, 24];

const PAGE = 65_536;
/** An image is divided into blocks, and its zeros are checked in runs of at most this size. */
const [BLOCK_BYTES, ZEROS] = [4_096, Buffer.alloc(131_072)];
const PIECE_BYTES = 32_768;

interface Exports {
  readonly memory: WasmMemory;
  _initialize(): void;
  input(size: number): number;
  step(...numbers: Parameters<Step>): number;
  bottom(): number;
  top(): number;
}

export interface GoProgram {
  readonly module: WasmModule;
  /** The names under which its mutable globals are exported. */
  readonly globals: readonly string[];
  readonly names: FileNames;
}

/** The state after Go's packages have been initialised, from which every server starts. */
export interface Image {
  readonly memory: Uint8Array;
  /**
   * The memory that may change, in order. Most of it is zero and is never written. Reading such
   * pages is fast, because the operating system maps them all to one.
   */
  readonly parts: readonly Part[];
  readonly globals: readonly (number | bigint)[];
}

interface Part {
  readonly from: number;
  readonly to: number;
  /** Null for zeros. */
  readonly content: Uint8Array | null;
}

/** Compiles the WebAssembly module in `built`. */
export function compileProgram(built: Uint8Array, names: FileNames): GoProgram {
  const { bytes, names: globals } = exposeGlobals(built)!;
  return { module: new Module(bytes), globals, names };
}

export class Machine {
  readonly wasi: Wasi;
  private readonly program: GoProgram;
  private readonly exports: Exports;
  private readonly globals: readonly WasmGlobal[];
  /** These three show the memory as of the last step. */
  view = Buffer.alloc(0);
  buffer: ArrayBufferLike = this.view.buffer;
  numbers = new DataView(this.buffer);
  private log = new InputLog();
  /** The guest's input buffer. */
  private address = 0;
  private capacity = 0;
  /** Whether the memory may differ from the image's. */
  private isUsed = false;
  /** After a crash, the runtime's stack pointer and locks are in an unknown state. */
  private hasCrashed = false;
  /** Only `crypto/rand` and the runtime's start ask for random bytes. */
  private random = 1;

  constructor(program: GoProgram) {
    this.program = program;
    this.wasi = new Wasi({
      bytes: () => this.memory,
      random: () => (this.random = (Math.imul(this.random, 1_664_525) + 1_013_904_223) | 0) >>> 8,
      exit: (code) => {
        throw new Error(`the program exited with code ${code}`);
      },
    });
    const names = Module.imports(program.module).map(({ name }) => name);
    const { exports } = new Instance(program.module, { [WASI]: this.wasi.imports(names) });
    this.exports = exports as unknown as Exports;
    this.globals = program.globals.map((name) => exports[name] as WasmGlobal);
  }

  /** Growing the memory detaches the old view, which makes it empty. */
  private get memory(): Buffer {
    if (this.view.length === 0) {
      this.buffer = this.exports.memory.buffer;
      this.view = Buffer.from(this.buffer);
      this.numbers = new DataView(this.buffer);
    }
    return this.view;
  }

  /** Initialises a new instance, and returns its state. Throws GoCrash. */
  initialise(): Image {
    try {
      // oxlint-disable-next-line no-underscore-dangle -- WASI's name
      this.exports._initialize();
    } catch (error) {
      throw toGoCrash(this.wasi.takeOutput(), error, this.program.names);
    }
    const bottom = this.exports.bottom() >>> 0;
    const memory = new Uint8Array(this.memory.subarray(0, this.exports.top() >>> 0));
    this.isUsed = true;
    return {
      memory,
      parts: partsOf(memory, bottom),
      globals: this.globals.map(({ value }) => value),
    };
  }

  /**
   * Returns to the initial state, which is much faster than creating an instance, and repeats the
   * steps in `log`. Later steps are added to it.
   */
  load({ memory, parts, globals }: Image, log: InputLog): void {
    const top = this.hasCrashed ? this.memory.length : this.isUsed ? this.exports.top() >>> 0 : 0;
    const end = memory.length;
    const missing = end - this.memory.length;
    if (missing > 0) this.exports.memory.grow(Math.ceil(missing / PAGE));
    const view = this.memory;
    if (!this.isUsed) view.set(memory.subarray(0, parts[0]!.from));
    for (const { from, to, content } of parts) {
      if (content !== null) view.set(content, from);
      else if (view.compare(ZEROS, 0, to - from, from, to) !== 0) this.clear(from, to);
    }
    if (this.hasCrashed) this.clear(end, top);
    else if (top > end) view.fill(0, end, top);
    for (const [i, global] of this.globals.entries()) global.value = globals[i]!;
    this.capacity = 0;
    this.isUsed = true;
    this.hasCrashed = false;
    this.log = log;
    log.replay(
      (data) => this.write('', data),
      (...numbers) => this.call(...numbers),
    );
    this.wasi.takeOutput();
  }

  /** Writes only to the pieces that are not zero, so that the others stay unmapped. */
  private clear(from: number, to: number): void {
    const { view } = this;
    for (let at = from; at < to; at += PIECE_BYTES) {
      const end = Math.min(to, at + PIECE_BYTES);
      if (view.compare(ZEROS, 0, end - at, at, end) !== 0) view.fill(0, at, end);
    }
  }

  /** Returns the address of the step's header. The guest gets `prefix` followed by `data`. Throws GoCrash. */
  step(
    kind: number,
    a: number,
    b: number,
    prefix: string,
    data: Uint8Array,
    nowUs: Us,
    seed: number,
  ): number {
    const size = prefix === '' && data.length === 0 ? 0 : this.write(prefix, data);
    const nowNs = nowUs * 1000;
    const at = this.call(kind, a, b, size, nowNs, seed);
    const whole = prefix === '' ? data : new Uint8Array(this.buffer, this.address, size);
    this.log.add(whole, kind, a, b, nowNs, seed);
    return at;
  }

  /** Makes later steps pause and order their goroutines in another way, unless `variant` is 0. */
  varyPauses(variant = 0): void {
    if (variant !== 0) this.step(VARIANT, variant, 0, '', new Uint8Array(), 0, 0);
  }

  /** Groups the user's goroutines by where they wait. */
  waits(isHelper?: Symbols['isHelper']): readonly string[] {
    return describeWaits(this.inspect(STACKS), this.program.names, isHelper);
  }

  /** Returns the actions of the last step, if it was traced. */
  trace(): string {
    return this.inspect(TRACE);
  }

  /** Returns the file, the line and the function of a return address, each on a line. */
  readonly frame = (address: number): string => this.inspect(FRAME, address);

  /** Runs an input that changes nothing, and whose only output is a text. */
  protected inspect(kind: number, a = 0): string {
    const at = this.call(kind, a, 0, 0, 0, 0);
    const end = at + this.numbers.getFloat64(at, true);
    return this.view.toString('utf8', at + HEADER_BYTES + RECORD_BYTES, end);
  }

  /** Fills the input buffer, and returns the number of bytes. */
  private write(prefix: string, data: Uint8Array): number {
    // A UTF-16 unit takes at most three bytes.
    this.reserve(3 * prefix.length + data.length);
    const { memory, address } = this;
    const size = prefix === '' ? 0 : memory.write(prefix, address);
    memory.set(data, address + size);
    return size + data.length;
  }

  private call(
    kind: number,
    a: number,
    b: number,
    size: number,
    nowNs: number,
    seed: number,
  ): number {
    this.random = seed;
    try {
      const at = this.exports.step(kind, a, b, size, nowNs, seed) >>> 0;
      void this.memory;
      return at;
    } catch (error) {
      this.hasCrashed = true;
      throw toGoCrash(this.wasi.takeOutput(), error, this.program.names);
    }
  }

  private reserve(size: number): void {
    if (size <= this.capacity) return;
    this.capacity = Math.max(4096, 2 * size);
    this.address = this.exports.input(this.capacity) >>> 0;
  }
}

function partsOf(memory: Uint8Array, bottom: number): Image['parts'] {
  const parts: { readonly from: number; to: number; readonly isZero: boolean }[] = [];
  for (let from = bottom - (bottom % BLOCK_BYTES); from < memory.length; from += BLOCK_BYTES) {
    const to = Math.min(memory.length, from + BLOCK_BYTES);
    const isZero = ZEROS.compare(memory, from, to, 0, to - from) === 0;
    const last = parts.at(-1);
    if (last?.isZero === isZero && !(isZero && to - last.from > ZEROS.length)) last.to = to;
    else parts.push({ from, to, isZero });
  }
  return parts.map(({ from, to, isZero }) => ({
    from,
    to,
    content: isZero ? null : memory.subarray(from, to),
  }));
}
