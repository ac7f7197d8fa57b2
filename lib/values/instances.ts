/**
 * Reads instances of the user's classes. An instance may keep content outside its fields: in private
 * fields, in a WeakMap or in a closure. Nothing shows whether it does, except its getters and `toJSON`.
 *
 * A getter may change its object, as `get total() { return (this.cache ??= sum(this.#items)); }` does. Its
 * result is compared as it was returned, and the visible fields are then restored at every depth. That has
 * these limits:
 *
 * - Each getter is first tried on a copy without hidden content. If it works there and changes an object in
 *   a field, as `this.queue.pop()` does, it is skipped. So is one whose change cannot be undone.
 * - If a getter reads a private field first, that trial cannot reveal its changes. An object that it
 *   freezes, or a field that it defines as not configurable, stays that way.
 * - If a getter fills a field once but changes another at each call, such as a counter, the filled part is
 *   not compared as it was returned.
 * - A getter in an object literal counts as a field, as it does for JSON, and is called without these
 *   precautions.
 */
import {
  hasChanged,
  restoreFields,
  saveFields,
  type Content,
  type SavedFields,
} from './saved-fields.ts';
import { isCode, isObject, kindOf, partsOf, tagOf, type Part } from './values.ts';

/** The traversal reads all the content of these, as it does for lists, Maps, Sets and bytes. */
const READABLE_CLASSES = ['Date', 'Error', 'RegExp'];

/** Lists the prototypes that may hide content. Plain data and built-in collections have none. */
export function classesOf(value: object, kind = kindOf(value)): object[] {
  const isBuffer = kind === 'bytes' && hasToJson(value);
  if (kind === 'record' || isBuffer) return [];
  const classes: object[] = [];
  let each = Object.getPrototypeOf(value) as object | null;
  if (Array.isArray(each)) return [];
  const tag = tagOf(value);
  const builtIn = kind !== 'instance' || READABLE_CLASSES.includes(tag) ? tag : null;
  while (each !== null && Object.getPrototypeOf(each) !== null && classNameOf(each) !== builtIn) {
    classes.push(each);
    each = Object.getPrototypeOf(each) as object;
  }
  return classes;
}

export function classNameOf(value: object): string {
  return value.constructor?.name ?? '';
}

export function hasToJson(value: object): value is { toJSON(): unknown } {
  return typeof (value as Partial<Date>).toJSON === 'function';
}

/** Whether an instance may hold more than it shows. An inherited `toJSON` cannot know a subclass's content. */
export function mayHideContent(value: object, [own] = classesOf(value)): boolean {
  return own !== undefined && !Object.hasOwn(own, 'toJSON') && !Object.hasOwn(value, 'toJSON');
}

/** Copies the elements and the data fields of an instance into an object of the built-in kind. */
export function withoutClass(value: object, kind = kindOf(value)): object {
  // Most parts of a large state are records, and spreading copies them fastest.
  if (kind === 'record' && Object.getOwnPropertySymbols(value).length === 0) {
    const copy: Record<string, unknown> = { ...value };
    for (const name of Object.keys(copy)) if (isCode(copy[name])) delete copy[name];
    return copy;
  }
  const fields = kind === 'instance' ? partsOf(value, kind) : Object.entries(value);
  const data = Object.fromEntries(fields.filter(([, child]) => !isCode(child))) as object;
  if (kind === 'Map') return Object.assign(new Map(value as Map<unknown, unknown>), data);
  if (kind === 'Set') return Object.assign(new Set(value as Set<unknown>), data);
  return kind === 'list' ? Object.assign([...(value as unknown[])], data) : data;
}

/**
 * Copies a value deeply, with its classes but without hidden content. `copies` has the parts copied so far.
 * The copy shares bytes with the original, and the objects that `isShared` accepts.
 */
export function visibleCopy(
  value: unknown,
  copies: Map<unknown, object>,
  isShared: (part: object) => boolean = hasToJson,
): unknown {
  if (!isObject(value)) return isCode(value) ? undefined : value;
  const kind = kindOf(value);
  if (kind === 'bytes' || isShared(value)) return value;
  if (copies.has(value)) return copies.get(value);
  const copy = withoutClass(value, kind) as Record<string, unknown>;
  copies.set(value, copy);
  for (const name of Object.keys(copy)) copy[name] = visibleCopy(copy[name], copies, isShared);
  if (copy instanceof Map || copy instanceof Set) {
    const entries = [...copy.entries()].map((pair) =>
      pair.map((it) => visibleCopy(it, copies, isShared)),
    );
    copy.clear();
    for (const [key, child] of entries) {
      if (copy instanceof Map) copy.set(key, child);
      else copy.add(key);
    }
  }
  const prototype = Object.getPrototypeOf(value) as object;
  return prototype === Object.prototype ? copy : Object.setPrototypeOf(copy, prototype);
}

/** A getter may return a new instance each time, so only this many getters are followed in a row. */
export const MAX_GETTER_DEPTH = 3;

let isReadingGetters = false;

/**
 * Clocks, randomness, timers and a realm's promises call this first. A getter that uses them differs between
 * correct replicas, and reading it would change the run, so it is made to throw.
 */
export function refuseInGetter(): void {
  if (isReadingGetters) throw new Error('a getter that is compared must depend only on its object');
}

/** Calls the user's code only to look at a value; see {@link refuseInGetter}. */
export function whileReading<T>(read: () => T): T {
  const wasReading = isReadingGetters;
  isReadingGetters = true;
  try {
    return read();
  } finally {
    isReadingGetters = wasReading;
  }
}

export interface GetterCall {
  readonly name: string;
  readonly result: unknown;
  /** What the getter did to the visible content. It has been undone; see {@link resultsOf}. */
  readonly changes: SavedFields;
}

interface GetterCalls {
  readonly calls: readonly GetterCall[];
  /** The calls on a {@link visibleCopy}, if the trial has made them already. */
  readonly onCopy?: readonly GetterCall[];
}

/**
 * Calls the getters of an instance, except those that throw or that {@link mayCall} rejects. The named
 * fields of a list count too. All visible content of the instance stays as it was. To repeat `earlier` calls
 * on the same instance or on its copy, pass them, which saves their trial.
 */
export function callGetters(instance: object, earlier?: readonly GetterCall[]): GetterCalls {
  const names = earlier?.map(({ name }) => name) ?? getterNamesOf(instance);
  if (names.length === 0) return { calls: [] };
  const saved = saveFields(instance);
  const trial = earlier === undefined ? sharedTrial(instance, names) : null;
  const mayCallAll = earlier !== undefined || trial !== null;
  const calls = names.flatMap((name) => {
    if (mayCallAll || mayCall(instance, name)) return callGetter(instance, name, saved);
    // Copying calls the getters of object literals, which may have changed something.
    restoreFields(saved);
    return [];
  });
  return { calls, ...trial };
}

/**
 * Yields each result while its getter's changes are in place again, so read it inside the loop. It may lead
 * to a part that the getter has filled, even through a private field or a closure, which no copy could follow.
 */
export function* resultsOf(calls: readonly GetterCall[]): Generator<Part> {
  for (const { name, result, changes } of calls) {
    const before = restoreFields(changes);
    try {
      yield [name, result];
    } finally {
      restoreFields(before);
    }
  }
}

/** Calls the getters once. Read each result inside the loop, as for {@link resultsOf}. */
export function gettersOf(instance: object): Iterable<Part> {
  return resultsOf(callGetters(instance).calls);
}

function getterNamesOf(instance: object): string[] {
  const names = classesOf(instance).flatMap((each) =>
    Object.entries(Object.getOwnPropertyDescriptors(each))
      .filter(([, descriptor]) => 'get' in descriptor)
      .map(([name]) => name),
  );
  if (Array.isArray(instance)) names.push(...Object.keys(instance).slice(instance.length));
  return [...new Set(names)];
}

/**
 * A getter may note in hidden content that it has filled a part, and never fill it again. Later calls would
 * find only the restored part, so they get its content from here, by the part and then by the getter.
 */
const fillings = new WeakMap<object, Map<string, { before: Content; after: Content }>>();

function callGetter(instance: object, name: string, saved: SavedFields): GetterCall[] {
  const keyOf = (getter: string): string => `${classNameOf(instance)}.${getter}`;
  const filled = new Map<object, Content>();
  for (const part of saved.keys()) {
    const known = fillings.get(part)?.get(keyOf(name));
    if (known && !hasChanged(part, known.before)) filled.set(part, known.after);
  }
  // The earlier content is in place during the call, so that the getter can also replace it or empty it.
  const call = (): { parts: Part[]; changes: SavedFields; written: Set<object> } => {
    restoreFields(filled);
    const parts = readGetter(instance, name);
    const refilled = [...filled.keys()].filter((part) => hasChanged(part, filled.get(part)!));
    const changes = restoreFields(saved);
    const others = [...changes.keys()].filter((part) => !filled.has(part));
    return { parts, changes, written: new Set([...refilled, ...others]) };
  };
  const { parts, changes, written } = call();
  const repeated = written.size > 0 ? call().written : written;
  for (const part of written) {
    if (repeated.has(part)) continue;
    const [known, before] = [new Map(fillings.get(part)), saved.get(part)!];
    const names = getterNamesOf(instance);
    // The earlier getters have read the part unfilled, and must read the same each time.
    for (const each of names.slice(names.indexOf(name)))
      known.set(keyOf(each), { before, after: changes.get(part) ?? before });
    fillings.set(part, known);
  }
  return parts.map(([, result]) => ({ name, result, changes }));
}

/** Tries all getters on one copy, because most change nothing. Returns null if each needs its own trial. */
function sharedTrial(
  instance: object,
  names: readonly string[],
): Pick<GetterCalls, 'onCopy'> | null {
  const copies = new Map<object, object>();
  const copy = trialCopy(instance, copies);
  if (copy === null) return null;
  const saved = saveFields(copy);
  const parts = names.flatMap((name) => readGetter(copy, name));
  const changes = restoreFields(saved);
  if (changes.size > 0) return null;
  // Unlike this copy, an ordinary one keeps the hidden content of the parts with `toJSON`.
  if ([...copies.keys()].some((part) => 'toJSON' in part)) return {};
  return { onCopy: parts.map(([name, result]) => ({ name: name as string, result, changes })) };
}

/**
 * Tries a getter on a copy. One that changes a part may move its content to where it cannot be restored, so
 * it is called only if it needs hidden content, which nothing else would compare.
 */
function mayCall(instance: object, name: string): boolean {
  const copy = trialCopy(instance);
  // A part that cannot be copied must not keep the getter from being compared.
  if (copy === null) return true;
  const saved = saveFields(copy);
  const needsHidden = readGetter(copy, name)[0]?.[1] === undefined;
  const changed = [...restoreFields(saved).keys()];
  // A change is permanent if it defines a field that is not configurable.
  const isPermanent = changed.length > 0 && restoreFields(saved).size > 0;
  return !isPermanent && (needsHidden || changed.every((part) => part === copy));
}

function trialCopy(instance: object, copies = new Map<object, object>()): object | null {
  try {
    return whileReading(() => visibleCopy(instance, copies, () => false)) as object;
  } catch {
    return null;
  }
}

/** Returns no part if the getter throws or returns a promise. */
function readGetter(instance: object, name: string): Part[] {
  try {
    const result = whileReading((): unknown => Reflect.get(instance, name));
    if (tagOf(result) !== 'Promise') return [[name, result]];
    // Nobody awaits this promise, and its rejection would end the process.
    whileReading(() => void (result as Promise<unknown>).catch(() => undefined));
    return [];
  } catch {
    return [];
  }
}
