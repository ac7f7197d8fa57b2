/** Reads events in EDN: maps or records one after another, or in vectors or lists. */
import { parseEDNString } from 'edn-data';
import { briefValue, exactNumber, mapOf, setOf, type Entry } from '../model/values.ts';
import { CHARACTER_TAG, EdnScanner, NUMBER_TAG, TAG_PREFIX } from './edn-scanner.ts';
import { AN_EVENT, FIELDS, type EventListener, type Fields, type Source } from './source.ts';

/** A value as edn-data returns it by default. */
type Parsed =
  | null
  | boolean
  | number
  | string
  | Parsed[]
  | { readonly key: string }
  | { readonly sym: string }
  | { readonly list: readonly Parsed[] }
  | { readonly set: readonly Parsed[] }
  | { readonly map: readonly (readonly [Parsed, Parsed])[] }
  | { readonly tag: string; readonly val: Parsed };

const FIELD_NAMES: ReadonlySet<unknown> = new Set(FIELDS);

export class EdnReader {
  private readonly source: Source;
  /** The offset of the current event, for errors. */
  private at = 0;
  /**
   * edn-data builds a string character by character, which V8 stores as a tree thirty times its
   * size. Looking it up here flattens it, and equal strings then share their memory.
   */
  private readonly strings = new Map<string, string>();

  constructor(source: Source) {
    this.source = source;
  }

  /** Throws RaftSimError E_SYNTAX, E_TRUNCATED, E_KEY, E_TOO_DEEP, E_TOO_LARGE or E_SCHEMA. */
  events(onEvent: EventListener): void {
    const scanner = new EdnScanner(this.source);
    const read = (): void => {
      this.at = scanner.at;
      onEvent(this.fieldsOf(parseEDNString(scanner.form()) as Parsed), this.at);
    };
    for (let next = scanner.peek(0); next !== ''; next = scanner.peek(0)) {
      if (next === '[' || next === '(') scanner.collection(0, read);
      else read();
    }
  }

  /** Reads the next form of `scanner`. Throws as {@link events} does. */
  value(scanner: EdnScanner): unknown {
    scanner.peek(0);
    this.at = scanner.at;
    return this.convert(parseEDNString(scanner.form()) as Parsed);
  }

  private fieldsOf(form: Parsed): Fields {
    // Recent versions of Jepsen print events as records: #jepsen.history.Op{...}.
    const event = isNode(form) && 'tag' in form ? form.val : form;
    if (!isNode(event) || !('map' in event)) {
      throw this.source.error('E_SCHEMA', this.at, briefValue(this.convert(form)), AN_EVENT);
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
    for (const [key, value] of event.map) {
      const name = (isNode(key) && 'key' in key ? key.key : key) as keyof Fields;
      if (!FIELD_NAMES.has(name)) continue;
      if (fields[name] !== undefined) {
        throw this.source.error('E_KEY', this.at, `:${name} a second time`, 'each key once');
      }
      fields[name] = this.convert(value);
    }
    return fields;
  }

  private convert(form: Parsed): unknown {
    if (typeof form === 'string') return this.intern(form);
    if (typeof form === 'number') return form + 0;
    if (typeof form !== 'object' || form === null) return form;
    const all = (items: readonly Parsed[]): unknown[] => items.map((item) => this.convert(item));
    if (Array.isArray(form)) return all(form);
    if ('key' in form) return { $keyword: this.intern(form.key) };
    if ('sym' in form) return { $symbol: this.intern(form.sym) };
    // As in Clojure, a list equals a vector with the same items.
    if ('list' in form) return all(form.list);
    if ('set' in form) return setOf(all(form.set));
    if ('tag' in form) return this.convertTagged(form.tag, form.val);
    return this.mapOf(form.map.map(([key, value]) => [this.convert(key), this.convert(value)]));
  }

  private mapOf(entries: readonly Entry[]): object {
    const map = mapOf(entries);
    if (map !== null) return map;
    throw this.source.error('E_KEY', this.at, 'a map with the same key twice', 'each key once');
  }

  private convertTagged(respelled: string, form: Parsed): unknown {
    if (respelled === NUMBER_TAG) return numberOf(form as string);
    if (respelled === CHARACTER_TAG) return { $character: form };
    const tag = this.intern(respelled.slice(TAG_PREFIX.length));
    // #:a{:b 1} abbreviates {:a/b 1}.
    if (tag.startsWith(':') && isNode(form) && 'map' in form) {
      const qualify = (key: Parsed): Parsed =>
        isNode(key) && 'key' in key && !key.key.includes('/')
          ? { key: `${tag.slice(1)}/${key.key}` }
          : key;
      return this.convert({ map: form.map.map(([key, value]) => [qualify(key), value]) });
    }
    const value = this.convert(form);
    if (typeof value !== 'string') return { $tagged: [tag, value] };
    return {
      $tagged: [tag, tag === 'uuid' ? value.toLowerCase() : tag === 'inst' ? inUtc(value) : value],
    };
  }

  private intern(text: string): string {
    const known = this.strings.get(text);
    if (known !== undefined) return known;
    if (this.strings.size >= 1_000) this.strings.clear();
    this.strings.set(text, text);
    return text;
  }
}

function isNode(form: Parsed): form is Exclude<Extract<Parsed, object>, Parsed[]> {
  return typeof form === 'object' && form !== null && !Array.isArray(form);
}

function numberOf(token: string): unknown {
  if (token.startsWith('0x')) return exactNumber(String(BigInt(token)));
  if (token.startsWith('#') || token.includes('/')) return { $number: token };
  return exactNumber(token.replace(/[MN]$/, ''));
}

/** Gives the spellings of one instant the same text. `Date` alone would drop microseconds. */
function inUtc(instant: string): string {
  const [, seconds, fraction = '', zone] =
    /^([0-9-]{10}T[0-9:]{8})(?:\.([0-9]{1,12}))?(Z|[+-][0-9:]{5})$/.exec(instant) ?? [];
  const date = new Date(`${seconds}${zone}`);
  if (seconds === undefined || Number.isNaN(date.getTime())) return instant;
  return `${date.toISOString().slice(0, -4)}${fraction.replace(/0+$/, '').padEnd(3, '0')}Z`;
}
