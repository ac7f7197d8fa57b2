/** Shortens a long counterexample: folds the steps that repeat, and omits those in the middle. */
import type { CounterexampleStep, CounterexampleTrace } from './counterexample.ts';
import { nameOf } from './summary.ts';

/** A step, or a sentence that stands for steps `first` to `last`. */
export type Row =
  | CounterexampleStep
  | { readonly first: number; readonly last: number; readonly text: string };

/** The longest exchange that is recognised, in steps. */
const MAX_PERIOD = 12;
/** Fewer steps than this take no more room than the sentence that would replace them. */
const MIN_HIDDEN = 3;

/**
 * Returns the rows of a counterexample, with about `maxSteps` steps at most. The steps that the
 * diagnosis names, and the last one, are always among them.
 */
export function abridge(counterexample: CounterexampleTrace, maxSteps: number): readonly Row[] {
  const { steps, diagnosis, conflictSteps, references } = counterexample;
  if (maxSteps === Infinity) return steps;
  const named = new Set([
    steps.length,
    ...references.map(({ step }) => step),
    ...(diagnosis?.suspects.map(({ step }) => step) ?? []),
    ...conflictSteps,
  ]);
  const isNamed = (row: Row): boolean => 'number' in row && named.has(row.number);
  return elide(fold(steps, isNamed), isNamed, maxSteps);
}

/** Names the steps `first` to `last`, which count from 1, by their events. */
export function nameOfRange(
  steps: readonly CounterexampleStep[],
  first: number,
  last: number,
): string {
  return [...new Set([first, last])].map((number) => nameOf(steps[number - 1]!)).join(' to ');
}

function fold(steps: readonly CounterexampleStep[], isNamed: (row: Row) => boolean): Row[] {
  // Repetitions differ only in their times and in the numbers of the steps that they refer to.
  const keys = steps.map(({ node, what, state }) =>
    JSON.stringify([node, what.replaceAll(/^at \S+|\(#?\d+->\)|\(->[#\d,]+\)/g, ''), state]),
  );
  const rows: Row[] = [];
  for (let at = 0; at < steps.length;) {
    let [period, hidden] = [1, 0];
    for (let size = 1; size <= Math.min(MAX_PERIOD, at); size++) {
      let end = at;
      while (end < steps.length && keys[end] === keys[end - size] && !isNamed(steps[end]!)) end++;
      const whole = end - at - ((end - at) % size);
      if (whole > hidden) [period, hidden] = [size, whole];
    }
    if (hidden < MIN_HIDDEN) {
      rows.push(steps[at++]!);
      continue;
    }
    const model = nameOfRange(steps, at - period + 1, at);
    const times = hidden === period ? 'once' : `${hidden / period} times`;
    rows.push({ first: at + 1, last: at + hidden, text: `repeat ${model} ${times}` });
    at += hidden;
  }
  return rows;
}

function elide(rows: readonly Row[], isNamed: (row: Row) => boolean, maxRows: number): Row[] {
  const places = rows.map((_, at) => at);
  const named = places.filter((at) => isNamed(rows[at]!));
  const byImportance = [
    ...named,
    ...named.map((at) => Math.max(0, at - 1)),
    ...places.slice(0, maxRows >> 2),
    ...places.toReversed(),
  ];
  const kept = new Set([...new Set(byImportance)].slice(0, Math.max(maxRows, named.length)));
  const shown: Row[] = [];
  for (let at = 0; at < rows.length;) {
    let end = at;
    while (end < rows.length && !kept.has(end)) end++;
    if (end - at < MIN_HIDDEN) {
      shown.push(rows[at++]!);
      continue;
    }
    const [from, to] = [rows[at]!, rows[end - 1]!];
    shown.push({
      first: 'number' in from ? from.number : from.first,
      last: 'number' in to ? to.number : to.last,
      text: "are omitted; 'step' and 'explore' show them",
    });
    at = end;
  }
  return shown;
}
