/**
 * Decides what becomes of a stored operation that `request` no longer draws from its word. If only the
 * clients' choice has changed, the stored operation is still right. If its fields or its kind have been
 * renamed, the service would misread it, which could cause a false alarm or hide the bug.
 *
 * The evidence is a sample of today's operations, and how the model treats the stored one.
 */
import type { Service } from '../../contract/index.ts';
import { safely } from '../../lib/errors.ts';
import { readingsOf } from '../../lib/values/hidden-content.ts';
import { inexactPartOf, loadValue, storeValue } from '../../lib/values/stored-value.ts';
import { stateKey, visibleKey } from '../../lib/values/value-text.ts';
import { isObject, kindOf, partsOf, pathTo, tagOf } from '../../lib/values/values.ts';
import type { Knowledge } from '../node/callers.ts';
import { mix32 } from '../random/mix.ts';
import type { StoredOperation } from '../schedule/operation.ts';
import { EMPTY_READ } from './replicated.ts';

/** Draws one operation from a word. By default, its client knows what it knew in the run. */
export type Draw = (word: number, knowledge?: Knowledge) => unknown;

/** The drawn operation is the `same` one, perhaps in a new form; the `stored` one must replace it; or it is an `other`. */
export type Choice = 'same' | 'stored' | 'other';

/** Draws an operation from `count` fixed words, and leaves out those that give none. */
export function sampleOf(draw: Draw, count: number): { word: number; input: unknown }[] {
  // Small words often give the simplest operations, which random ones would miss.
  const words = Array.from({ length: count }, (_, i) => (i < count / 32 ? i : mix32(0, i) >>> 0));
  return words.flatMap((word) => {
    const input = safely(EMPTY_READ, () => draw(word));
    return input === EMPTY_READ ? [] : [{ word, input }];
  });
}

/** Whether `input` has exactly the stored fields. */
export function isSameInput(stored: StoredOperation, input: unknown): boolean {
  const isSame = JSON.stringify(storeValue(input)) === JSON.stringify(stored.input);
  return isSame && hasGetters(stored, input);
}

function hasGetters({ getters = [] }: StoredOperation, input: unknown): boolean {
  return getters.every((each) => readingsOf(input).includes(each));
}

/** The shrinker runs a file thousands of times, and a choice takes hundreds of draws. */
const choices = new WeakMap<StoredOperation, { service: Service; choice: Choice }>();

/** `all` are the operations of the schedule, and `draw` repeats the turn on which `stored` was drawn. */
export function choiceFor(
  stored: StoredOperation,
  all: readonly StoredOperation[],
  service: Service,
  draw: Draw,
): Choice {
  const known = choices.get(stored);
  if (known?.service === service) return known.choice;
  const choice = safely('other' as const, () => choose(stored, all, service, draw));
  choices.set(stored, { service, choice });
  return choice;
}

const SAMPLES = 256;

function choose(
  stored: StoredOperation,
  all: readonly StoredOperation[],
  service: Service,
  draw: Draw,
): Choice {
  const drawn = draw(stored.word);
  if (isSameInput(stored, drawn)) return 'same';
  const input = loadValue(stored.input!);
  const [then, now] = [leavesOf(input), leavesOf(drawn)];
  const todays = sampleOf(draw, SAMPLES).map((each) => each.input);
  const sample = todays.map(leavesOf);
  const unseen = then.filter(
    (leaf) => typeof leaf.value === 'string' && !sample.some((each) => has(each, leaf)),
  );
  const uses = unseen.map((leaf) => useOf(leaf, input, sample, service));
  const retired = unseen.filter((_, i) => uses[i] === 'retired');
  const isUsable =
    inexactPartOf(stored.input!) === null &&
    retired.length === 0 &&
    !isMisread(service, input, todays);
  if (isUsable && hasTodaysFields(then, sample)) return 'stored';
  // The new name of a kind occurs in no stored operation.
  const isRenamed = (leaf: Leaf): boolean => {
    const name = retired.includes(leaf) && now.find(({ path }) => path === leaf.path);
    return !!name && !all.some((each) => has(leavesOf(loadValue(each.input ?? null)), name));
  };
  const kept = then.filter((leaf) => !isRenamed(leaf));
  if (hasGetters(stored, drawn) && isWithin(kept, now)) return 'same';
  // A kind that clients no longer send has fields of its own, and a field that is gone does no harm.
  const isHarmless = uses.includes('known') || now.every((leaf) => has(then, leaf));
  return isUsable && isHarmless && !missesField(service, input, drawn) ? 'stored' : 'other';
}

/** A part of an operation. `field` is its type and its path, without the indices of lists. */
interface Leaf {
  readonly path: string;
  readonly field: string;
  readonly value: unknown;
}

function leavesOf(root: unknown): Leaf[] {
  const leaves: Leaf[] = [];
  const add = (path: string, type: string, value?: unknown): void =>
    void leaves.push({ path, field: `${type} ${path.replaceAll(/\[\d+\]/g, '[]')}`, value });
  const visit = (value: unknown, path: string): void => {
    if (!isObject(value)) return add(path, tagOf(value), value);
    const kind = kindOf(value);
    if (kind === 'bytes' || kind === 'instance') return add(path, tagOf(value), stateKey(value));
    const parts = kind === 'record' ? partsOf(value) : [...[...(value as unknown[])].entries()];
    if (kind !== 'record') add(path, kind, parts.length);
    for (const [key, child] of parts) visit(child, pathTo(path, key));
  };
  const stored = storeValue(root);
  // No stored operation has the methods of a class, so they count as a field that it lacks.
  if (inexactPartOf(stored) !== null) add('#methods', 'class');
  visit(loadValue(stored), '');
  return leaves;
}

function has(leaves: readonly Leaf[], { field, value }: Leaf): boolean {
  return leaves.some((each) => each.field === field && Object.is(each.value, value));
}

/** Whether each of `part` is in `whole`, at its own path or else at a new one. A number may have become a bigint. */
function isWithin(part: readonly Leaf[], whole: readonly Leaf[]): boolean {
  const added = whole.filter(({ path }) => !part.some((each) => each.path === path));
  return part.every(({ path, value }) => {
    const isEqual = (each: Leaf): boolean => String(each.value) === String(value);
    const inPlace = whole.find((each) => each.path === path);
    if (inPlace !== undefined) return isEqual(inPlace);
    const at = added.findIndex(isEqual);
    return at >= 0 && added.splice(at, 1).length > 0;
  });
}

/** A value that fewer operations of the sample share may be data, and not the kind of an operation. */
const MIN_OF_A_KIND = 8;

/** Whether an operation has only fields that today's have, and each that all of today's of its kind have. */
function hasTodaysFields(leaves: readonly Leaf[], sample: readonly Leaf[][]): boolean {
  const hasField = (each: readonly Leaf[], { field }: Leaf): boolean =>
    each.some((leaf) => leaf.field === field);
  const kinds = leaves
    .map((leaf) => sample.filter((each) => has(each, leaf)))
    .filter(({ length }) => length >= MIN_OF_A_KIND);
  const isComplete = (kind: readonly Leaf[][]): boolean =>
    kind[0]!.every((leaf) => hasField(leaves, leaf) || !kind.every((each) => hasField(each, leaf)));
  return (
    leaves.every((leaf) => sample.some((each) => hasField(each, leaf))) &&
    [sample, ...kinds].every(isComplete)
  );
}

const NONSENSE = 'no such name';

/**
 * Classifies a string that clients no longer send, by putting others in its place. It is `known` unless the model
 * treats it like nonsense. Then it is `retired` if the model knows today's strings too often for chance, and
 * otherwise `data`.
 */
function useOf(
  { field, value }: Leaf,
  input: unknown,
  sample: readonly Leaf[][],
  service: Service,
): 'known' | 'retired' | 'data' {
  const outcomeWith = (name: string): string =>
    outcomeOf(service, input, (key, each) => {
      if (key !== '$devalue') return each === value ? name : each;
      return (each as string).replaceAll(JSON.stringify(value), () => JSON.stringify(name));
    });
  const unknown = outcomeWith(NONSENSE);
  const isKnown = (name: string): boolean =>
    outcomeWith(name) !== unknown.replaceAll(NONSENSE, () => JSON.stringify(name).slice(1, -1));
  if (isKnown(value as string)) return 'known';
  const todays = sample.flat().filter((leaf) => leaf.field === field);
  const known = todays.filter((leaf) => isKnown(leaf.value as string));
  return known.length >= MIN_OF_A_KIND ? 'retired' : 'data';
}

/** Whether `input` makes the model throw or compute with something absent, as none of `todays` does. */
function isMisread(service: Service, input: unknown, todays: readonly unknown[]): boolean {
  const outcome = outcomeOf(service, input);
  return [THROWN, 'NaN', 'undefined'].some(
    (sign) =>
      outcome.includes(sign) && !todays.some((each) => outcomeOf(service, each).includes(sign)),
  );
}

/** Whether the model treats `input` differently once it also has the other fields of `drawn`. */
function missesField(service: Service, input: unknown, drawn: unknown): boolean {
  if (!isObject(input) || !isObject(drawn) || kindOf(input) !== 'record') return false;
  return outcomeOf(service, { ...drawn, ...input }) !== outcomeOf(service, input);
}

const THROWN = 'an error of the model';

/** Applies the model to its initial state and a copy of `input`. `edit` may change the JSON of that copy. */
function outcomeOf(
  service: Service,
  input: unknown,
  edit?: (key: string, value: unknown) => unknown,
): string {
  const copy = loadValue(JSON.parse(JSON.stringify(storeValue(input)), edit) as object);
  const times = { calledMs: -Infinity, answeredMs: Infinity };
  const { initial } = service;
  const step = (): unknown =>
    service.nextStates?.(initial, copy, undefined, times) ?? service.apply(initial, copy);
  return safely(THROWN, () => visibleKey(step()).text);
}
