/**
 * The JSON of a user's value in a trace. `storeValue` numbers the parts of what it encodes, so one new
 * item could change all of its text. Containers are therefore written here, part by part, and similar
 * values get similar texts.
 */
import { quicklySame } from '../../../lib/values/quick-equality.ts';
import { loadValue, storeValue } from '../../../lib/values/stored-value.ts';
import { exactKey } from '../../../lib/values/value-text.ts';
import { isCode, isMap, isObject, isSet, tagOf } from '../../../lib/values/values.ts';

/** Encodes any value. `known` caches the texts of objects, which must not change while it is in use. */
export function jsonOf(value: unknown, known?: WeakMap<object, string>): string {
  const write = (part: unknown): string => {
    if (!isObject(part)) return JSON.stringify(storeValue(part));
    let text = known?.get(part);
    if (text !== undefined) return text;
    text = containerJson(part, write) ?? JSON.stringify(storeValue(part));
    known?.set(part, text);
    return text;
  };
  try {
    return write(value);
  } catch {
    // The value has a cycle, or a getter that throws.
    return JSON.stringify(storeValue(value));
  }
}

/** A Map, a Set or bytes are stored as an empty one with the field `items`. Returns null for no container. */
function containerJson(value: object, write: (part: unknown) => string): string | null {
  const filled = (empty: object, items: readonly unknown[]): string =>
    `${JSON.stringify(storeValue(empty)).slice(0, -1)},"items":${write(items)}}`;
  if (tagOf(value) === 'Uint8Array') {
    const bytes = value as Uint8Array;
    return filled(bytes.subarray(0, 0), base64Chunks(bytes));
  }
  if ('toJSON' in value || '$devalue' in value) return null;
  if (Array.isArray(value))
    return value.includes(undefined) ? null : `[${Array.from(value, write).join()}]`;
  if (isMap(value)) return filled(new Map(), [...value]);
  if (isSet(value)) return filled(new Set(), [...value]);
  if (tagOf(value) !== 'Object' || Object.getPrototypeOf(value) === null) return null;
  const fields = Object.entries(value).filter(([, child]) => !isCode(child));
  return `{${fields.map(([name, child]) => `${JSON.stringify(name)}:${write(child)}`).join()}}`;
}

const CHUNK_BYTES = { min: 32, max: 1_024 };

/**
 * One inserted byte changes all the base64 after it. A chunk ends where a hash of the latest bytes says
 * so, which confines the change to its own chunk.
 */
function base64Chunks(bytes: Uint8Array): string[] {
  const chunks: string[] = [];
  for (let start = 0, end = 1, hash = 0; end <= bytes.length; end++) {
    hash = ((hash << 2) + Math.imul(bytes[end - 1]! + 1, 0x9e3779b1)) | 0;
    const isBoundary = hash >>> 26 === 0 && end - start >= CHUNK_BYTES.min;
    if (!isBoundary && end - start < CHUNK_BYTES.max && end < bytes.length) continue;
    chunks.push(bytes.subarray(start, end).toBase64());
    start = end;
  }
  return chunks;
}

/** The inverse of {@link jsonOf}. Throws some error if the text is corrupt. */
export function valueOfJson(text: string): unknown {
  const json: unknown = JSON.parse(text);
  return text.includes('"$devalue"') ? revive(json) : json;
}

function revive(json: unknown): unknown {
  if (!isObject(json)) return json;
  const fields = json as Record<string, unknown>;
  if (!('$devalue' in json)) {
    for (const name of Object.keys(json)) fields[name] = revive(fields[name]);
    return json;
  }
  const value = loadValue(json);
  if (!('items' in json)) return value;
  const items = revive(json.items) as never[];
  if (isMap(value)) return new Map(items);
  if (isSet(value)) return new Set(items);
  const chunks = items.map((chunk) => Uint8Array.fromBase64(chunk));
  const bytes = new Uint8Array(chunks.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  // The empty value says whether the bytes are a Buffer.
  return ((value as Uint8Array).constructor as Uint8ArrayConstructor).from(bytes);
}

/** Whether two values are equal as a trace stores them, whatever the order of their fields and items. */
export function sameValue(a: unknown, b: unknown): boolean {
  if (quicklySame(a, b, 0) === true) return true;
  const [first, second] = [jsonOf(a), jsonOf(b)];
  return first === second || exactKey(valueOfJson(first)) === exactKey(valueOfJson(second));
}
