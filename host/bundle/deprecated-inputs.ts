/** Keeps the digest of hosted code, which stored campaigns hold, equal to that of 0.13.0. */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { isGuestFile } from './script.ts';

const CRYPTO = /[/\\]realm[/\\]modules[/\\]crypto\.[jt]s$/;
const HASH_FILES = ['_md.js', '_u64.js', 'legacy.js', 'sha2.js', 'utils.js'];

/** Up to that release, the substitute for `crypto` imported these files into the bundle of a class. */
export function formerInputs(inputs: readonly string[]): readonly string[] {
  if (!inputs.some((file) => CRYPTO.test(file) && !isGuestFile(file))) return [];
  const sha2 = createRequire(import.meta.url).resolve('@noble/hashes/sha2.js');
  return HASH_FILES.map((name) => resolve(sha2, '..', name));
}
