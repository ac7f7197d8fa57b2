/**
 * Reads what only V8's inspector can: the variables of a closure, and the private fields of an instance.
 *
 * A display reads the private fields of at most 50 instances. Printing a smaller part shows the others,
 * unless they lie within one private field.
 */
import { leaf, UNREAD_NAME } from './shape.ts';
import { held, HELD_GLOBAL } from '../../held.ts';
import type { Part } from '../values.ts';
import { inspector, type InspectorSession, realGlobal } from '../../debugging.ts';
import { copyForDisplay } from './copy.ts';

/** These are the parts of the inspector's protocol that this file uses. It also loads in browsers. */
interface Remote {
  readonly type: string;
  readonly objectId?: string;
  readonly value?: unknown;
  readonly unserializableValue?: string;
}

interface Property {
  readonly name: string;
  readonly value?: Remote;
}

interface Properties {
  readonly internalProperties?: readonly Property[];
  readonly privateProperties?: readonly Property[];
}

/** An element of V8's list `[[Scopes]]`. */
interface Scope {
  readonly description: string;
  readonly object: object;
}

/**
 * The variables of each closure around a function, innermost first. The list is taken as a whole,
 * because a description of each variable would cost far more than a step.
 */
export function closuresOf(method: unknown): object[] {
  if (typeof method !== 'function') return [];
  return inspect(method, ({ internalProperties = [] }) => {
    const list = internalProperties.find(({ name }) => name === '[[Scopes]]')?.value;
    if (list === undefined) return [];
    const functionDeclaration = `function () { ${HELD_GLOBAL}.values = [this]; }`;
    request('callFunctionOn', { objectId: list.objectId, functionDeclaration });
    return Array.from(held.values[0] as ArrayLike<Scope>)
      .filter(({ description }) => /^(?:Closure|Block)/.test(description))
      .map(({ object }) => object);
  });
}

export function variablesOf(scope: object): object {
  const variables: Record<string, unknown> = {};
  for (const name of Object.keys(scope)) {
    try {
      const value: unknown = Reflect.get(scope, name);
      if (typeof value !== 'function') variables[name] = value;
    } catch {
      // Newer versions of V8 throw for a variable that is not initialised yet.
    }
  }
  return variables;
}

export function privateFieldsOf(object: object): object {
  return inspect(object, ({ privateProperties = [] }) => toObject(privateProperties));
}

const MAX_INSPECTED = 50;

/** Whether the instances of each prototype have private fields. */
const hasPrivateFields = new WeakMap<object, boolean>();
const UNREAD: readonly Part[] = [[UNREAD_NAME, leaf('<private fields>')]];

/**
 * Returns a reader of private fields for one display. The inspector is slow, so it only marks them after `limit`
 * instances. With `copies`, no getter or `toJSON` behind such a field can run.
 */
export function privateReader(
  copies: boolean,
  limit = MAX_INSPECTED,
): (instance: object) => readonly Part[] {
  let count = 0;
  const privateParts = (instance: object): readonly Part[] =>
    readPrivate(instance, () => count++ < limit);
  if (!copies) return privateParts;
  return (instance) =>
    privateParts(instance).map(([name, item]) => [
      name,
      copyForDisplay(item, { privateParts }, instance),
    ]);
}

function readPrivate(instance: object, mayRead: () => boolean): readonly Part[] {
  const prototype = Object.getPrototypeOf(instance) as object;
  if (hasPrivateFields.get(prototype) === false) return [];
  if (hasPrivateFields.has(prototype) && !mayRead()) return UNREAD;
  try {
    const parts = withMailbox(() =>
      inspect(instance, ({ privateProperties = [] }) =>
        Object.entries(toObject(privateProperties, true)),
      ),
    );
    hasPrivateFields.set(prototype, parts.length > 0);
    return parts;
  } catch {
    return UNREAD;
  }
}

/** Lets the inspector reach `held` even if this module runs in a test runner's sandbox. */
function withMailbox<T>(body: () => T): T {
  const global = realGlobal();
  if (global[HELD_GLOBAL] === held) return body();
  const before = Object.getOwnPropertyDescriptor(global, HELD_GLOBAL);
  Reflect.defineProperty(global, HELD_GLOBAL, { value: held, configurable: true });
  try {
    return body();
  } finally {
    if (before === undefined) Reflect.deleteProperty(global, HELD_GLOBAL);
    else Reflect.defineProperty(global, HELD_GLOBAL, before);
  }
}

let session: InspectorSession | undefined;

function inspect<T>(value: object, read: (properties: Properties) => T): T {
  // oxlint-disable-next-line no-restricted-globals -- only the inspector reads it
  Reflect.defineProperty(globalThis, HELD_GLOBAL, { value: held, configurable: true });
  session ??= new (inspector()!.Session)();
  session.connect();
  held.values = [value];
  try {
    const params = { expression: `${HELD_GLOBAL}.values[0]` };
    return read(propertiesOf((request('evaluate', params) as { result: Remote }).result));
  } finally {
    held.values = [];
    // A connection keeps its objects alive, and with them the whole sandbox of a Jest file.
    session.disconnect();
  }
}

function propertiesOf({ objectId }: Remote): Properties {
  return request('getProperties', { objectId, ownProperties: true }) as Properties;
}

/**
 * Turns the inspector's description of fields into an object with their real values. Unless it `isExact`,
 * a number that JSON lacks is undefined, as stored identities require.
 */
function toObject(properties: readonly Property[], isExact = false): object {
  const data = properties.filter(({ value }) => value !== undefined && value.type !== 'function');
  const objectId = data.find(({ value }) => value!.objectId !== undefined)?.value!.objectId;
  held.values = data.map(({ value }): unknown => value!.value);
  if (objectId !== undefined) {
    request('callFunctionOn', {
      objectId,
      functionDeclaration: `function (...values) { ${HELD_GLOBAL}.values = values; }`,
      arguments: data.map(({ value }) =>
        value!.objectId === undefined ? { value: value!.value } : { objectId: value!.objectId },
      ),
    });
  }
  return Object.fromEntries(
    data.map(({ name, value }, at) => {
      const text = isExact ? value!.unserializableValue : undefined;
      if (text === undefined) return [name, held.values[at]];
      return [name, value!.type === 'bigint' ? BigInt(text.slice(0, -1)) : Number(text)];
    }),
  );
}

function request(method: string, params: object): unknown {
  let outcome: [Error | null, unknown] = [null, undefined];
  session!.post(`Runtime.${method}`, params, (error, answer) => (outcome = [error, answer]));
  if (outcome[0] !== null) throw outcome[0];
  return outcome[1];
}
