/** The schema of a list in a stored file. */
import { z } from 'zod';

/** Far more than any list holds that does not grow with the length of a run or campaign. */
const DEFAULT_MAX = 100_000;
/** The items that are validated together. */
const BATCH = 256;

/**
 * Like `z.array` with `min` to `max` items, but stops soon after the first invalid item. `z.array`
 * keeps an issue for every one, which exhausts the stack or the heap on a long list.
 */
export function list<T>(item: z.ZodType<T>, min = 0, max = DEFAULT_MAX): z.ZodType<T[]> {
  const batch = z.array(item);
  return z
    .custom<readonly unknown[]>(
      (value) => Array.isArray(value) && value.length >= min && value.length <= max,
      {
        error: ({ input }) => {
          if (!Array.isArray(input)) return 'a list';
          return input.length < min ? `a list of ${min} or more` : `a list of at most ${max}`;
        },
      },
    )
    .transform((items, context) => {
      const checked: T[] = [];
      for (let start = 0; start < items.length; start += BATCH) {
        const result = batch.safeParse(items.slice(start, start + BATCH), { jitless: true });
        if (result.success) {
          if (items.length <= BATCH) return result.data;
          checked.push(...result.data);
          continue;
        }
        const { issues } = result.error;
        for (const issue of issues.filter(({ path }) => path[0] === issues[0]!.path[0])) {
          const [index, ...inside] = issue.path;
          context.addIssue({ ...issue, path: [start + Number(index), ...inside], continue: false });
        }
        // After an unknown field, zod still runs the transforms around this list, which expect a list.
        return checked;
      }
      return checked;
    });
}

/** A list that grows with a run or campaign, so that only the size of the file limits it. */
export function longList<T>(item: z.ZodType<T>): z.ZodType<T[]> {
  return list(item, 0, Infinity);
}
