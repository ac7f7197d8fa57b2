/** Makes the methods that take locales default to American English. */
import type { Replacements } from './replacements.ts';

type Service = 'Collator' | 'DateTimeFormat' | 'NumberFormat';
type Locales = string | string[] | undefined;

/** The realm removes this global before a guest runs. */
const { Intl: intl } = globalThis;

/** Returns a function that yields `en-US` wherever `service` would fall back on the machine's locale. */
export function localeChooser(service: Service): (locales: Locales) => Locales {
  const choose = (locales: Locales): Locales =>
    (intl[service] as typeof Intl.Collator).supportedLocalesOf(locales).length > 0
      ? locales
      : 'en-US';
  // Looking up a locale takes far longer than comparing two strings.
  const chosen = new Map<Locales, Locales>([[undefined, 'en-US']]);
  return (locales) =>
    typeof locales === 'object' ? choose(locales) : chosen.getOrInsertComputed(locales, choose);
}

/** Arrays need nothing, because they pass their locales on to their elements. */
export function simulateLocales(replace: Replacements): void {
  const forText = localeChooser('Collator');
  const forNumbers = localeChooser('NumberFormat');
  replace.method(String.prototype, 'localeCompare', (native, text, [other, locales, options]) =>
    native.call(text, other, forText(locales), options),
  );
  for (const name of ['toLocaleLowerCase', 'toLocaleUpperCase'])
    replace.method(String.prototype, name, (native, text, [locales]) =>
      native.call(text, forText(locales)),
    );
  for (const { prototype } of [Number, BigInt])
    replace.method(prototype, 'toLocaleString', (native, number, [locales, options]) =>
      native.call(number, forNumbers(locales), options),
    );
}
