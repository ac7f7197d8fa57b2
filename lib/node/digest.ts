import { hash } from 'node:crypto';

/** The first sixteen hexadecimal digits of the SHA-256 of `text`. Stored files and their names hold these. */
export function shortDigest(text: string): string {
  return hash('sha256', text).slice(0, 16);
}
