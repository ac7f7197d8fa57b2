/**
 * An instance of a compiled solution, which runs one server at a time. guest/host/step.go is the
 * other side of its interface.
 */
import type { Us } from '../../contract/peer.ts';
import {
  Instance,
  Module,
  type WasmGlobal,
  type WasmMemory,
  type WasmModule,
} from '../../host/wasm/module/web-assembly.ts';
import { WASI } from '../../host/wasm/module/program.ts';
import { Wasi } from '../../host/wasm/wasi.ts';
import type { LabCommand, StateResult } from '../api/api.ts';
import type { GuestInput, GuestOutput, Reading } from '../api/guest.ts';
import { InputLog, type Step } from './input-log.ts';
import { toGoCrash, type FileNames } from './stacks.ts';

/** The inputs, in the order of step.go. */
const IN = {
  boot: 0,
  advance: 1,
  request: 2,
  reply: 3,
  start: 4,
  taken: 5,
  snapshot: 6,
  condInstall: 7,
  observe: 8,
  watch: 9,
  fields: 10,
  stacks: 11,
  trace: 12,
  frame: 13,
} as const;

/** Added to an input whose actions are to be recorded. */
const TRACED = 256;

/** The outputs, in the order of step.go. */
const OUT = {
  call: 0,
  reply: 1,
  state: 2,
  snapshot: 3,
  stored: 4,
  applyCommand: 5,
  applySnapshot: 6,
  booted: 7,
  started: 8,
  captured: 9,
  installed: 10,
  status: 11,
  reading: 12,
  text: 13,
  warning: 14,
} as const;

const [START_STRING, START_ALONE] = [1, 2];
const [HEADER_BYTES, RECORD_BYTES] = [32, 24];
const SLAB_BYTES = 16_384;
const PAGE = 65_536;
/** An image is divided into blocks, and its zeros are checked in runs of at most this size. */
const [BLOCK_BYTES, ZEROS] = [4_096, Buffer.alloc(131_072)];
const PIECE_BYTES = 32_768;
const NO_BYTES = new Uint8Array();
const NO_OUTPUTS: readonly GuestOutput[] = [];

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

/** What a step reports besides its outputs. */
export interface Observed {
  nowUs: Us;
  nextUs: Us;
  status: StateResult;
  isBlocked: boolean;
  reading: Reading | null;
}

export class Machine {
  readonly wasi: Wasi;
  private readonly program: GoProgram;
  private readonly exports: Exports;
  private readonly globals: readonly WasmGlobal[];
  private view = Buffer.alloc(0);
  private buffer: ArrayBufferLike = this.view.buffer;
  private numbers = new DataView(this.buffer);
  private log = new InputLog();
  /** The guest's input buffer. */
  private address = 0;
  private capacity = 0;
  /** Whether the memory may differ from the image's. */
  private isUsed = false;
  /** After a crash, the runtime's stack pointer and locks are in an unknown state. */
  private hasCrashed = false;
  private text = '';
  /** The names of the methods that have been called, with their bytes. */
  private readonly methods: { readonly name: string; readonly bytes: Uint8Array }[] = [];
  private slab = new ArrayBuffer(0);
  private slabUsed = 0;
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

  /** Runs one step, and updates `observed`. Throws GoCrash. */
  run(
    input: GuestInput,
    nowUs: Us,
    seed: number,
    observed: Observed,
    isTraced: boolean,
  ): readonly GuestOutput[] {
    let a = 0;
    let b = 0;
    let data: Uint8Array = NO_BYTES;
    let prefix = '';
    switch (input.kind) {
      case 'boot': {
        const { state, snapshot, watch } = input;
        if (watch !== null) {
          const { vote, log, offset, term, command, index, shift } = watch;
          this.step(
            IN.watch,
            shift,
            0,
            [vote, log, offset, term, command, index].join('\n'),
            NO_BYTES,
            0,
            0,
          );
        }
        const head = new Uint8Array(Uint32Array.of(input.pausesPerMille, state.length).buffer);
        [a, b, data] = [input.me, input.servers, Buffer.concat([head, state, snapshot])];
        break;
      }
      case 'request':
        prefix = input.method;
        a = input.id;
        b = Buffer.byteLength(prefix);
        data = input.body as Uint8Array;
        break;
      case 'reply':
        a = input.id;
        data = (input.body as Uint8Array | null) ?? NO_BYTES;
        break;
      case 'start':
        b = input.isAlone ? START_ALONE : 0;
        if (typeof input.command === 'number') a = input.command;
        else [b, prefix] = [b | START_STRING, input.command];
        break;
      case 'snapshot':
        [a, data] = [input.index, input.data];
        break;
      case 'condInstall':
        [a, b, data] = [input.term, input.index, input.data];
        break;
      default:
    }
    const at = this.step(IN[input.kind] + (isTraced ? TRACED : 0), a, b, prefix, data, nowUs, seed);
    const { numbers } = this;
    observed.nextUs = Math.ceil(numbers.getFloat64(at + 8, true) / 1000);
    observed.nowUs = Math.floor(numbers.getFloat64(at + 16, true) / 1000);
    observed.isBlocked = numbers.getFloat64(at + 24, true) !== 0;
    return this.outputs(at, observed);
  }

  /**
   * Returns the server's fields as JSON, the stacks of all goroutines, the trace of the last step, or
   * the frame of a return address.
   */
  inspect(what: 'fields' | 'stacks' | 'trace' | 'frame', observed: Observed, address = 0): string {
    this.outputs(this.call(IN[what], address, 0, 0, 0, 0), observed);
    return this.text;
  }

  /** Returns the address of the step's header. The guest gets `prefix` followed by `data`. */
  private step(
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
    this.log.add(this.buffer, this.address, kind, a, b, size, nowNs, seed);
    return at;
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

  private outputs(header: number, observed: Observed): readonly GuestOutput[] {
    const { memory, numbers } = this;
    const last = header + numbers.getFloat64(header, true);
    if (last === header + HEADER_BYTES) return NO_OUTPUTS;
    const outputs: GuestOutput[] = [];
    let state: Uint8Array | null = null;
    let snapshot: Uint8Array | null = null;
    for (let at = header + HEADER_BYTES; at < last;) {
      const a = numbers.getFloat64(at + 8, true);
      const b = numbers.getFloat64(at + 16, true);
      const from = at + RECORD_BYTES;
      const to = from + numbers.getUint32(at + 4, true);
      switch (numbers.getUint32(at, true)) {
        case OUT.call: {
          const split = from + 4 + numbers.getUint32(from, true);
          const method = this.methodAt(from + 4, split);
          outputs.push({ kind: 'call', id: a, to: b, method, body: this.copy(split, to) });
          break;
        }
        case OUT.reply:
          outputs.push({ kind: 'reply', id: a, body: this.copy(from, to) });
          break;
        case OUT.state:
          state = new Uint8Array(this.buffer, a, b);
          break;
        case OUT.snapshot:
          snapshot = this.copy(from, to);
          break;
        case OUT.stored:
          outputs.push({ kind: 'store', state, snapshot });
          state = snapshot = null;
          break;
        case OUT.applyCommand: {
          const command = from === to ? b : toCommand(memory.toString('utf8', from, to));
          const message = { commandValid: true, snapshotValid: false, commandIndex: a, command };
          outputs.push({ kind: 'apply', message });
          break;
        }
        case OUT.applySnapshot: {
          const content = { snapshot: this.copy(from, to), snapshotIndex: a, snapshotTerm: b };
          const message = { commandValid: false, snapshotValid: true, ...content };
          outputs.push({ kind: 'apply', message });
          break;
        }
        case OUT.booted:
          outputs.push({ kind: 'booted' });
          break;
        case OUT.started: {
          const result = { index: a, term: b, isLeader: memory[from + 4] === 1 };
          outputs.push({ kind: 'started', number: numbers.getUint32(from, true), result });
          break;
        }
        case OUT.captured:
          outputs.push({ kind: 'captured' });
          break;
        case OUT.installed:
          outputs.push({ kind: 'installed', agrees: a === 1 });
          break;
        case OUT.status:
          if (a !== observed.status.term || (b === 1) !== observed.status.isLeader)
            observed.status = { term: a, isLeader: b === 1 };
          break;
        case OUT.reading:
          observed.reading = JSON.parse(memory.toString('utf8', from, to)) as Reading;
          break;
        case OUT.text:
          this.text = memory.toString('utf8', from, to);
          break;
        case OUT.warning:
          outputs.push({ kind: 'warning', text: memory.toString('utf8', from, to) });
      }
      at = to;
    }
    return outputs;
  }

  private methodAt(from: number, to: number): string {
    const { view } = this;
    for (const { name, bytes } of this.methods) {
      let same = 0;
      while (same < bytes.length && bytes[same] === view[from + same]) same++;
      if (same === bytes.length && same === to - from) return name;
    }
    const name = view.toString('utf8', from, to);
    this.methods.push({ name, bytes: Buffer.from(name) });
    return name;
  }

  /** Copies share a buffer, because allocating one costs more than a step. */
  private copy(from: number, to: number): Uint8Array {
    const size = to - from;
    if (this.slabUsed + size > this.slab.byteLength) {
      this.slab = new ArrayBuffer(Math.max(SLAB_BYTES, size));
      this.slabUsed = 0;
    }
    const copied = new Uint8Array(this.slab, this.slabUsed, size);
    copied.set(new Uint8Array(this.buffer, from, size));
    this.slabUsed += size;
    return copied;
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

/** A value that no test proposes, such as nil, becomes a text that shows it. */
function toCommand(json: string): LabCommand {
  const value: unknown = JSON.parse(json);
  if (typeof value === 'number' || typeof value === 'string') return value;
  return value === null ? '<nil>' : json;
}
