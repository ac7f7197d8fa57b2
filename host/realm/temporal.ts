/** Puts `Temporal` on virtual time, with UTC and American English as its defaults. */
import type { Unchecked } from './runtime.ts';
import { localeChooser } from './locales.ts';
import type { Replacements } from './replacements.ts';

declare const Temporal: Unchecked;

const TYPES =
  'Duration Instant PlainDate PlainDateTime PlainMonthDay PlainTime PlainYearMonth ZonedDateTime';

export function simulateTemporal(replace: Replacements, nowMs: () => number): void {
  if (typeof Temporal === 'undefined') return;
  // V8 creates this method in the context that first reads it, which would otherwise be the host's.
  Reflect.get(Date.prototype, 'toTemporalInstant');
  const { Instant, Now } = Temporal;
  const instant = (): Unchecked => new Instant(BigInt(Math.round(nowMs() * 1_000)) * 1_000n);
  const zoned = (zone: unknown = 'UTC'): Unchecked => instant().toZonedDateTimeISO(zone);
  replace.method(Now, 'instant', instant);
  replace.method(Now, 'timeZoneId', () => 'UTC');
  replace.method(Now, 'zonedDateTimeISO', (_, __, [zone]) => zoned(zone));
  for (const part of ['Date', 'DateTime', 'Time'])
    replace.method(Now, `plain${part}ISO`, (_, __, [zone]) => zoned(zone)[`toPlain${part}`]());

  const forDates = localeChooser('DateTimeFormat');
  for (const type of TYPES.split(' ')) {
    const { prototype } = Temporal[type];
    replace.method(prototype, 'toLocaleString', (native, self, [locales, options]) => {
      const hasZone = type === 'ZonedDateTime' || options?.timeZone !== undefined;
      const withZone = hasZone ? options : { __proto__: options, timeZone: 'UTC' };
      return native.call(self, forDates(locales), withZone);
    });
  }
}
