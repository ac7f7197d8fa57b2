/** Why a register cannot have given an answer, as far as one sentence can say it. */
import { textOf, type Operation } from './model/operation.ts';
import type { RegisterInput } from './model/register.ts';

type RegisterOperation = Operation<RegisterInput>;

export type Reason =
  /** Nobody had begun to write the value that `read` found. */
  | { readonly code: 'not-written'; readonly read: RegisterOperation }
  /** `since` had ended before the read began, and nobody wrote the older value again. */
  | {
      readonly code: 'overwritten';
      readonly read: RegisterOperation;
      readonly since: RegisterOperation;
    }
  /** It takes more than two operations to see it. */
  | { readonly code: 'no-order' };

/** The reason behind the first read that has one of its own. `operations` are those of one register. */
export function reasonOf(operations: readonly RegisterOperation[]): Reason {
  const reads = operations.filter(
    ({ input, output }) => input.f === 'read' && output !== undefined,
  );
  // What is appended changes a value that somebody else wrote.
  if (operations.some(({ input }) => input.f === 'append')) return { code: 'no-order' };
  for (const read of reads) {
    const found = textOf(read.output);
    const writes = operations.filter((each) => writtenBy(each) === found);
    if (read.output !== null && writes.every(({ began }) => began > read.ended)) {
      return { code: 'not-written', read };
    }
    const since = operations.find((other) => {
      const written = writtenBy(other);
      const isLast = writes.every(({ ended }) => ended < other.began);
      return written !== null && written !== found && other.ended < read.began && isLast;
    });
    if (since !== undefined) return { code: 'overwritten', read, since };
  }
  return { code: 'no-order' };
}

/** The value that the register held afterwards because of the operation, as text; null: none for sure. */
function writtenBy({ input, output }: RegisterOperation): string | null {
  if (input.f === 'write') return textOf(input.value);
  return input.f === 'cas' && output !== false ? textOf(input.to) : null;
}
