/** An instance of a module. Its whole state can be copied and replaced: the memory, and the globals that change. */
import type { PeerConfig } from '../../contract/index.ts';
import { imageOf, layOut, type Image } from './image.ts';
import type { Program } from './module/program.ts';
import {
  Instance,
  type WasmFunction,
  type WasmGlobal,
  type WasmInstance,
  type WasmMemory,
} from './module/web-assembly.ts';
import { failure, textOfAssemblyScript, trapOf } from './trap.ts';

interface Exports {
  readonly memory: WasmMemory;
  readonly buffer: WasmFunction;
  readonly init: WasmFunction;
  readonly step: WasmFunction;
  readonly view: WasmFunction;
  readonly entry: WasmFunction;
}

/** What compilers call the constructors of a module, in those that have any. */
const CONSTRUCTORS = '_initialize';

const PAGE = 65_536;

export class Machine {
  readonly #program: Program;
  #exports: Exports;
  #globals: readonly WasmGlobal[];
  /** The server whose step it takes. */
  #config: PeerConfig | null = null;
  #bytes = new Uint8Array(0);

  /** Starts in the state in which the module begins. Throws a Trap if its constructors fail. */
  constructor(program: Program) {
    this.#program = program;
    [this.#exports, this.#globals] = this.#begin();
    const construct = (this.#exports as unknown as WasmInstance['exports'])[CONSTRUCTORS];
    if (typeof construct !== 'function') return;
    try {
      construct();
    } catch (error) {
      throw trapOf(error);
    }
  }

  /** All of its memory; another object after it has grown. */
  get bytes(): Uint8Array<ArrayBuffer> {
    // An array of memory that has grown since is empty. To ask for the memory itself takes longer.
    if (this.#bytes.length === 0) this.#bytes = new Uint8Array(this.#exports.memory.buffer);
    return this.#bytes;
  }

  /** Calls `init` or `step` with `input`. Returns the address of the effects. Throws a Trap if the module fails. */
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
      throw trapOf(error);
    }
  }

  /** The address of what the server shows. */
  view(): number {
    try {
      return this.#exports.view();
    } catch (error) {
      throw trapOf(error);
    }
  }

  /** The address of the entry at `index`. */
  entry(index: number): number {
    try {
      return this.#exports.entry(index);
    } catch (error) {
      throw trapOf(error);
    }
  }

  /** Its state. `start` is the memory with which the module begins. */
  save(start: Uint8Array): Image {
    const globals = this.#globals.map(({ value }) => value);
    return imageOf(this.bytes, start, globals);
  }

  load(image: Image, start: Uint8Array): void {
    // A memory cannot shrink, and its size is a part of the state.
    if (this.bytes.length > image.size) [this.#exports, this.#globals] = this.#begin();
    const missing = image.size - this.bytes.length;
    if (missing > 0) this.#exports.memory.grow(missing / PAGE);
    layOut(image, start, this.bytes);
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
          const [what, where] = [message, file].map((at) => textOfAssemblyScript(this.bytes, at));
          throw failure(`${what}, at ${where}:${line}`);
        },
      },
    });
    this.#bytes = new Uint8Array(0);
    return [exports as unknown as Exports, globals.map((name) => exports[name] as WasmGlobal)];
  }
}
