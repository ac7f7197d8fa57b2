/**
 * Buffers, Uint8Arrays and bigints outside a realm. Each is in a box such as `{ '<bigint>': '5' }`,
 * which is JSON, so the simulator hashes, freezes, prints and stores it like any other value.
 */
import { bytesIn, fillWith } from './bytes.ts';

const [BUFFER, ARRAY, BIGINT] = ['<Buffer>', '<Uint8Array>', '<bigint>'];

/** Recognises the arrays of any realm. */
export function isBoxable(value: unknown): value is Uint8Array | bigint {
  if (!ArrayBuffer.isView(value)) return typeof value === 'bigint';
  return (value as Uint8Array)[Symbol.toStringTag] === 'Uint8Array';
}

export function box(value: Uint8Array | bigint): object {
  if (typeof value === 'bigint') return { [BIGINT]: String(value) };
  return { ['readUInt8' in value ? BUFFER : ARRAY]: bytesIn(value) };
}

export function isBox(value: unknown): value is object {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  // Only the first key is read, because nearly all objects are not boxes.
  for (const key in value) {
    if (key !== BUFFER && key !== ARRAY && key !== BIGINT) return false;
    const fields = Object.values(value);
    return fields.length === 1 && typeof fields[0] === 'string';
  }
  return false;
}

/** A transport of JSON delivers a Buffer as these members, so a class that was written for one reads them. */
const JSON_FORM = {
  type: { value: 'Buffer', writable: true, configurable: true },
  data: {
    configurable: true,
    get(this: Uint8Array): number[] {
      return Array.from(this);
    },
  },
};

/** Makes a value of the caller's realm. A browser page has no `Buffer` outside its realms. */
export function unbox(boxed: object): Uint8Array | bigint {
  const [key, text] = Object.entries(boxed)[0] as [string, string];
  if (key === BIGINT) return BigInt(text);
  const array = key === BUFFER ? globalThis.Buffer?.alloc(text.length) : undefined;
  if (array !== undefined) Object.defineProperties(array, JSON_FORM);
  return fillWith(array ?? new Uint8Array(text.length), text);
}

/**
 * Reads bytes as text and a bigint as a number, boxed or not. A bigint that a number cannot hold
 * becomes its digits. Any other value is returned as it is.
 */
export function primitiveOf(value: unknown): unknown {
  if (typeof value === 'bigint')
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (typeof value !== 'object') return value;
  if (isBoxable(value)) return bytesIn(value);
  if (!isBox(value)) return value;
  return BIGINT in value ? primitiveOf(unbox(value)) : Object.values(value)[0];
}
