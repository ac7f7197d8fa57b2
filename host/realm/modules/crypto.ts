/** Node's `crypto` for guests: common hashes, and random values that come from the run's seed. */
import { md5, sha1 } from '@noble/hashes/legacy.js';
import { sha256, sha512 } from '@noble/hashes/sha2.js';

type Callback<T> = (error: null, value: T) => void;

export const webcrypto = globalThis.crypto;
export const randomUUID = (): string => webcrypto.randomUUID();
export const getRandomValues = <T extends Uint8Array | Uint32Array>(array: T): T =>
  webcrypto.getRandomValues(array);

/** Returns `value`, or passes it to `callback` later if there is one. */
function deliver<T>(value: T, callback: Callback<T> | undefined): T | undefined {
  if (callback === undefined) return value;
  process.nextTick(callback, null, value);
  return undefined;
}

export function randomFillSync<T extends ArrayBufferView>(view: T, offset = 0, size?: number): T {
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  getRandomValues(bytes.subarray(offset, size === undefined ? undefined : offset + size));
  return view;
}

export function randomBytes(size: number, callback?: Callback<Buffer>): Buffer | undefined {
  return deliver(getRandomValues(Buffer.alloc(size)), callback);
}

/** Takes `[min, ]max[, callback]`. The result is less than `max`. */
export function randomInt(...args: (number | Callback<number>)[]): number | undefined {
  const bounds = args.filter((each) => typeof each === 'number');
  const [min = 0, max = NaN] = bounds.length === 1 ? [0, ...bounds] : bounds;
  if (!Number.isSafeInteger(min) || !Number.isSafeInteger(max) || max <= min) {
    throw new RangeError(`randomInt needs integers with min < max, but got ${min} and ${max}`);
  }
  const [high, low] = getRandomValues(new Uint32Array(2));
  const value = min + (((high! >>> 11) * 2 ** 32 + low!) % (max - min));
  return deliver(
    value,
    args.find((each) => typeof each === 'function'),
  );
}

interface Hash {
  update(data: string | Uint8Array, encoding?: BufferEncoding): Hash;
  digest(encoding?: BufferEncoding): Buffer | string;
}

export function createHash(algorithm: string): Hash {
  const name = algorithm.toLowerCase().replace('-', '');
  const state = new Map(Object.entries({ md5, sha1, sha256, sha512 })).get(name)?.create();
  if (state === undefined) {
    throw new RangeError(`a realm has no hash ${algorithm}; replace \`crypto\` through \`stubs\``);
  }
  return {
    update(data, encoding) {
      state.update(typeof data === 'string' ? Buffer.from(data, encoding) : data);
      return this;
    },
    digest(encoding) {
      const bytes = Buffer.from(state.digest());
      if (encoding !== 'base64url') return encoding ? bytes.toString(encoding) : bytes;
      // The package `buffer` lacks this encoding.
      return bytes.toString('base64').replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
    },
  };
}
