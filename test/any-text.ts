/**
 * Arbitrary text, including lone surrogates. Same as fast-check's `string({ unit: 'binary' })`, but without the second that
 * the latter spends in each suite on building its table of characters.
 */
import * as fc from 'fast-check';

const UNIT = fc.integer({ min: 0, max: 0x10_ff_ff }).map((point) => String.fromCodePoint(point));

export function anyText(maxLength?: number): fc.Arbitrary<string> {
  return fc.string({ unit: UNIT, ...(maxLength === undefined ? {} : { maxLength }) });
}
