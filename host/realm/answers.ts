/** Carries a store's answer out of its realm as JSON, with boxes for what JSON would lose. */
import type { Json } from './runtime.ts';

const BOX = '<value>';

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
  const type = (part as Set<unknown> | null)?.[Symbol.toStringTag] ?? '';
  const isBoxed = type === 'Map' || type === 'Set' || type.endsWith('Array');
  return isBoxed ? { [BOX]: [type, Array.from(part as Set<unknown>)] } : part;
}

function unbox(_key: string, part: { readonly [BOX]?: [string, string] } | null): unknown {
  if (part?.[BOX] === undefined) return part;
  const [type, content] = part[BOX];
  if (type === 'BigInt') return BigInt(content);
  if (type === 'Number') return Number(content);
  return new (Reflect.get(globalThis, type) as SetConstructor)(content);
}
