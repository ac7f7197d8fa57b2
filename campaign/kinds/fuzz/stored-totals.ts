/** The totals of a fuzz campaign as a journal stores them. */
import { z } from 'zod';
import { FAULT_NAMES, SITUATION_NAMES } from '../../../sim/coverage/tally.ts';
import { list } from '../../../sim/schedule/file/list.ts';
import {
  checkCounts,
  count,
  each,
  name,
  reachedCode,
  seed,
  type FieldsOf,
} from '../../journal/fields.ts';
import { mapCounters, storedCounters, type Counter, type Sums } from './counters.ts';
import type { Totals } from './totals.ts';

/** Counts that are stored as pairs of a name and a number. `what` says what the names stand for. */
function countsByName(what: string): z.ZodType<Record<string, number>> {
  return list(z.tuple([name, count]))
    .superRefine((all, context) => {
      const names = new Set<string>();
      const repeated = all.findIndex(([key], i) => names.add(key).size <= i);
      if (repeated >= 0)
        context.addIssue({ code: 'custom', path: [repeated, 0], message: `each ${what} once` });
    })
    .transform((all) => Object.fromEntries(all));
}

const SCHEMAS: Readonly<Record<Counter<unknown>['schema'], z.ZodType>> = {
  count,
  seed: seed.nullable(),
  // A message may be any text, even one that is unsafe as the name of a field.
  messages: countsByName('message'),
  progress: each(['runs', 'elections', 'proposals', 'committed', 'recoveries'], count),
};

const counters = mapCounters(({ schema, zero, isRequired }) =>
  isRequired === true ? SCHEMAS[schema] : SCHEMAS[schema].default(zero),
) as { readonly [K in keyof Sums]: z.ZodType<Sums[K]> };

/** A journal has no counts of a kind of fault that a later release has added. */
const faultCounts = z
  .strictObject({ attempted: count, applied: count })
  .default({ attempted: 0, applied: 0 });

export const totalsSchema: z.ZodType<Totals> = z.strictObject({
  ...counters,
  tally: z.strictObject({
    faults: each(FAULT_NAMES, faultCounts),
    situations: each(SITUATION_NAMES, count),
    // There can be more cells than an object in a file may have fields. The valid names depend on
    // the peer; `checkCells` checks them.
    cells: countsByName('cell'),
  }),
  code: reachedCode,
  ...checkCounts,
} satisfies FieldsOf<Totals>);

/** The form of `totals` that {@link totalsSchema} reads, once its bigints have become strings. */
export function totalsJson(totals: Totals): object {
  const { tally, code, evaluations, lacks } = totals;
  const sums = storedCounters(totals).map(([key, value, { schema }]): [string, unknown] => [
    key,
    schema === 'messages' ? Object.entries(value as object) : value,
  ]);
  const cells = Object.entries(tally.cells);
  return { ...Object.fromEntries(sums), tally: { ...tally, cells }, code, evaluations, lacks };
}
