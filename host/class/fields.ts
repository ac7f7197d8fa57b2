/** Finds and reads fields in the messages and entries of a class, whose format is unknown. */
import { NONE, type PeerId } from '../../contract/index.ts';
import { describeValue } from '../../lib/errors.ts';
import { primitiveOf } from '../realm/boxes.ts';

/** Field names, outermost first. */
export type Path = readonly string[];

export interface Leaf {
  readonly path: Path;
  /** The last name of the path. */
  readonly name: string;
  readonly value: unknown;
}

export type Fields = Readonly<Record<string, unknown>>;

const MAX_DEPTH = 3;

export function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null;
}

/** Bytes are read as text, and bigints as numbers. */
export function valueAt(root: unknown, path: Path): unknown {
  let value = root;
  for (let i = 0; i < path.length; i++) value = isObject(value) ? value[path[i]!] : undefined;
  return primitiveOf(value);
}

/** Lists the fields that are not objects, or are arrays. An array as the root counts as an object. */
export function leavesOf(root: unknown, path: Path = []): Leaf[] {
  if (!isObject(root) || path.length > MAX_DEPTH) return [];
  const leaves = Object.entries(root).flatMap(([name, field]) => {
    const value = primitiveOf(field);
    return isObject(value) && !Array.isArray(value)
      ? leavesOf(value, [...path, name])
      : [{ path: [...path, name], name, value }];
  });
  return leaves.sort((a, b) => a.path.length - b.path.length);
}

const MAX_NAMES = 1_000;
const numbers = new Map<string, number>();

/** The number with which a name ends, or NaN. */
function numberIn(name: string): number {
  let number = numbers.get(name);
  if (number === undefined) {
    number = Number(/\d+$/.exec(name)?.[0]);
    if (numbers.size < MAX_NAMES) numbers.set(name, number);
  }
  return number;
}

/** Converts a `ServerName`. Throws TypeError, naming `what`, unless it is none or one of `peers`. */
export function serverNamed(name: unknown, peers: readonly PeerId[], what: string): PeerId {
  if (name === null || name === undefined || name === '' || name === 0 || name === -1) return NONE;
  const id = typeof name === 'string' ? numberIn(name) : name;
  if (peers.includes(id as PeerId)) return id as PeerId;
  throw new TypeError(
    `${what} is ${describeValue(name)}; expected a server from 1 to ${peers.length}, or a string that ends with its number`,
  );
}
