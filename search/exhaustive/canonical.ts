/**
 * Serializes values so that two have the same text if and only if they are structurally equal. The
 * text is not hashed, because a collision would merge distinct states and void the result.
 */
import type { LogView } from '../../contract/peer.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { kindOf, tagOf } from '../../lib/values/values.ts';
import { isLog } from '../../sim/node/values.ts';

/**
 * Returns the canonical text of plain data, maps, sets and bytes, independent of key order. A class
 * instance is represented by its enumerable fields, which suffices for the simulator's classes.
 */
export function canonical(value: unknown): string {
  return write(value, false);
}

/**
 * Returns the canonical text of a value created by a peer. A log is represented by its visible
 * entries. Throws RaftSimError E_USAGE for other class instances and for functions, whose hidden
 * state could affect what the peer does next.
 */
export function canonicalState(value: unknown): string {
  return write(value, true);
}

function write(value: unknown, ofPeer: boolean): string {
  switch (typeof value) {
    case 'number':
      return Object.is(value, -0) ? '-0' : String(value);
    case 'string':
      return JSON.stringify(value);
    case 'boolean':
      return value ? 'T' : 'F';
    case 'undefined':
      return 'U';
    case 'bigint':
      return `${value}n`;
    case 'object':
      if (value === null) return 'N';
      return ofPeer ? writeCached(value) : writeObject(value, false);
    default:
      throw opaque(`a ${typeof value}`);
  }
}

/** Caches the text of peer values, which are immutable and mostly shared between states. */
const texts = new WeakMap<object, string>();

function writeCached(value: object): string {
  return texts.getOrInsertComputed(value, () => writeObject(value, true));
}

function writeObject(value: object, ofPeer: boolean): string {
  if (Array.isArray(value)) {
    let text = '[';
    for (const item of value) text += `${write(item, ofPeer)},`;
    return `${text}]`;
  }
  const kind = kindOf(value);
  if (kind === 'Map') {
    const items = [...(value as Map<unknown, unknown>)].map(
      ([key, item]) => `${write(key, ofPeer)}>${write(item, ofPeer)}`,
    );
    return `M{${items.sort().join(',')}}`;
  }
  if (kind === 'Set') {
    return `S{${[...(value as Set<unknown>)]
      .map((item) => write(item, ofPeer))
      .sort()
      .join(',')}}`;
  }
  if (ArrayBuffer.isView(value)) {
    return `B[${new Uint8Array(value.buffer, value.byteOffset, value.byteLength).join()}]`;
  }
  if (kind === 'instance' && tagOf(value) === 'Date') return `D${Number(value)}`;
  if (ofPeer && kind !== 'record') {
    if (isLog(value)) return writeLog(value);
    throw opaque(`an instance of ${value.constructor?.name ?? 'a class'}`);
  }
  const fields = value as Readonly<Record<string, unknown>>;
  let text = '{';
  for (const key of Object.keys(fields).sort()) text += `${key}:${write(fields[key], ofPeer)},`;
  return `${text}}`;
}

function writeLog(log: LogView): string {
  let text = `L${log.snapshotIndex}/${log.snapshotTerm}..${log.lastIndex}/${log.lastTerm}[`;
  for (let index = log.snapshotIndex + 1; index <= log.lastIndex; index++) {
    text += `${write(log.entryAt(index), true)},`;
  }
  return `${text}]`;
}

function opaque(found: string): RaftSimError {
  return new RaftSimError('E_USAGE', {
    source: 'the state of a peer',
    found,
    expected: 'only plain data and logs, so that states can be compared',
  });
}
