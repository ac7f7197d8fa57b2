/** Classifies why the history of a register is not linearizable, for a one-sentence explanation. */
import { isSame, type Operation } from './model/operation.ts';
import type { RegisterInput } from './model/register.ts';

type RegisterOperation = Operation<RegisterInput>;

export type Reason =
  /** `read` returned a value before any write of it had begun. */
  | { readonly code: 'not-written'; readonly read: RegisterOperation }
  /**
   * `read` returned a value that `since` had overwritten before the read began, or that lacks what
   * `since` had appended by then.
   */
  | {
      readonly code: 'overwritten' | 'append-lost';
      readonly read: RegisterOperation;
      readonly since: RegisterOperation;
    }
  /** No pair of operations shows the problem. */
  | { readonly code: 'no-order' };

/** Each read costs a pass over the operations. A shrunk history has only a few, the culprit last. */
const MAX_READS = 20;

/**
 * Returns the reason for the first read that has a simple one. All operations share a key, whose
 * first value is `initial`.
 */
export function findReason(
  operations: readonly RegisterOperation[],
  initial: unknown = null,
): Reason {
  const reads = operations.filter(
    ({ input, output }) => input.f === 'read' && output !== undefined,
  );
  const hasAppends = operations.some(({ input }) => input.f === 'append');
  for (const read of reads.slice(-MAX_READS)) {
    const { output } = read;
    /** Whether the read may have returned `value`, or what appends made of it. */
    const explains = (value: unknown): boolean =>
      hasAppends && typeof output === 'string'
        ? value !== undefined && (typeof value !== 'string' || output.startsWith(value))
        : isSame(value, output);
    const sources = operations.filter(
      (each) => each.began < read.ended && explains(writtenBy(each)),
    );
    if (sources.length === 0 && !explains(initial)) return { code: 'not-written', read };
    const lastEnd = sources.reduce((last, { ended }) => Math.max(last, ended), -Infinity);
    for (const since of operations) {
      if (since.began <= lastEnd || since.ended >= read.began) continue;
      const { input } = since;
      if (writtenBy(since) !== undefined) return { code: 'overwritten', read, since };
      if (input.f === 'append' && !(typeof output === 'string' && output.includes(input.value))) {
        return { code: 'append-lost', read, since };
      }
    }
  }
  return { code: 'no-order' };
}

/** Returns the value that an operation may have written; undefined if it wrote none. */
function writtenBy({ input, output }: RegisterOperation): unknown {
  if (input.f === 'write') return input.value;
  return input.f === 'cas' && output !== false ? input.to : undefined;
}
