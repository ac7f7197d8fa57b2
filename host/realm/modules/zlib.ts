/** The checksum of Node's `zlib`, which storage code puts in its records. */
import { bytesOf, requireInteger } from './fs-arguments.ts';

/** The remainder of each byte, for the reflected polynomial of RFC 1952. */
const TABLE = new Int32Array(256);
for (let byte = 0; byte < 256; byte++) {
  let rest = byte;
  for (let bit = 0; bit < 8; bit++) rest = (rest >>> 1) ^ (rest & 1 ? 0xedb88320 : 0);
  TABLE[byte] = rest;
}

/** `value` is the checksum of the preceding data. */
export function crc32(data: unknown, value: unknown = 0): number {
  const bytes = bytesOf(data);
  let crc = ~requireInteger('value', value, 0, 0xffffffff);
  for (let i = 0; i < bytes.length; i++)
    crc = TABLE[(crc ^ bytes.charCodeAt(i)) & 0xff]! ^ (crc >>> 8);
  return ~crc >>> 0;
}
