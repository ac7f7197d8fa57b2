/**
 * Paths name the fields of a server: `log.6.term`, `progress.n2.matchIndex`, `disk.votedFor`,
 * `state.votes`. The stepper, predicates and the explorer all resolve and validate them here.
 */
import { shownTerm } from '../sim/node/shown-term.ts';
import { childrenOf, isLog, LOG_FIELDS } from '../sim/node/values.ts';
import { isMap, isSet } from '../lib/values/values.ts';

export type Path = readonly string[];

/**
 * Returns the value at `path`, or undefined if there is none or it is a function. In a log, a
 * number selects the entry with that index. In an array, `n2` means index 2.
 */
export function valueAt(value: unknown, path: Path): unknown {
  let at = value;
  for (const name of path) at = childOf(at, name);
  return typeof at === 'function' ? undefined : at;
}

/**
 * Whether `path` cannot exist in `value`: it names a field that an object lacks, or a field of a
 * primitive. False for a missing member of an array, map, set or log, and for anything below null
 * or undefined, since these may exist at another time.
 */
export function lacks(value: unknown, path: Path): boolean {
  let at = value;
  for (const name of path) {
    if (at === null || at === undefined) return false;
    const child = childOf(at, name);
    if (child === undefined) {
      return !Array.isArray(at) && !isMap(at) && !isSet(at) && !isLog(at);
    }
    at = child;
  }
  return false;
}

function childOf(value: unknown, name: string): unknown {
  if (typeof value !== 'object' || value === null) return undefined;
  if (isLog(value)) {
    const entry = INDEX.test(name) ? value.entryAt(Number(name)) : undefined;
    if (entry)
      return entry.term === shownTerm(entry) ? entry : { ...entry, term: shownTerm(entry) };
    const field = LOG_FIELDS.find((each) => each === name);
    return field && value[field];
  }
  if (isMap(value) || isSet(value)) {
    return childrenOf(value).find(([key]) => key === name)?.[1];
  }
  const key = Array.isArray(value) ? name.replace(/^n(?=[0-9])/, '') : name;
  return Object.hasOwn(value, key) ? (value as Readonly<Record<string, unknown>>)[key] : undefined;
}

const INDEX = /^[0-9]{1,9}$/;

/**
 * The type of a server's field. `open` is anything that the peer defines, or nothing. `whole` is a
 * compound value whose fields have their own paths.
 */
export type PlaceType = 'number' | 'time' | 'role' | 'peer' | 'boolean' | 'open' | 'whole';

/** The schema below a path. The key `#` matches any number, and `*` any name. */
type Shape = Exclude<PlaceType, 'whole'> | { readonly [name: string]: Shape };

const LOG = {
  lastIndex: 'number',
  lastTerm: 'number',
  snapshotIndex: 'number',
  snapshotTerm: 'number',
  '#': { term: 'number', command: 'open' },
} as const;

/** The schema of a server; see server.ts. */
const SERVER: Shape = {
  role: 'role',
  term: 'number',
  votedFor: 'peer',
  leader: 'peer',
  commitIndex: 'number',
  lastApplied: 'number',
  log: LOG,
  progress: 'open',
  up: 'boolean',
  paused: 'boolean',
  incarnation: 'number',
  timers: { '*': 'time' },
  disk: {
    term: 'number',
    votedFor: 'peer',
    log: LOG,
    unfinishedWrites: 'number',
    blobs: { '*': 'number' },
    files: 'open',
  },
  service: { appliedIndex: 'number', busy: 'boolean', state: 'open' },
  waiting: { '#': 'open' },
  state: 'open',
};

/** The top-level fields of a server. */
export const SERVER_FIELDS: readonly string[] = Object.keys(SERVER);

/** The fields that the simulator maintains, rather than the peer. */
export const SURROUNDINGS: readonly string[] = ['paused', 'timers', 'disk', 'service', 'waiting'];

/**
 * Returns the type at `path`. For an invalid path, returns its valid prefix and the names that
 * could follow.
 */
export function placeOf(
  path: Path,
): { readonly type: PlaceType } | { readonly below: Path; readonly names: readonly string[] } {
  let shape: Shape = SERVER;
  for (const [depth, name] of path.entries()) {
    if (shape === 'open') break;
    const below: Shape | undefined = typeof shape === 'string' ? undefined : partOf(shape, name);
    if (below === undefined) return { below: path.slice(0, depth), names: namesIn(shape) };
    shape = below;
  }
  return { type: typeof shape === 'string' ? shape : 'whole' };
}

function partOf(shape: Exclude<Shape, string>, name: string): Shape | undefined {
  if (/^[#*]$/.test(name)) return undefined;
  if (Object.hasOwn(shape, name)) return shape[name];
  return shape['*'] ?? (INDEX.test(name) ? shape['#'] : undefined);
}

function namesIn(shape: Shape): string[] {
  const names = typeof shape === 'string' ? [] : Object.keys(shape);
  const words: Readonly<Record<string, string>> = { '#': 'an index', '*': 'a name' };
  return names.map((name) => words[name] ?? name);
}
