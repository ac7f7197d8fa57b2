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
} as const;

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
const PAGE = 65_536;
const NO_BYTES = new Uint8Array();
const NO_OUTPUTS: readonly GuestOutput[] = [];

interface Exports {
  readonly memory: WasmMemory;
  _initialize(): void;
  input(size: number): number;
  step(kind: number, a: number, b: number, size: number, nowNs: number, seed: number): number;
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
  /** The memory before this address does not change once the packages are initialised. */
  readonly bottom: number;
  readonly globals: readonly (number | bigint)[];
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
  private numbers = new DataView(this.view.buffer);
  /** The guest's input buffer. */
  private address = 0;
  private capacity = 0;
  /** Whether the memory may differ from the image's. */
  private isUsed = false;
  /** After a crash, the runtime's stack pointer and locks are in an unknown state. */
  private hasCrashed = false;
  private text = '';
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
      this.view = Buffer.from(this.exports.memory.buffer);
      this.numbers = new DataView(this.view.buffer);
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
    return { memory, bottom, globals: this.globals.map(({ value }) => value) };
  }

  /** Returns to the initial state, which is much faster than creating an instance. */
  load({ memory, bottom, globals }: Image): void {
    const top = this.hasCrashed ? this.memory.length : this.isUsed ? this.exports.top() >>> 0 : 0;
    const end = memory.length;
    const from = this.isUsed ? bottom : 0;
    const missing = end - this.memory.length;
    if (missing > 0) this.exports.memory.grow(Math.ceil(missing / PAGE));
    this.memory.set(memory.subarray(from), from);
    if (top > end) this.memory.fill(0, end, top);
    for (const [i, global] of this.globals.entries()) global.value = globals[i]!;
    this.wasi.takeOutput();
    this.capacity = 0;
    this.isUsed = true;
    this.hasCrashed = false;
  }

  /** Runs one step, and updates `observed`. Throws GoCrash. */
  run(input: GuestInput, nowUs: Us, seed: number, observed: Observed): readonly GuestOutput[] {
    this.random = seed;
    let [a, b] = [0, 0];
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
        [a, b, data] = [input.id, Buffer.byteLength(prefix), input.body as Uint8Array];
        break;
      case 'reply':
        [a, data] = [input.id, (input.body as Uint8Array | null) ?? NO_BYTES];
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
    const at = this.step(IN[input.kind], a, b, prefix, data, nowUs, seed);
    const { numbers } = this;
    observed.nextUs = Math.ceil(numbers.getFloat64(at + 8, true) / 1000);
    observed.nowUs = Math.floor(numbers.getFloat64(at + 16, true) / 1000);
    observed.isBlocked = numbers.getFloat64(at + 24, true) !== 0;
    return this.outputs(at, observed);
  }

  /** Returns the server's fields as JSON, or the stacks of all goroutines. */
  inspect(what: 'fields' | 'stacks', observed: Observed): string {
    this.outputs(this.step(IN[what], 0, 0, '', NO_BYTES, 0, 0), observed);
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
    try {
      let size = 0;
      if (prefix !== '' || data.length > 0) {
        // A UTF-16 unit takes at most three bytes.
        this.reserve(3 * prefix.length + data.length);
        if (prefix !== '') size = this.memory.write(prefix, this.address);
        this.memory.set(data, this.address + size);
        size += data.length;
      }
      const at = this.exports.step(kind, a, b, size, nowUs * 1000, seed) >>> 0;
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
          let split = from;
          while (memory[split] !== 0) split++;
          const method = memory.toString('utf8', from, split);
          outputs.push({ kind: 'call', id: a, to: b, method, body: this.copy(split + 1, to) });
          break;
        }
        case OUT.reply:
          outputs.push({ kind: 'reply', id: a, body: this.copy(from, to) });
          break;
        case OUT.state:
          state = new Uint8Array(memory.buffer, from, to - from);
          break;
        case OUT.snapshot:
          snapshot = this.copy(from, to);
          break;
        case OUT.stored:
          outputs.push({ kind: 'store', state, snapshot });
          state = snapshot = null;
          break;
        case OUT.applyCommand: {
          const command = toCommand(memory.toString('utf8', from, to));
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

  /** Small copies share Node's pool, because allocating a buffer costs more than a step. */
  private copy(from: number, to: number): Uint8Array {
    const pooled = Buffer.allocUnsafe(to - from);
    this.view.copy(pooled, 0, from, to);
    return new Uint8Array(pooled.buffer, pooled.byteOffset, pooled.length);
  }
}

/** A value that no test proposes, such as nil, becomes a text that shows it. */
function toCommand(json: string): LabCommand {
  const value: unknown = JSON.parse(json);
  if (typeof value === 'number' || typeof value === 'string') return value;
  return value === null ? '<nil>' : json;
}
