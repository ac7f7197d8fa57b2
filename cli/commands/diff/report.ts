/** Two aligned runs as text. */
import { differencesOf, type Alignment, type Row } from '../../../record/compare/align.ts';
import type { Recording } from '../../../record/recording.ts';
import { sentenceOf } from '../../../record/format/events.ts';
import { textOf } from '../../../sim/node/values.ts';
import { grouped, label, plural } from '../../terminal/format.ts';

type Pair<T> = readonly [a: T, b: T];

/** The outcomes of both runs and their first difference. Not yet safe to print. */
export function diffLines(
  runs: Pair<Recording>,
  names: Pair<string>,
  { rows, first }: Alignment,
): string[] {
  const heads = runs.map(({ length, violation, result }, i) => {
    const outcome = violation === null ? result.verdict : `violates ${violation.property}`;
    return `${'AB'[i]}: ${names[i]}: ${plural(length, 'event')}, ${outcome}`;
  });
  if (first < 0) return [...heads, 'Every server does the same in both.'];
  const count = (counts: (row: Row) => boolean): string => grouped(rows.filter(counts).length);
  const tally = [
    `${count(({ same }) => same)} the same`,
    `${count(({ a, b, same }) => a >= 0 && b >= 0 && !same)} changed`,
    `${count(({ b }) => b < 0)} only in A`,
    `${count(({ a }) => a < 0)} only in B`,
  ];
  return [
    ...heads,
    `The first difference, after ${plural(first, 'event')} in common:`,
    ...differenceLines(runs, rows[first]!),
    `${label('Events')}${tally.join(', ')}`,
  ];
}

const shown = (value: unknown): string => (value === undefined ? 'nothing' : textOf(value));

function differenceLines([left, right]: Pair<Recording>, { a, b }: Row): string[] {
  if (b < 0) return [`${label('Only in A')}${sentenceOf(left, a)}`];
  if (a < 0) return [`${label('Only in B')}${sentenceOf(right, b)}`];
  const fields = differencesOf(left, a, right, b).map(
    ({ path, before, after }) => `${path}: ${shown(before)} | ${shown(after)}`,
  );
  if (fields.length === 0) fields.push('the same outcome, but after another event at this server');
  return [
    `${label('A')}${sentenceOf(left, a)}`,
    `${label('B')}${sentenceOf(right, b)}`,
    ...fields.map((field, i) => `${label(i === 0 ? 'Differs' : '')}${field}`),
  ];
}
