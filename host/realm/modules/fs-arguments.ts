/**
 * Checks and converts the arguments of `fs` as Node does. Each start of a server that uses `Buffer`
 * must load it, so ASCII text is converted without it.
 */
import { OPEN, type Bytes } from '../../../sim/files/syscalls.ts';
import { bytesIn, fillWith } from '../bytes.ts';
import { abortError, invalidType, withCode } from '../node-errors.ts';

export interface Options {
  readonly encoding?: string | null | undefined;
  readonly flag?: unknown;
  readonly mode?: unknown;
  readonly flush?: boolean;
  readonly signal?: AbortSignal;
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly withFileTypes?: boolean;
  readonly bigint?: boolean;
  readonly throwIfNoEntry?: boolean;
}

const invalidValue = (name: string, value: unknown): TypeError =>
  withCode(
    new TypeError(`The argument '${name}' is invalid. Received ${String(value)}`),
    'ERR_INVALID_ARG_VALUE',
  );

export function requireInteger(
  name: string,
  value: unknown,
  least: number,
  most = Number.MAX_SAFE_INTEGER,
): number {
  if (typeof value !== 'number') throw invalidType(name, 'of type number');
  if (Number.isInteger(value) && value >= least && value <= most) return value;
  const text = `The value of "${name}" is out of range. It must be an integer from ${least} to ${most}. Received ${value}`;
  throw withCode(new RangeError(text), 'ERR_OUT_OF_RANGE');
}

export const fdOf = (fd: unknown): number => requireInteger('fd', fd, 0, 0x7fffffff);

/** Takes a number or octal digits. */
export function modeOf(given: unknown): number {
  if (typeof given !== 'string') return requireInteger('mode', given, 0, 0xffffffff) & 0o7777;
  if (!/^[0-7]+$/.test(given)) throw invalidValue('mode', given);
  return parseInt(given, 8) & 0o7777;
}

/** Takes a date or seconds, and returns milliseconds. */
export function timeOf(given: unknown): number {
  const ms = given instanceof Date ? given.getTime() : Number(given ?? NaN) * 1_000;
  if (!Number.isFinite(ms)) throw invalidType('time', 'a Date or a time in seconds');
  return ms;
}

export const isUtf8 = (encoding: unknown): boolean => encoding === 'utf8' || encoding === 'utf-8';
const NOT_ASCII = /[\u0080-\uffff]/;

/** A string stands for the encoding. Throws if the signal has been aborted. */
export function optionsOf(given: unknown): Options {
  if (typeof given === 'string') return optionsOf({ encoding: given });
  if (given == null || typeof given === 'function') return {};
  if (typeof given !== 'object') throw invalidType('options', 'of type string or object');
  const { encoding, signal } = given as Options;
  if (encoding && !/^(?:utf-?8|latin1|buffer)$/.test(encoding) && !Buffer.isEncoding(encoding)) {
    throw invalidValue('encoding', encoding);
  }
  if (signal?.aborted === true) throw abortError(signal);
  return given;
}

export function viewOf(name: string, given: unknown): Uint8Array {
  if (!ArrayBuffer.isView(given)) throw invalidType(name, 'a Buffer, a TypedArray or a DataView');
  return new Uint8Array(given.buffer, given.byteOffset, given.byteLength);
}

/** `data` is a string or a view. */
export function bytesOf(data: unknown, encoding?: string | null): Bytes {
  if (typeof data !== 'string') return bytesIn(viewOf('data', data));
  if ((!encoding || isUtf8(encoding) || encoding === 'latin1') && !NOT_ASCII.test(data))
    return data;
  return bytesIn(Buffer.from(data, (encoding || 'utf8') as BufferEncoding));
}

/** Returns a Buffer unless there is an encoding. */
export function decode(bytes: Bytes, encoding: Options['encoding']): string | Buffer {
  if (encoding === 'latin1' || (isUtf8(encoding) && !NOT_ASCII.test(bytes))) return bytes;
  const buffer = fillWith(Buffer.alloc(bytes.length), bytes);
  return !encoding || encoding === 'buffer' ? buffer : buffer.toString(encoding as BufferEncoding);
}

/** Takes a string, bytes or a file URL. */
export function pathOf(given: unknown): string {
  let path = given;
  const url = given as Partial<URL> | null | undefined;
  if (given instanceof Uint8Array) path = decode(bytesIn(given), 'utf8');
  else if (typeof url?.href === 'string') {
    if (url.protocol !== 'file:') {
      throw withCode(new TypeError('The URL must be of scheme file'), 'ERR_INVALID_URL_SCHEME');
    }
    path = decodeURIComponent(url.pathname!);
  }
  if (typeof path !== 'string') throw invalidType('path', 'a string, a Buffer or a URL');
  if (path.includes('\0')) throw invalidValue('path', JSON.stringify(path));
  return path;
}

export function flagsOf(given: unknown): number {
  if (typeof given === 'number') return given;
  if (typeof given !== 'string' || !/^(?:[rwa]|[wa]x|x[wa]|[ra]s|s[ra])\+?$/.test(given)) {
    throw invalidValue('flags', given);
  }
  const has = (letter: string, flags: number): number => (given.includes(letter) ? flags : 0);
  return (
    (has('+', OPEN.O_RDWR) || (given.includes('r') ? OPEN.O_RDONLY : OPEN.O_WRONLY)) |
    has('w', OPEN.O_CREAT | OPEN.O_TRUNC) |
    has('a', OPEN.O_CREAT | OPEN.O_APPEND) |
    has('x', OPEN.O_EXCL) |
    has('s', OPEN.O_SYNC)
  );
}

/**
 * Reads the arguments that follow the buffer of `read` and `write`: an offset, a length and a position,
 * or an object with these. Returns that part of the buffer, and the position.
 */
export function rangeOf(buffer: unknown, args: readonly unknown[]): [Uint8Array, unknown] {
  const view = viewOf('buffer', buffer);
  const [first] = args;
  const { offset, length, position } =
    typeof first === 'object' && first !== null
      ? (first as Record<string, unknown>)
      : { offset: first, length: args[1], position: args[2] };
  const start = requireInteger('offset', offset ?? 0, 0, view.length);
  const count = requireInteger('length', length ?? view.length - start, 0, view.length - start);
  return [view.subarray(start, start + count), position];
}

/** Anything but a natural number stands for the position of the descriptor, which is null. */
export function positionOf(given: unknown): number | null {
  const position = typeof given === 'bigint' ? Number(given) : (given as number);
  return Number.isSafeInteger(position) && position >= 0 ? position : null;
}
