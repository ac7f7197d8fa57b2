/** Worst cases for the search: fifty concurrent operations, then a read that no order explains. */
import type { Operation } from '../model/operation.ts';
import type { RegisterInput } from '../model/register.ts';

const CLIENTS = 50;

function crowd(
  inputOf: (client: number) => RegisterInput,
  output?: null,
): readonly Operation<RegisterInput>[] {
  const all = Array.from({ length: CLIENTS }, (_, i) => {
    const ended = output === undefined ? Infinity : CLIENTS + i;
    return { process: `c${i}`, input: inputOf(i), output, began: i, ended };
  });
  const began = 2 * CLIENTS;
  return [
    ...all,
    { process: 'last', input: { f: 'read' }, output: 'never written', began, ended: began + 1 },
  ];
}

export const HARD_HISTORIES = {
  'writes of values that repeat': crowd((i) => ({ f: 'write', value: i % 25 }), null),
  'the same, never answered': crowd((i) => ({ f: 'write', value: i % 25 })),
  'appends, of which each order leaves another text': crowd(
    (i) => ({ f: 'append', value: `${i} ` }),
    null,
  ),
};
