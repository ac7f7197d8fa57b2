/**
 * An instance of QuickJS, a JavaScript engine compiled to WebAssembly (npm quickjs-wasi), in which
 * a guest's entire state is bytes. All machines of a guest are set up identically, so one machine's
 * memory can be loaded into another.
 */
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import type * as QuickJsWasi from 'quickjs-wasi';
import type { JSValueHandle, QuickJS } from 'quickjs-wasi';
import { RaftSimError } from '../../lib/errors.ts';
import { MISSING_GLOBAL, type MissingHook } from './realm.ts';

export interface Engine {
  readonly library: Pick<typeof QuickJsWasi, 'Intrinsics' | 'QuickJS'>;
  /** The engine's WebAssembly module. */
  readonly binary: Uint8Array;
}

interface Memory {
  readonly buffer: ArrayBuffer;
}

/**
 * The limit on interrupt polls per step. QuickJS polls every few thousand operations, so this is
 * about one second.
 */
const MAX_POLLS = 5_000;

export class Machine {
  /** Supplies the current guest with random numbers from 0 to 2^32 - 1. */
  word: () => number = () => 0;
  private polls = 0;
  private vm!: QuickJS;
  private memory!: Memory;
  private tellHandle!: JSValueHandle;
  private takeHandle!: JSValueHandle;
  private nothing!: JSValueHandle;

  static async create({ library, binary }: Engine, missing?: MissingHook): Promise<Machine> {
    const machine = new Machine();
    const { ALL, WEAK_REF } = library.Intrinsics;
    const vm = await library.QuickJS.create({
      wasm: binary,
      wasi: (memory: Memory) => {
        machine.memory = memory;
        return { clock_time_get: zeroes(memory, 2, 8), random_get: zeroes(memory, 0) };
      },
      // Weak references would expose the timing of garbage collection.
      intrinsics: (ALL & ~WEAK_REF) >>> 0,
      timezoneOffset: 0,
      interruptHandler: () => ++machine.polls > MAX_POLLS,
    });
    machine.vm = vm;
    machine.nothing = vm.undefined;
    const word = vm.newFunction('raftSimWord', () => vm.newNumber(machine.word()));
    vm.setProp(vm.global, 'raftSimWord', word);
    if (missing !== undefined) {
      const hook = vm.newFunction(MISSING_GLOBAL, (...args) =>
        vm.newString(missing(...(args.map((each) => each.toString()) as Parameters<MissingHook>))),
      );
      vm.setProp(vm.global, MISSING_GLOBAL, hook);
    }
    machine.tellHandle = vm.evalCode('(text) => raftSim.tell(text)');
    machine.takeHandle = vm.evalCode('() => raftSim.take()');
    return machine;
  }

  /** Runs a script. Throws what it throws. */
  run(script: string, path: string): void {
    this.within(() => {
      this.vm.evalCode(script, path).dispose();
      this.vm.executePendingJobs();
    });
  }

  /** Passes an input to the guest, runs its pending promise jobs, and returns its output. */
  tell(text: string): string {
    const { vm, nothing } = this;
    return this.within(() => {
      const said = vm.newString(text);
      vm.callFunction(this.tellHandle, nothing, said).dispose();
      said.dispose();
      vm.executePendingJobs();
      const taken = vm.callFunction(this.takeHandle, nothing);
      const answer = taken.toString();
      taken.dispose();
      return answer;
    });
  }

  /** The limit counts operations rather than time, so an endless loop fails deterministically. */
  private within<T>(work: () => T): T {
    this.polls = 0;
    try {
      return work();
    } catch (cause) {
      if (this.polls <= MAX_POLLS) throw cause;
      throw new Error('still running after millions of operations in one step', { cause });
    }
  }

  /** A live view of the machine's memory. */
  get bytes(): Uint8Array {
    return new Uint8Array(this.memory.buffer);
  }

  /** Grows the memory to at least `size` bytes and returns it. */
  bytesFor(size: number): Uint8Array {
    for (let missing; (missing = size - this.memory.buffer.byteLength) > 0;) {
      this.vm.newArrayBuffer(new Uint8Array(missing)).dispose();
    }
    return this.bytes;
  }
}

/**
 * Creates a WASI function that writes zeros to the address in argument `at`. The length is `size`,
 * or else argument `at + 1`.
 */
function zeroes(memory: Memory, at: number, size?: number) {
  return (...args: (number | bigint)[]): number => {
    const length = size ?? Number(args[at + 1]);
    new Uint8Array(memory.buffer, Number(args[at]), length).fill(0);
    return 0;
  };
}

/** Throws RaftSimError E_USAGE if quickjs-wasi is not installed. */
export async function loadEngine(): Promise<Engine> {
  try {
    const library = await import('quickjs-wasi');
    const file = createRequire(import.meta.url).resolve('quickjs-wasi/quickjs.wasm');
    return { library, binary: await readFile(file) };
  } catch {
    throw new RaftSimError('E_USAGE', {
      source: 'hostRaft',
      path: 'engine',
      found: "'quickjs', and no package quickjs-wasi",
      expected: 'an installed engine',
      hint: 'npm install --save-dev quickjs-wasi',
    });
  }
}
