/**
 * A message between threads turns each Buffer into a plain Uint8Array, which would change a scripted command.
 * It does keep shared references, so a list of the Buffers travels with it.
 */
import { isObject, kindOf, partsOf } from '../../lib/values/values.ts';

export function buffersIn(message: object): Uint8Array[] {
  const reached = new Set([message]);
  for (const object of reached) {
    if (kindOf(object) === 'bytes') continue;
    for (const part of partsOf(object).flat()) if (isObject(part)) reached.add(part);
  }
  return [...reached].filter((object) => Buffer.isBuffer(object));
}

export function restoreBuffers(arrived: readonly Uint8Array[] = []): void {
  for (const bytes of arrived) Object.setPrototypeOf(bytes, Buffer.prototype as object);
}
