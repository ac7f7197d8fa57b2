/** Bytes as a text that can stand in a page: gzip, then base64. */
import { gzipSync } from 'node:zlib';

/** Higher ones take several times as long for a hundredth less. */
const GZIP_LEVEL = 6;
/** Where gzip says which system wrote it; 255: unknown. */
const GZIP_SYSTEM = 9;

/** The same content gives the same text with the same version of Node, whose zlib it is. */
export function zipped(content: Uint8Array | string): string {
  const bytes = gzipSync(content, { level: GZIP_LEVEL });
  bytes[GZIP_SYSTEM] = 255;
  return bytes.toString('base64');
}
