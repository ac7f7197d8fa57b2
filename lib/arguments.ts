/**
 * Run-time checks for the arguments of public functions. JavaScript, tsx and swc do not check
 * types, and a wrong argument must not turn into a run that tests nothing and passes.
 *
 * Every check throws RaftSimError E_USAGE, naming the function and the argument.
 */
import { closest, describeValue, didYouMean, RaftSimError } from './errors.ts';

/** The names of all options of type `T`. The compiler rejects a table that omits one. */
export type OptionNames<T> = Readonly<Record<keyof T, true>>;

/** Checks the arguments of one function. Each method returns `this` for chaining. */
export class Arguments {
  private readonly source: string;

  constructor(source: string) {
    this.source = source;
  }

  /** Throws unless `isValid`. `expected` completes the sentence "expected ...". */
  that(path: string, value: unknown, isValid: boolean, expected: string): this {
    if (isValid) return this;
    const { source } = this;
    throw new RaftSimError('E_USAGE', { source, path, found: describeValue(value), expected });
  }

  /** An object that has all of `members`. */
  object(path: string, value: unknown, ...members: readonly string[]): this {
    this.that(path, value, isRecord(value), 'an object');
    for (const name of members) {
      if (Reflect.get(value as object, name) !== undefined) continue;
      this.that(`${path}.${name}`, undefined, false, 'a value');
    }
    return this;
  }

  /**
   * An object without a misspelt option. `known` is a list of the names, or an object that has them as its keys.
   * `path` locates options that are nested in others.
   */
  known(options: unknown, known: readonly string[] | object, path?: string): this {
    this.object(path ?? 'options', options);
    const names: readonly string[] = Array.isArray(known) ? known : Object.keys(known);
    const unknown = Object.keys(options as object).find((name) => !names.includes(name));
    if (unknown === undefined) return this;
    const { source } = this;
    const full = path === undefined ? unknown : `${path}.${unknown}`;
    const expected = `one of ${names.join(', ')}`;
    throw new RaftSimError('E_USAGE', {
      source,
      path: full,
      found: 'an unknown option',
      expected,
      message: `${source}: unknown option ${describeValue(full)}; expected ${expected}`,
      hint: didYouMean(unknown === 'peers' ? 'servers' : unknown, names),
    });
  }

  /** An object of the user's, which may have any member but a misspelling of one of `optional` that it lacks. */
  spelt(value: object, optional: readonly string[], path: string): this {
    const lacking = optional.filter((name) => !(name in value));
    const wrong = Object.keys(value).find(
      (key) => !optional.includes(key) && closest(key, lacking),
    );
    return wrong === undefined ? this : this.known({ [wrong]: true }, optional, path);
  }

  list(path: string, value: unknown): this {
    return this.that(path, value, Array.isArray(value), 'a list');
  }

  text(path: string, value: unknown): this {
    return this.that(path, value, typeof value === 'string', 'a string');
  }

  function(path: string, value: unknown): this {
    return this.that(path, value, typeof value === 'function', 'a function');
  }

  /** An integer from `min` to `max`, both included. */
  integer(path: string, value: unknown, min: number, max = Infinity): this {
    if (Number.isInteger(value) && (value as number) >= min && (value as number) <= max)
      return this;
    const range = max === Infinity ? `of at least ${min}` : `from ${min} to ${max}`;
    return this.that(path, value, false, `an integer ${range}`);
  }

  /** A number of at least `min`. Infinity is allowed, as for a budget. */
  number(path: string, value: unknown, min = 0): this {
    if (typeof value === 'number' && value >= min) return this;
    return this.that(path, value, false, `a number of at least ${min}`);
  }

  /** A recorded run. */
  recording(path: string, value: unknown): this {
    const isValid = isRecord(value) && 'events' in value && 'peer' in value;
    return this.that(path, value, isValid, 'a Recording');
  }
}

export function argumentsOf(source: string): Arguments {
  return new Arguments(source);
}

export function isRecord(value: unknown): value is Readonly<Record<PropertyKey, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
