/** Carries a store's answer out of its realm as JSON, with boxes for what JSON would lose. */
import { isCode, isObject, kindOf, partsOf } from '../../lib/values/values.ts';
import type { Json } from './runtime.ts';
import {
  classesOf,
  classNameOf,
  gettersOf,
  MAX_GETTER_DEPTH,
  withoutClass,
} from '../../lib/values/instances.ts';

const BOX = '<value>';
const INSTANCE = 'instance';

type Box = readonly [type: string, content: string, fields?: object, getters?: object];

/** `depth` is the number of getters that have led to `answer`. */
export function packAnswer(answer: unknown, depth = 0): Json {
  if (typeof answer === 'string' || answer === null) return answer;
  return JSON.parse(JSON.stringify(answer, (_key, part) => box(part, depth))) as Json;
}

/** The inverse of {@link packAnswer}. The result belongs to the caller's realm. */
export function unpackAnswer(packed: unknown): unknown {
  if (typeof packed !== 'object' || packed === null) return packed;
  return JSON.parse(JSON.stringify(packed), unbox);
}

function box(part: unknown, depth: number): unknown {
  if (typeof part === 'bigint' || (typeof part === 'number' && !Number.isFinite(part)))
    return { [BOX]: [typeof part === 'bigint' ? 'BigInt' : 'Number', String(part)] };
  if (isCode(part)) return { [BOX]: [typeof part, (part as symbol).description ?? ''] };
  if (!isObject(part)) return part;
  const kind = kindOf(part);
  if (kind === 'instance' || (kind !== 'bytes' && classesOf(part, kind).length > 0)) {
    const fields = kind === 'instance' ? Object.fromEntries(partsOf(part)) : withoutClass(part);
    return { [BOX]: [INSTANCE, classNameOf(part), fields, packGetters(part, depth)] };
  }
  const type = (part as Set<unknown>)[Symbol.toStringTag] ?? '';
  if (kind === 'Map' || kind === 'Set')
    return { [BOX]: [type, [...(part as Set<unknown>)], { ...part }] };
  return type.endsWith('Array') ? { [BOX]: [type, Array.from(part as Uint8Array)] } : part;
}

function packGetters(instance: object, depth: number): object {
  const packed: Record<string, Json> = {};
  for (const [name, result] of depth < MAX_GETTER_DEPTH ? gettersOf(instance) : []) {
    try {
      packed[name as string] = packAnswer(result ?? null, depth + 1);
    } catch {
      // A getter that returns a cycle counts as one that throws.
    }
  }
  return packed;
}

function unbox(_key: string, part: { readonly [BOX]?: Box } | null): unknown {
  if (part?.[BOX] === undefined) return part;
  const [type, content, fields, getters = {}] = part[BOX];
  if (type === INSTANCE) {
    // Instances are compared by their fields, their getters and the name of their class.
    const prototype = Object.create(Object.getPrototypeOf(fields) as object) as object;
    Object.defineProperty(prototype, 'constructor', { value: { name: content } });
    for (const [name, result] of Object.entries(getters))
      Object.defineProperty(prototype, name, { get: (): unknown => result });
    return Object.setPrototypeOf(fields, prototype);
  }
  if (type === 'function') return (): void => undefined;
  if (type === 'symbol') return Symbol.for(content);
  if (type === 'BigInt') return BigInt(content);
  if (type === 'Number') return Number(content);
  return Object.assign(new (Reflect.get(globalThis, type) as SetConstructor)(content), fields);
}
