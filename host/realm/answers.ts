/** Carries a store's answer out of its realm as JSON, with boxes for what JSON would lose. */
import { isObject, kindOf, partsOf } from '../../lib/values.ts';
import type { Json } from './runtime.ts';

const BOX = '<value>';
const INSTANCE = 'instance';

type Box = readonly [type: string, content: string, fields?: object];

export function packAnswer(answer: unknown): Json {
  if (typeof answer === 'string' || answer === null) return answer;
  return JSON.parse(JSON.stringify(answer, box)) as Json;
}

/** The inverse of {@link packAnswer}. The result belongs to the caller's realm. */
export function unpackAnswer(packed: unknown): unknown {
  if (typeof packed !== 'object' || packed === null) return packed;
  return JSON.parse(JSON.stringify(packed), unbox);
}

function box(_key: string, part: unknown): unknown {
  if (typeof part === 'bigint' || (typeof part === 'number' && !Number.isFinite(part)))
    return { [BOX]: [typeof part === 'bigint' ? 'BigInt' : 'Number', String(part)] };
  if (isObject(part) && kindOf(part) === 'instance')
    return { [BOX]: [INSTANCE, part.constructor.name, Object.fromEntries(partsOf(part))] };
  const type = (part as Set<unknown> | null)?.[Symbol.toStringTag] ?? '';
  const isBoxed = type === 'Map' || type === 'Set' || type.endsWith('Array');
  return isBoxed ? { [BOX]: [type, Array.from(part as Set<unknown>)] } : part;
}

function unbox(_key: string, part: { readonly [BOX]?: Box } | null): unknown {
  if (part?.[BOX] === undefined) return part;
  const [type, content, fields] = part[BOX];
  // Instances are compared by their fields and the name of their class.
  if (type === INSTANCE)
    return Object.assign(Object.create({ constructor: { name: content } }) as object, fields);
  if (type === 'BigInt') return BigInt(content);
  if (type === 'Number') return Number(content);
  return new (Reflect.get(globalThis, type) as SetConstructor)(content);
}
