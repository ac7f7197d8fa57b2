/** Encodes bytes for embedding in a page: gzip, then base64. */
import { gzipSync } from 'node:zlib';

/** Higher levels take several times as long and save only about 1%. */
const GZIP_LEVEL = 6;
/** The offset of the operating system field in the gzip header. 255 means unknown. */
const GZIP_SYSTEM = 9;

/** The result is deterministic for a given version of Node, which supplies zlib. */
export function zip(content: Uint8Array | string): string {
  const bytes = gzipSync(content, { level: GZIP_LEVEL });
  bytes[GZIP_SYSTEM] = 255;
  return bytes.toString('base64');
}
