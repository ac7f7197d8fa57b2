/** Deterministic replacements for the globals `crypto` and `process` in a realm. */
import type { Callback } from './event-loop.ts';
import { requireFunction } from './node-errors.ts';

interface Ids {
  getRandomValues<T extends ArrayBufferView | null>(array: T): T;
  randomUUID(): string;
}

/**
 * Creates the subset of `crypto` that packages use for IDs. `word` supplies random numbers from 0
 * to 2^32 - 1.
 */
export function createCrypto(word: () => number): Ids {
  function getRandomValues<T extends ArrayBufferView | null>(array: T): T {
    if (array === null) return array;
    const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
    for (let i = 0; i < bytes.length; i++) bytes[i] = word() >>> 24;
    return array;
  }
  function randomUUID(): string {
    const bytes = getRandomValues(new Uint8Array(16));
    // Version 4, variant 1 (RFC 9562 §5.4).
    bytes[6] = (bytes[6]! & 0x0f) | 0x40;
    bytes[8] = (bytes[8]! & 0x3f) | 0x80;
    const digits = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
    const [, a, b, c, d, e] = /(.{8})(.{4})(.{4})(.{4})(.{12})/.exec(digits)!;
    return [a, b, c, d, e].join('-');
  }
  return { getRandomValues, randomUUID };
}

/** Creates the members of `process` that describe an imaginary machine, on which nothing uses any resources. */
export function processConstants(): Record<'cpuUsage' | 'execPath' | 'memoryUsage', unknown> {
  return {
    cpuUsage: () => ({ user: 0, system: 0 }),
    execPath: '/node',
    memoryUsage: () => ({ rss: 0, heapTotal: 0, heapUsed: 0, external: 0, arrayBuffers: 0 }),
  };
}

/** The process of the current server. */
export interface Identity {
  readonly pid: number;
  /** Ends it, even if the class catches the error. */
  readonly end: (error: Error) => void;
}

/**
 * Creates the subset of Node's `process` that a simulated server can have. `soon` schedules a
 * microtask. `identity` returns null while no server is current.
 */
export function createProcess(
  nowMs: () => number,
  soon: (run: () => unknown) => void,
  identity: () => Identity | null,
): object {
  const ending = (name: string) => (): never => {
    const own = identity();
    const error = new Error(`process.${name} was called; to end this server, throw an error`);
    own?.end(error);
    throw error;
  };
  /** Each server is alone on its machine, apart from process 1. */
  const kill = (pid: unknown, signal?: unknown): true => {
    const own = identity();
    if (own !== null && ![own.pid, 0, 1].includes(Number(pid)))
      throw Object.assign(new Error('kill ESRCH'), { errno: -3, code: 'ESRCH', syscall: 'kill' });
    return (own !== null && signal === 0) || ending('kill')();
  };
  const hrtime = ([seconds, nanoseconds] = [0, 0]): [number, number] => {
    const rest = Math.round((nowMs() % 1_000) * 1e6) - nanoseconds;
    const whole = Math.floor(nowMs() / 1_000) - seconds;
    return rest < 0 ? [whole - 1, rest + 1e9] : [whole, rest];
  };
  // A simulated server never receives signals or exit events.
  const listen = (): object => process;
  const process: object = {
    env: {},
    // The main program is none of the guest's modules.
    argv: ['/node', '/raft-sim'],
    execArgv: [],
    arch: 'x64',
    platform: 'linux',
    title: 'node',
    version: '',
    versions: {},
    cwd: () => '/',
    uptime: () => nowMs() / 1_000,
    hrtime: Object.assign(hrtime, { bigint: () => BigInt(Math.round(nowMs() * 1e6)) }),
    nextTick: (run: Callback, ...args: unknown[]) => {
      requireFunction('callback', run);
      soon(() => run(...args));
    },
    on: listen,
    once: listen,
    off: listen,
    addListener: listen,
    removeListener: listen,
    removeAllListeners: listen,
    exit: ending('exit'),
    abort: ending('abort'),
    kill,
  };
  return Object.defineProperty(process, 'pid', {
    get: () => identity()?.pid ?? 1,
    set(value: unknown) {
      Object.defineProperty(process, 'pid', { value, writable: true });
    },
    enumerable: true,
    configurable: true,
  });
}
