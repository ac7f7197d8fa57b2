/**
 * What answers and states hold beyond their fields. A snapshot or a transport may drop a class, so this
 * is no part of a value's text or digest. It is compared separately, wherever both values have it.
 *
 * Functions are ignored, and symbols are compared by their descriptions. The results of `run` and `check`
 * list what may hide more in `partlyCompared`.
 */
import { abridge } from '../arrays.ts';
import {
  callGetters,
  classesOf,
  classNameOf,
  hasToJson,
  MAX_GETTER_DEPTH,
  mayHideContent,
  resultsOf,
  visibleCopy,
  type GetterCall,
} from './instances.ts';
import { isReadAsJson, looseKey, shownText } from './value-text.ts';
import { isObject, isPlain, kindOf, partsOf, pathTo, type Part } from './values.ts';

/** The result of a getter, or the description of a symbol. */
interface Reading {
  /** The name of the getter's class. */
  readonly owner: string;
  /** Members of a Set that have equal fields share a path, and each adds a text. */
  readonly texts: string[];
  /**
   * Whether a state's getter gives the same without hidden content. It then shows only what was compared
   * already, or what may differ between replicas, such as the order of a Map or the server's id.
   */
  isDerived: boolean;
}

export interface HiddenContent {
  /** The keys are paths, such as `.items[0].size`. */
  readonly readings: Readonly<Record<string, Reading>>;
  /** Names the parts that may hold more than was read, such as `instances of Reply` or `functions`. */
  readonly unread: readonly string[];
}

/**
 * Returns null if the fields are all that there is. In a state, `toJSON` replaces the getters, so that a class can leave out
 * what is local to one replica.
 */
export function hiddenContentOf(root: unknown, use: 'answer' | 'state'): HiddenContent | null {
  if (isPlain(root)) return null;
  const readings: Record<string, Reading> = {};
  const unread = new Set<string>();
  const open = new Set<unknown>();

  function record(path: string, owner: string, text: string, isDerived = false): void {
    const reading = (readings[path] ??= { owner, texts: [], isDerived });
    reading.texts.push(text);
    reading.isDerived &&= isDerived;
  }

  function visit(value: unknown, path: string, depth: number): void {
    if (typeof value === 'function') unread.add('functions');
    if (typeof value === 'symbol') {
      record(path, 'Symbol', String(value));
      unread.add('symbols');
    }
    if (!isObject(value) || open.has(value)) return;
    open.add(value);
    try {
      visitObject(value, path, depth);
    } catch {
      // The comparison of the fields reports an unreadable part, unless a `toJSON` leaves it out.
    }
    open.delete(value);
  }

  function visitObject(value: object, path: string, depth: number): void {
    const kind = kindOf(value);
    const classes = classesOf(value, kind);
    const hasJson = hasToJson(value);
    const mayHide = mayHideContent(value, classes);
    if (mayHide) unread.add(`instances of ${classNameOf(value) || 'a class'}`);
    const readsGetters = !hasJson || (use === 'answer' && !(Symbol.iterator in value));
    if (classes.length > 0 && readsGetters && depth < MAX_GETTER_DEPTH)
      visitGetters(value, path, depth);
    if (kind === 'bytes') return;
    if (hasJson && isReadAsJson(value)) return visit(value.toJSON(), path, depth);
    for (const [key, child] of partsOf(value, kind)) {
      if ((isPlain(key) && isPlain(child)) || (hasJson && typeof child === 'function')) continue;
      const at = isObject(key) ? `${path}[${readingOf(key)}]` : pathTo(path, key);
      visit(key, at, depth);
      visit(child, at, depth);
    }
  }

  function visitGetters(instance: object, path: string, depth: number): void {
    const { calls, onCopy } = callGetters(instance);
    if (calls.length === 0) return;
    const repeated =
      use === 'answer'
        ? callGetters(instance, calls).calls
        : (onCopy ?? callGetters(visibleCopy(instance, new Map())!, calls).calls);
    const compared = new Set<unknown>();
    compare(resultsOf(calls), resultsOf(repeated));
    // If only what a getter has changed is unsteady, the rest of its result still counts.
    const unsteady = calls.filter(({ name }) => !compared.has(name));
    if (unsteady.length > 0) compare(unsteady.map(restoredResult), repeated.map(restoredResult));

    function compare(results: Iterable<Part>, controls: Iterable<Part>): void {
      const control = new Map<unknown, string>();
      for (const [name, result] of controls) control.set(name, readingOf(result));
      for (const [name, result] of results) {
        const text = readingOf(result);
        const agrees = control.get(name) === text;
        // An answer is read twice, because a getter that changes by itself says nothing about it.
        if (use === 'answer' && !agrees) continue;
        compared.add(name);
        const isDerived = use === 'state' && agrees;
        record(pathTo(path, name), classNameOf(instance), text, isDerived);
        if (!isDerived) visit(result, pathTo(path, name), depth + 1);
      }
    }
  }

  visit(root, '', 0);
  for (const { texts } of Object.values(readings)) texts.sort();
  return unread.size + Object.keys(readings).length === 0
    ? null
    : { readings, unread: [...unread] };
}

/** The name keeps this from being compared with the whole result of another answer. */
function restoredResult({ name, result }: GetterCall): Part {
  return [`${name} (without its changes)`, result];
}

/** A getter may return what cannot be compared, such as a cycle. Its printed form then serves. */
function readingOf(value: unknown): string {
  try {
    return looseKey(value ?? null);
  } catch {
    return shownText(value, 'all');
  }
}

/** Describes the first reading in which two values with equal fields differ, or returns null. */
export function hiddenDifference(
  expected: HiddenContent | null,
  found: HiddenContent | null,
): string | null {
  if (expected === null || found === null) return null;
  for (const [path, { owner, texts, isDerived }] of Object.entries(found.readings)) {
    const other = expected.readings[path];
    if (other?.owner !== owner || other.texts.length !== texts.length) continue;
    if (isDerived && other.isDerived) continue;
    const at = texts.findIndex((text, i) => text !== other.texts[i]);
    if (at >= 0) return `\`${shownPath(path)}\` is ${texts[at]} instead of ${other.texts[at]}`;
  }
  return null;
}

function shownPath(path: string): string {
  return path.replace(/^\./, '');
}

/** Whether two answers with equal fields also agree in their getters and symbols. */
export function agreeBeyondFields(a: unknown, b: unknown): boolean {
  const first = hiddenContentOf(a, 'answer');
  return first === null || hiddenDifference(first, hiddenContentOf(b, 'answer')) === null;
}

/** Lists the readings of an answer, such as `value: 7`. */
export function readingsOf(answer: unknown): string[] {
  const readings = isObject(answer) ? hiddenContentOf(answer, 'answer')?.readings : undefined;
  return Object.entries(readings ?? {}).map(
    ([path, it]) => `${shownPath(path)}: ${it.texts.join()}`,
  );
}

const MAX_LISTED = 6;

/** Formats an answer with its readings, because two answers may differ in nothing else. */
export function answerText(answer: unknown, sorts?: 'all'): string {
  const readings = readingsOf(answer);
  const text = shownText(answer, sorts);
  return readings.length === 0 ? text : `${text} (${abridge(readings, MAX_LISTED)})`;
}

/** Adds to a list of {@link HiddenContent.unread}, which stays sorted and is never changed in place. */
export function withUnread(known: readonly string[], more?: readonly string[]): readonly string[] {
  if (more === undefined || more.every((name) => known.includes(name))) return known;
  return [...new Set([...known, ...more])].sort();
}
