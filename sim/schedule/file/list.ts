/** The schema of a list in a stored file. */
import { z } from 'zod';

/**
 * Like `z.array`, with at least `min` items, but stops at the first invalid item. `z.array` keeps
 * an issue for every one, which exhausts the stack or the heap on a long list.
 */
export function list<T>(item: z.ZodType<T>, min = 0): z.ZodType<T[]> {
  return z
    .custom<readonly unknown[]>((value) => Array.isArray(value) && value.length >= min, {
      error: min === 0 ? 'a list' : `a list of ${min} or more`,
    })
    .transform((items, context) => {
      const checked: T[] = [];
      for (const value of items) {
        const result = item.safeParse(value, { jitless: true });
        if (!result.success) {
          for (const issue of result.error.issues) {
            context.addIssue({ ...issue, path: [checked.length, ...issue.path], continue: false });
          }
          return z.NEVER;
        }
        checked.push(result.data);
      }
      return checked;
    });
}
