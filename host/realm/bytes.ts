/** Converts between arrays of bytes and text with one character for each byte. */

/** Engines limit the number of arguments of a call. */
const CHUNK = 4096;

export function bytesIn(array: Uint8Array): string {
  let text = '';
  for (let at = 0; at < array.length; at += CHUNK) {
    const part = array.length > CHUNK ? array.subarray(at, at + CHUNK) : array;
    text += Reflect.apply(String.fromCharCode, null, part) as string;
  }
  return text;
}

/** Writes `bytes` to the start of `array`, and returns that. */
export function fillWith<T extends Uint8Array>(array: T, bytes: string): T {
  for (let i = 0; i < bytes.length; i++) array[i] = bytes.charCodeAt(i);
  return array;
}
