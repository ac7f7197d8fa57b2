/**
 * Reads the fields of a message whose format is unknown. Checks use these and never `Peer.describe`,
 * because the wording of a trace must not change a verdict.
 */
import type { PeerMessage } from '../../../contract/peer.ts';
import type { RecoveringWorld } from './liveness.ts';

/** A primitive value and its path, such as `.prev.index`. */
export type Field = readonly [path: string, value: unknown];

// These limits keep the cost independent of how many entries a message carries.
const MAX_DEPTH = 5;
const MAX_ITEMS = 8;
const MAX_BYTES = 128;

/** Matches a hexadecimal id, or else a number with the word before it. */
const NUMBER = /\b(?=\d*[a-f-])[\da-f]{8}[\da-f-]{0,28}\b|([a-z_]*)\W*?(-?\d+)/gi;

/** Lists the fields of `message`, including the numbers that its strings and bytes may encode. */
export function fieldsIn({ peer }: Pick<RecoveringWorld, 'peer'>, message: PeerMessage): Field[] {
  return flatten(peer?.adapterTraits?.contentOf?.(message) ?? message, '', 0);
}

function flatten(value: unknown, path: string, depth: number): Field[] {
  if (typeof value === 'bigint') return [[path, Number(value)]];
  if (typeof value === 'string') {
    return decode(value.slice(0, MAX_BYTES) + value.slice(MAX_BYTES).slice(-MAX_BYTES), path);
  }
  if (typeof value !== 'object' || value === null) return [[path, value]];
  if (ArrayBuffer.isView(value)) {
    const bytes = new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
    const tail = bytes.subarray(MAX_BYTES).subarray(-MAX_BYTES);
    return decode(String.fromCodePoint(...bytes.subarray(0, MAX_BYTES), ...tail), path);
  }
  if (depth === MAX_DEPTH) return [];
  return Object.entries(Array.isArray(value) ? value.slice(0, MAX_ITEMS) : value).flatMap(
    ([name, each]) => flatten(each, `${path}.${name}`, depth + 1),
  );
}

/** Finds the numbers in serialised data, which is either text such as JSON, or bytes as Latin-1. */
function decode(data: string, path: string): Field[] {
  const codes = Array.from(data, (char) => char.codePointAt(0)!);
  const fields: Field[] = [];
  const counts = new Map<string, number>();
  const rest = data.replaceAll(NUMBER, (_, word?: string, digits?: string) => {
    if (word === undefined) return '';
    counts.set(word, (counts.get(word) ?? 0) + 1);
    fields.push([`${path}.${word}#${counts.get(word)}`, Number(digits)]);
    return word;
  });
  const isText = codes.every((code) => code >= '\t'.codePointAt(0)!);
  if (isText) return [...fields, [path, rest]];
  // An integer may begin at any byte, and its two lowest bytes are enough for a simulated log.
  codes.forEach((byte, at) => {
    const next = codes[at + 1] ?? 0;
    fields.push(
      [`${path}@${at} little-endian`, byte + next * 256],
      [`${path}@${at} big-endian`, byte * 256 + next],
      [`${path}@${at} varint`, byte < 128 ? byte : byte - 128 + next * 128],
      [`${path}@${at}`, byte],
    );
  });
  return fields;
}
