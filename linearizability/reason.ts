/** Classifies why the history of a register is not linearizable, for a one-sentence explanation. */
import { textOf, type Operation } from './model/operation.ts';
import type { RegisterInput } from './model/register.ts';

type RegisterOperation = Operation<RegisterInput>;

export type Reason =
  /** `read` returned a value before any write of it had begun. */
  | { readonly code: 'not-written'; readonly read: RegisterOperation }
  /** `read` returned a value that `since` had overwritten before the read began. */
  | {
      readonly code: 'overwritten';
      readonly read: RegisterOperation;
      readonly since: RegisterOperation;
    }
  /** No pair of operations shows the problem. */
  | { readonly code: 'no-order' };

/** Returns the reason for the first read that has a simple one. All operations share a key. */
export function findReason(operations: readonly RegisterOperation[]): Reason {
  const reads = operations.filter(
    ({ input, output }) => input.f === 'read' && output !== undefined,
  );
  // Appends derive new values from old ones, so reads cannot be matched with writes.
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

/** Returns the value that an operation may have written, as text; null if it wrote nothing. */
function writtenBy({ input, output }: RegisterOperation): string | null {
  if (input.f === 'write') return textOf(input.value);
  return input.f === 'cas' && output !== false ? textOf(input.to) : null;
}
