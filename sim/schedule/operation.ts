/** The client operations that a schedule holds, so that it keeps its meaning when a service's `request` changes. */
import type { StoredValue } from '../../lib/values/stored-value.ts';
import type { Schedule } from './schedule.ts';

export interface StoredOperation {
  /** Such as `c1.7` or `read c2.3`. A store without sessions also has `c1.7, retry 1`. */
  readonly name: string;
  /** The `word` from which `request` has drawn the operation. */
  readonly word: number;
  /** The encoded operation. If it is absent, the operation is whatever `request` draws from the word. */
  readonly input?: StoredValue | undefined;
  /** What the getters of its instances returned, such as `amount: 7`. */
  readonly getters?: readonly string[] | undefined;
  /** The encoded `memory` and `nowMs` that `request` got, if the service's clients have those. */
  readonly knew?: StoredValue | undefined;
}

/** Returns `schedule` with these operations in place of its own. Undefined changes nothing. */
export function withOperations(
  schedule: Schedule,
  operations: readonly StoredOperation[] | undefined,
): Schedule {
  if (operations === undefined) return schedule;
  const { operations: _, ...config } = schedule.config;
  return { ...schedule, config: operations.length === 0 ? config : { ...config, operations } };
}
