/** Worst cases for the search: fifty concurrent operations, then reads that no order explains. */
import type { Operation } from '../model/operation.ts';
import type { RegisterInput } from '../model/register.ts';

const CLIENTS = 50;

/** The reads follow each other after all other operations, and return `answers`. */
export function crowd(
  inputOf: (client: number) => RegisterInput,
  output: null | undefined,
  answers: readonly unknown[],
): readonly Operation<RegisterInput>[] {
  const all = Array.from({ length: CLIENTS }, (_, i) => {
    const ended = output === undefined ? Infinity : CLIENTS + i;
    return { process: `c${i}`, input: inputOf(i), output, began: i, ended };
  });
  const reads = answers.map((answer, i): Operation<RegisterInput> => {
    const began = 2 * (CLIENTS + i);
    return { process: 'last', input: { f: 'read' }, output: answer, began, ended: began + 1 };
  });
  return [...all, ...reads];
}

export const HARD_HISTORIES = {
  'writes of values that repeat': crowd((i) => ({ f: 'write', value: i % 25 }), null, [0, 1]),
  'appends of which one is lost': crowd((i) => ({ f: 'append', value: 'x'.repeat(i + 1) }), null, [
    'x'.repeat((CLIENTS * (CLIENTS + 1)) / 2 - 1),
  ]),
};
