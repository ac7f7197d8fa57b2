/** The reason why a decision does not apply was first a sentence, and is now an object. */
import type { Inapplicable, Reason } from '../../sim/world/scheduler.ts';
import { describeReason } from './reason.ts';

/** It is not enumerable, so it does not appear when a reason is compared or serialised. */
const TO_STRING: PropertyDescriptor = {
  configurable: true,
  value(this: Reason): string {
    return describeReason(this);
  },
};

/** Makes each reason in `result` convert to its sentence, and returns `result`. */
export function withSentences<T extends { readonly inapplicable: readonly Inapplicable[] } | null>(
  result: T,
): T {
  for (const { reason } of result?.inapplicable ?? []) {
    Reflect.defineProperty(reason, 'toString', TO_STRING);
  }
  return result;
}
