/**
 * Recognises Raft's variables in a program's own objects, by the names that implementations give
 * them. It reads only data properties, so none of the program's code runs.
 */
import { isObject } from './values.ts';

export type Variable = 'term' | 'votedFor' | 'role' | 'log' | 'commitIndex' | 'progress';

/** A variable, or one element of it. */
export interface RaftField {
  readonly action: Variable;
  /** The name is spelled as in the program, such as `votedFor` or `nextIndex[2]`. */
  readonly name: string;
  /** Its value as text. What follows a `~` is a fingerprint, and not for display. */
  readonly value: string;
  readonly raw: unknown;
}

/** By path from the object that was read. */
export type RaftFields = ReadonlyMap<string, RaftField>;

/** What a field holds: one of Raft's variables, or something that implementations keep beside them. */
export type FieldTopic = Variable | 'timer' | 'applied' | 'snapshot' | 'election';

/**
 * The first matching row counts. `name` recognises a variable in any object, so it is strict; it is
 * matched in lower case, without `_` and `#`. `path` sorts the fields of a known Raft, so it is loose.
 */
const FIELDS: readonly (
  | readonly [topic: Variable, path: RegExp, name: RegExp]
  | readonly [topic: FieldTopic, path: RegExp]
)[] = [
  ['timer', /(?:time|tick|elapsed|deadline|heartbeat)[^.]*$/i],
  ['applied', /appl[^.]*$/i],
  ['votedFor', /vote?d?_?(?:for|to)[^.]*$|\bvoted?$/i, /^(?:vote|voted|votedfor|votefor|votedto)$/],
  ['commitIndex', /commit[^.]*$/i, /^(?:last)?(?:commit|committed|commited)(?:index|idx|length)?$/],
  [
    'progress',
    /next|match|progress|tracker/i,
    /^(?:(?:next|match)(?:index|idx|indexes|indices)?|(?:acked|sent)length|progress)$/,
  ],
  ['snapshot', /snap|includ|(?:offset|base|first|start)_?(?:log|index|idx|term|$)/i],
  ['log', /log(?!ger)|entr(?:y|ies)/i, /^(?:raft)?(?:log|logs|entries|logentries)$/],
  ['term', /\b(?:cur|my)?\w{0,5}term$/i, /^(?:cur|curr|current)?term$/],
  [
    'role',
    /(?:role|state|status|identity|is_?leader|leads)$/i,
    /^(?:current|node|server|raft)?(?:role|state|status|mode)$/,
  ],
  ['election', /vote|leader/i],
];

/** Returns what the field of a Raft at `path`, such as `log.entries`, holds, or null if it is unknown. */
export function topicOfField(path: string): FieldTopic | null {
  return FIELDS.find(([, pattern]) => pattern.test(path))?.[0] ?? null;
}

/** By default, of a larger collection only this many of the last elements are read. */
const MAX_FIELDS = 64;

const actions = new Map<string, Variable | null>();

/** Returns the variable of Raft that a field's name stands for, or null. */
export function variableNamed(name: string): Variable | null {
  let action = actions.get(name);
  if (action === undefined) {
    const plain = name.replaceAll(/[_#]/g, '').toLowerCase();
    action =
      FIELDS.filter((row) => row.length === 3).find((row) => row[2].test(plain))?.[0] ?? null;
    if (actions.size < 10_000) actions.set(name, action);
  }
  return action;
}

/** The data properties of an object, or the elements of a collection, of any realm. */
export function fieldsOf(
  value: object,
  limit = MAX_FIELDS,
): (readonly [name: string, value: unknown])[] {
  if (ArrayBuffer.isView(value)) return [];
  if (Array.isArray(value)) {
    const first = Math.max(0, value.length - limit);
    return Array.from(value.slice(first), (item: unknown, at) => [String(first + at), item]);
  }
  if (Object.prototype.toString.call(value) === '[object Map]') {
    const items = [...Map.prototype.entries.call(value)].slice(-limit);
    return items.map(([key, item], at) => [String(Object(key) === key ? at : key), item]);
  }
  return Object.keys(value)
    .slice(-4 * limit)
    .map((name) => [name, Object.getOwnPropertyDescriptor(value, name)?.value]);
}

/** Returns the variables in an object and in its direct members, or null if it is no Raft state. */
export function readRaftFields(state: object): RaftFields | null {
  const fields = new Map<string, RaftField>();
  if (Array.isArray(state)) return null;
  const own = fieldsOf(state);
  for (const [name, value] of own) {
    if (isVariable(name, value)) addField(fields, '', name, value);
  }
  const isFlat = isState(fields);
  const known = new Set([...fields.values()].map(({ action }) => action));
  known.delete('progress');
  for (const [name, value] of own) {
    if (!isObject(value) || Array.isArray(value) || isVariable(name, value)) continue;
    const inner = new Map<string, RaftField>();
    for (const [key, each] of fieldsOf(value)) {
      if (isVariable(key, each)) addField(inner, `${name}.`, key, each);
    }
    // A whole state is read by itself, and a message is no part of one.
    const isPart = isFlat || /state|persist|volatile|stor|hard|meta/i.test(name);
    if (isPart && !(isState(inner) && fields.size === 0)) {
      // A member's `term` or `state` is something else if the object has its own.
      for (const [path, field] of inner) if (!known.has(field.action)) fields.set(path, field);
    }
  }
  return isState(fields) ? fields : null;
}

function isVariable(name: string, value: unknown): boolean {
  const action = variableNamed(name);
  if (action === null || typeof value === 'function') return false;
  return action === 'log' || action === 'progress' || !isObject(value);
}

function isState(fields: RaftFields): boolean {
  const found = new Set([...fields.values()].map(({ action }) => action));
  return found.size >= 3 && (found.has('votedFor') || found.has('role'));
}

function addField(fields: Map<string, RaftField>, at: string, name: string, value: unknown): void {
  const action = variableNamed(name)!;
  const add = (shown: string, each: unknown, depth: number): void => {
    if (action === 'progress' && isObject(each) && depth < 2) {
      for (const [key, item] of fieldsOf(each)) {
        add(depth === 0 ? `${shown}[${key}]` : `${shown}.${key}`, item, depth + 1);
      }
      return;
    }
    const size = Array.isArray(each) && action === 'log' ? `length ${each.length}` : '';
    const text = isObject(each) ? `${size}~${fingerprint(each, 3)}` : String(each).slice(0, 40);
    fields.set(at + shown, { action, name: shown, value: text, raw: each });
  };
  add(name, value, 0);
}

function fingerprint(value: unknown, depth: number): string {
  if (!isObject(value)) return typeof value === 'function' ? '' : String(value).slice(0, 40);
  const size = Array.isArray(value) ? value.length : '';
  const parts = depth === 0 ? [] : fieldsOf(value).slice(-16);
  return `${size}(${parts.map(([, each]) => fingerprint(each, depth - 1)).join(',')})`;
}
