/** Uses of the built-ins. Each export has the same result in any realm as on Node with UTC and en-US. */

function attempt(run) {
  try {
    return run();
  } catch (error) {
    return error.name;
  }
}

/** Berlin and New York skip 02:30 on the first two days. */
const DAYS = `2024-03-31|2024-03-10|2024-10-27|2024|2024-03|0001-01-01|0001-13-01|+275760-09-13|-000001-01-01|3/31/2024|31-Mar-24|Sun, 31 Mar 2024|March 10, 2024|2024.3.31|EST 1 Aug 1850|`;
const TIMES = '02:30|00:00:00|02:30:15.123|24:00|2:30 pm|2:30AM|2::5|25:00|';
const ZONES = '|Z|z| UT| utc| GMT+2| PDT|+01:00|-0500| -05| CET| (EST)| (a (+1) b)| (open| |\0Z';

export function parsing() {
  const texts = DAYS.split('|').flatMap((day) =>
    TIMES.split('|').flatMap((time) =>
      [`${day}T${time}`, `${day} ${time}`.trim(), `${time} ${day}`].flatMap((text) =>
        ZONES.split('|').map((zone) => text + zone),
      ),
    ),
  );
  return texts.map((text) => `${text}: ${Date.parse(text)} ${+new Date(text)}`);
}

export function dates() {
  const text = '2024-03-31T02:30';
  class Stamp extends Date {}
  const objects = [[text], { valueOf: () => text }, { [Symbol.toPrimitive]: () => text }];
  const parts = 'Date FullYear Hours Milliseconds Minutes Month Seconds Year'.split(' ');
  return [
    ...[Date, Stamp, new Date(0).constructor].flatMap((Class) => [
      +new Class(2024, 2, 31, 2, 30),
      Math.abs(new Class() - Date.now()) < 1e6,
      ...[text, ...objects, new Date(1_001), null, undefined, 1n, Symbol()].map((value) =>
        attempt(() => +new Class(value)),
      ),
    ]),
    ...[-1, 0, NaN].flatMap((time) =>
      parts.flatMap((part) => [
        new Date(time)[`get${part}`](),
        ...[5, '99.5', 2024, NaN].map((value) => new Date(time)[`set${part}`](value)),
      ]),
    ),
  ];
}

const LOCALES = [
  undefined,
  [],
  'xx',
  ['xx'],
  'und',
  'sv',
  'tr',
  ['xx', 'de'],
  'xx-u-kn',
  'a_b',
  '',
];
const inEachLocale = (uses) =>
  LOCALES.flatMap((locale) =>
    uses.map((use) => `${String(locale)}: ${attempt(() => use(locale))}`),
  );

export function locales() {
  return inEachLocale([
    (locale) => ['z', 'ä', 'ı', 'I', 'i', '10', '9'].sort((a, b) => a.localeCompare(b, locale)),
    (locale) => '10'.localeCompare('9', locale, { numeric: true }),
    (locale) => 'Iİ'.toLocaleLowerCase(locale) + 'iı'.toLocaleUpperCase(locale),
    (locale) => (12.5).toLocaleString(locale, { style: 'percent' }),
    ...[1234.5, 12345n, [1234.5, [12345n]], Float64Array.of(1234.5)].map(
      (value) => (locale) => value.toLocaleString(locale),
    ),
  ]);
}

export function intl() {
  if (typeof Intl === 'undefined') return [];
  return inEachLocale([
    (locale) => Intl.DateTimeFormat(locale, { timeStyle: 'full' }).format(0),
    (locale) => new Intl.DisplayNames(locale, { type: 'region' }).of('DE'),
    ...'Collator DurationFormat ListFormat NumberFormat PluralRules RelativeTimeFormat Segmenter'
      .split(' ')
      .map((name) => (locale) => new Intl[name](locale).resolvedOptions().locale.slice(0, 2)),
  ]);
}

export function temporal() {
  if (typeof Temporal === 'undefined') return [];
  const { Now } = Temporal;
  const types =
    'Instant PlainDate PlainDateTime PlainMonthDay PlainTime PlainYearMonth ZonedDateTime';
  const values = types
    .split(' ')
    .map((type) => Temporal[type].from('2024-03-31T02:30+09:00[Asia/Tokyo]'));
  return [
    Math.abs(Now.instant().epochMilliseconds - Date.now()) < 1e6,
    Math.abs(Date.parse(`${Now.plainDateTimeISO()}Z`) - Date.now()) < 1e6,
    Now.timeZoneId(),
    ...[undefined, 'Asia/Tokyo', null].map((zone) =>
      attempt(() => Now.zonedDateTimeISO(zone).offset),
    ),
    ...inEachLocale(
      [...values, new Temporal.Duration(1, 2)].flatMap((value) =>
        [undefined, { timeZone: 'Asia/Dubai' }, { calendar: 'iso8601' }].map(
          (options) => (locale) => value.toLocaleString(locale, options),
        ),
      ),
    ),
  ];
}

const fail = (message) => {
  throw Object.assign(new Error(message), { name: message });
};
const describe = (error) =>
  error.suppressed ? [error.error, error.suppressed].map(describe) : error.name;

/** Returns what `run` says, followed by its result or error. */
async function logOf(run) {
  const log = [];
  try {
    log.push(await run((what) => log.push(what)));
  } catch (error) {
    log.push(describe(error));
  }
  return log;
}

async function* counting(say) {
  try {
    yield 1;
    yield 2;
  } finally {
    await say('closing');
    say('closed');
  }
}

async function offset(item, index) {
  return item + index + this.by;
}

export function fromAsync() {
  class List extends Array {}
  const sources = [
    () => [1, Promise.resolve(2)],
    () => [1].values().map(async () => fail('item')),
    () => ({ length: 2, 0: Promise.resolve(1) }),
    () => 'ab',
    () => 5,
    () => null,
    counting,
  ];
  const logs = sources.flatMap((source) =>
    [undefined, offset, () => fail('map'), null].flatMap((map) =>
      [Array, List, undefined].map((Class) =>
        logOf(async (say) => {
          const result = await Array.fromAsync.call(Class, source(say), map, { by: 10 });
          return [result instanceof List, ...result];
        }),
      ),
    ),
  );
  const order = logOf(async (say) => {
    const done = Array.fromAsync([1, 2], say).then(say);
    for (let tick = 0; tick < 12; tick++) await say('tick');
    return done;
  });
  return Promise.all([...logs, order]);
}

export function disposal() {
  const steps = [
    (stack, say) => stack.defer(async () => say(await Promise.resolve('deferred'))),
    (stack, say) => say(stack.adopt('adopted', say)),
    (stack, say) => stack.use({ [Symbol.dispose]: () => new Promise(() => say('not awaited')) }),
    (stack, say) => stack.use(counting(say)).next(),
    (stack) => stack.use(null),
    (stack) => stack.use({}),
    (stack) => stack.defer(() => fail('thrown')),
    (stack) => stack.defer(async () => fail('rejected')),
    (stack) => stack.move().disposeAsync(),
    (stack) => stack.disposeAsync(),
  ];
  const logs = steps.flatMap((first) =>
    steps.map((second) =>
      logOf(async (say) => {
        const stack = new AsyncDisposableStack();
        await first(stack, say);
        await second(stack, say);
        say(stack.disposed);
        say(await stack[Symbol.asyncDispose]());
        return stack.disposed;
      }),
    ),
  );
  return Promise.all(logs);
}

export function otherPromises() {
  const bytes = Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0);
  const uses = [
    (say) => Promise.try(say, 'tried'),
    async () => Object.keys(await WebAssembly.instantiate(bytes)).sort(),
    async () => String(await WebAssembly.instantiate(await WebAssembly.compile(bytes))),
    () => WebAssembly.compile(bytes.slice(1)),
  ];
  return Promise.all(uses.map(logOf));
}
