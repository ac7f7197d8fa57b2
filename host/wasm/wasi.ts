/**
 * A deterministic stand-in for WASI preview 1, enough for wasi-libc and for the runtimes of Go and
 * Rust. Standard output and error are collected, random bytes come from the simulator, and the
 * clocks advance only while the module sleeps. There are no files, sockets or environment variables.
 */

/** What the stubs need from the instance. */
export interface Guest {
  /** Returns its memory at this moment. */
  bytes(): Uint8Array;
  /** Returns 32 random bits. */
  random(): number;
  /** Ends the current call with an error. */
  exit(code: number): never;
}

type Stub = (...args: never[]) => number;

const SUCCESS = 0;
const EBADF = 8;
const EINVAL = 28;
const ENOSYS = 52;
const ESPIPE = 70;

const STDIN = 0;
const STDERR = 2;
const CHARACTER_DEVICE = 2;
const RIGHT_TO_READ = 1n << 1n;
const RIGHT_TO_WRITE = 1n << 6n;

/** 2000-01-01 UTC, at which every clock starts. Go's runtime rejects a clock that reads 0. */
const EPOCH_NS = 946_684_800_000_000_000n;
const CLOCK_EVENT = 0;
const ABSOLUTE_TIME = 1;
const SUBSCRIPTION_SIZE = 48;
const EVENT_SIZE = 32;

/** The only argument, because programs expect their own name. */
const PROGRAM_NAME = new TextEncoder().encode('server\0');

/** The output of one call is cut to this many characters at each end. */
const KEPT_CHARACTERS = 65_536;

export class Wasi {
  /** The total time that the module has slept. It is part of the instance's state. */
  sleptNs = 0n;
  readonly #guest: Guest;
  readonly #decoder = new TextDecoder();
  #output = '';

  constructor(guest: Guest) {
    this.#guest = guest;
  }

  /** Returns and clears what the module has written to standard output and error. */
  takeOutput(): string {
    const output = this.#output;
    this.#output = '';
    return output;
  }

  /** Returns the functions `names`. One that is not modelled returns an error code. */
  imports(names: readonly string[]): Readonly<Record<string, Stub>> {
    const stubs = new Map(Object.entries(this.#stubs()));
    return Object.fromEntries(names.map((name) => [name, stubs.get(name) ?? failing(name)]));
  }

  // Addresses arrive as signed integers, hence `>>> 0`.
  #stubs(): Readonly<Record<string, Stub>> {
    const guest = this.#guest;
    return {
      args_sizes_get: (count: number, size: number) => {
        this.#put32(count, 1);
        return this.#put32(size, PROGRAM_NAME.length);
      },
      args_get: (pointers: number, text: number) => {
        guest.bytes().set(PROGRAM_NAME, text >>> 0);
        return this.#put32(pointers, text);
      },
      environ_sizes_get: (count: number, size: number) => {
        this.#put32(count, 0);
        return this.#put32(size, 0);
      },
      environ_get: () => SUCCESS,
      clock_res_get: (_clock: number, result: number) => this.#put64(result, 1n),
      clock_time_get: (_clock: number, _precision: bigint, result: number) =>
        this.#put64(result, EPOCH_NS + this.sleptNs),
      poll_oneoff: (subscriptions: number, events: number, count: number, result: number) =>
        this.#poll(subscriptions >>> 0, events >>> 0, count >>> 0, result),
      random_get: (address: number, length: number) => {
        const memory = this.#memory();
        for (let i = 0, word = 0; i < length >>> 0; i++, word >>>= 8) {
          if (i % 4 === 0) word = guest.random();
          memory.setUint8((address >>> 0) + i, word);
        }
        return SUCCESS;
      },
      fd_write: (file: number, vectors: number, count: number, result: number) =>
        isStandard(file) && file !== STDIN
          ? this.#put32(result, this.#write(vectors >>> 0, count >>> 0))
          : EBADF,
      fd_read: (file: number, _vectors: number, _count: number, result: number) =>
        file === STDIN ? this.#put32(result, 0) : EBADF,
      // A terminal, so that libc flushes standard output at each newline.
      fd_fdstat_get: (file: number, result: number) => {
        if (!isStandard(file)) return EBADF;
        this.#put64(result, BigInt(CHARACTER_DEVICE));
        this.#put64(result + 8, file === STDIN ? RIGHT_TO_READ : RIGHT_TO_WRITE);
        return this.#put64(result + 16, 0n);
      },
      fd_fdstat_set_flags: (file: number) => (isStandard(file) ? SUCCESS : EBADF),
      fd_close: (file: number) => (isStandard(file) ? SUCCESS : EBADF),
      fd_seek: (file: number) => (isStandard(file) ? ESPIPE : EBADF),
      sched_yield: () => SUCCESS,
      proc_exit: (code: number) => guest.exit(code),
    };
  }

  /** Collects the buffers of an I/O vector, and returns their total length. */
  #write(vectors: number, count: number): number {
    const memory = this.#memory();
    let total = 0;
    for (let at = vectors; at < vectors + 8 * count; at += 8) {
      const length = memory.getUint32(at + 4, true);
      const bytes = new Uint8Array(memory.buffer, memory.getUint32(at, true), length);
      this.#output += this.#decoder.decode(bytes, { stream: true });
      total += length;
    }
    const output = this.#output;
    if (output.length > 4 * KEPT_CHARACTERS) {
      const [head, tail] = [output.slice(0, KEPT_CHARACTERS), output.slice(-KEPT_CHARACTERS)];
      this.#output = `${head}\n(output omitted)\n${tail}`;
    }
    return total;
  }

  /** Reports the first subscription to become ready. A file is ready at once, with an error. */
  #poll(subscriptions: number, events: number, count: number, result: number): number {
    if (count === 0) return EINVAL;
    const memory = this.#memory();
    const waitNs = (at: number): bigint => {
      if (memory.getUint8(at + 8) !== CLOCK_EVENT) return 0n;
      const isAbsolute = (memory.getUint16(at + 40, true) & ABSOLUTE_TIME) !== 0;
      const ns = memory.getBigUint64(at + 24, true) - (isAbsolute ? EPOCH_NS + this.sleptNs : 0n);
      return ns > 0n ? ns : 0n;
    };
    let first = subscriptions;
    for (let i = 1; i < count; i++) {
      const at = subscriptions + SUBSCRIPTION_SIZE * i;
      if (waitNs(at) < waitNs(first)) first = at;
    }
    this.sleptNs += waitNs(first);
    const [userData, type] = [memory.getBigUint64(first, true), memory.getUint8(first + 8)];
    this.#guest.bytes().fill(0, events, events + EVENT_SIZE);
    memory.setBigUint64(events, userData, true);
    memory.setUint16(events + 8, type === CLOCK_EVENT ? SUCCESS : EBADF, true);
    memory.setUint8(events + 10, type);
    return this.#put32(result, 1);
  }

  #memory(): DataView {
    return new DataView(this.#guest.bytes().buffer);
  }

  #put32(address: number, value: number): typeof SUCCESS {
    this.#memory().setUint32(address >>> 0, value, true);
    return SUCCESS;
  }

  #put64(address: number, value: bigint): typeof SUCCESS {
    this.#memory().setBigUint64(address >>> 0, value, true);
    return SUCCESS;
  }
}

function isStandard(file: number): boolean {
  return file >= STDIN && file <= STDERR;
}

/** Returns a stub for a function that is not modelled. */
function failing(name: string): Stub {
  const code = /^(?:fd|path)_/.test(name) ? EBADF : ENOSYS;
  return () => code;
}
