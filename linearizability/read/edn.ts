/** Reads events in EDN: maps or records one after another, or in vectors or lists. */
import { briefValue, mapOf, setOf, type Entry } from '../model/values.ts';
import { EdnScanner, type Form } from './edn-scanner.ts';
import { AN_EVENT, FIELDS, type EventListener, type Fields, type Source } from './source.ts';

const FIELD_NAMES: ReadonlySet<unknown> = new Set(FIELDS);

/** Throws RaftSimError E_SYNTAX, E_TRUNCATED, E_KEY, E_TOO_DEEP, E_TOO_LARGE or E_SCHEMA. */
export function readEdnEvents(source: Source, onEvent: EventListener): void {
  const scanner = new EdnScanner(source);
  const read = (): void => {
    const { at } = scanner;
    onEvent(fieldsOf(scanner.form(), source, at), at);
  };
  for (let next = scanner.peek(0); next !== ''; next = scanner.peek(0)) {
    if (next === '[' || next === '(') scanner.collection(0, read);
    else read();
  }
}

/** Reads the next form of `scanner`. Throws as {@link readEdnEvents} does. */
export function readEdnValue(scanner: EdnScanner): unknown {
  scanner.peek(0);
  const { source, at } = scanner;
  return valueOf(scanner.form(), source, at);
}

function fieldsOf(form: Form, source: Source, at: number): Fields {
  // Recent versions of Jepsen print events as records: #jepsen.history.Op{...}.
  const event = isNode(form) && 'tag' in form ? form.form : form;
  if (!isNode(event) || !('map' in event)) {
    throw source.error('E_SCHEMA', at, briefValue(valueOf(form, source, at)), AN_EVENT);
  }
  const fields: Fields = {
    process: undefined,
    type: undefined,
    f: undefined,
    key: undefined,
    value: undefined,
    index: undefined,
    time: undefined,
  };
  for (let i = 0; i < event.map.length; i += 2) {
    const key = event.map[i]!;
    const name = (typeof key === 'string' ? unescaped(key) : keywordIn(key)) as keyof Fields;
    if (!FIELD_NAMES.has(name)) continue;
    if (fields[name] !== undefined) {
      throw source.error('E_KEY', at, `:${name} a second time`, 'each key once');
    }
    fields[name] = valueOf(event.map[i + 1]!, source, at);
  }
  return fields;
}

/** `at` is the offset of the event, for errors. */
function valueOf(form: Form, source: Source, at: number): unknown {
  if (typeof form === 'string') return unescaped(form);
  if (Array.isArray(form)) return form.map((item) => valueOf(item, source, at));
  if (!isNode(form)) return form;
  if ('set' in form) return setOf(form.set.map((item) => valueOf(item, source, at)));
  if ('tag' in form) return taggedValue(form.tag, form.form, source, at);
  if (!('map' in form)) return form;
  const items = form.map.map((item) => valueOf(item, source, at));
  const map = mapOf(items.flatMap((key, i): Entry[] => (i % 2 === 0 ? [[key, items[i + 1]]] : [])));
  if (map !== null) return map;
  throw source.error('E_KEY', at, 'a map with the same key twice', 'each key once');
}

function taggedValue(tag: string, form: Form, source: Source, at: number): unknown {
  // #:a{:b 1} abbreviates {:a/b 1}.
  if (tag.startsWith(':') && isNode(form) && 'map' in form) {
    const map = form.map.map((item, i) => {
      const name = i % 2 === 0 ? keywordIn(item) : null;
      return name === null || name.includes('/') ? item : { $keyword: `${tag.slice(1)}/${name}` };
    });
    return valueOf({ map }, source, at);
  }
  const value = valueOf(form, source, at);
  if (typeof value !== 'string') return { $tagged: [tag, value] };
  return {
    $tagged: [tag, tag === 'uuid' ? value.toLowerCase() : tag === 'inst' ? inUtc(value) : value],
  };
}

function isNode(form: Form): form is Exclude<Extract<Form, object>, Form[]> {
  return typeof form === 'object' && form !== null && !Array.isArray(form);
}

function keywordIn(form: Form): string | null {
  return isNode(form) && '$keyword' in form ? form.$keyword : null;
}

/** The escapes that the scanner accepts mean the same in JSON. */
function unescaped(text: string): string {
  return text.replaceAll(/\\(?:u.{4}|.)/g, (escape) => JSON.parse(`"${escape}"`) as string);
}

/** Gives the spellings of one instant the same text. `Date` alone would drop microseconds. */
function inUtc(instant: string): string {
  const [, seconds, fraction = '', zone] =
    /^([0-9-]{10}T[0-9:]{8})(?:\.([0-9]{1,12}))?(Z|[+-][0-9:]{5})$/.exec(instant) ?? [];
  const date = new Date(`${seconds}${zone}`);
  if (seconds === undefined || Number.isNaN(date.getTime())) return instant;
  return `${date.toISOString().slice(0, -4)}${fraction.replace(/0+$/, '').padEnd(3, '0')}Z`;
}
