/**
 * Scrambles all human-readable text, to expose code that parses the sentences of another module.
 */
import { jest } from '@jest/globals';
import type { Peer } from '../contract/peer.ts';
import type { Property } from '../sim/check/violation.ts';

let isScrambling = false;

/** Replaces each letter and digit by the next one: the length stays the same, and no pattern matches. */
export function scramble(text: string): string {
  return text.replaceAll(/[a-z0-9]/gi, (sign) => {
    if (sign === 'z') return 'a';
    if (sign === 'Z') return 'A';
    if (sign === '9') return '0';
    return String.fromCodePoint(sign.codePointAt(0)! + 1);
  });
}

/** Calls `run` with all text scrambled. */
export function whileScrambled<T>(run: () => T): T {
  isScrambling = true;
  try {
    return run();
  } finally {
    isScrambling = false;
  }
}

function scrambleIfEnabled<T>(value: T): T {
  return isScrambling ? (scrambleDeep(value) as T) : value;
}

function scrambleDeep(value: unknown): unknown {
  if (typeof value === 'string') return scramble(value);
  if (Array.isArray(value)) return value.map(scrambleDeep);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [name, scrambleDeep(each)]),
  );
}

/** Mocks a module so that the text its functions return is scrambled while that is enabled. */
function scrambleModule(path: string): void {
  jest.mock(path, () =>
    Object.fromEntries(
      Object.entries(jest.requireActual<object>(path)).map(([name, given]: [string, unknown]) => [
        name,
        typeof given === 'function'
          ? (...args: unknown[]): unknown =>
              scrambleIfEnabled(Reflect.apply(given, undefined, args))
          : given,
      ]),
    ),
  );
}

scrambleModule('../record/format/notes.ts');
scrambleModule('../record/format/events.ts');
scrambleModule('../record/format/format.ts');
scrambleModule('../record/format/steps.ts');

/** Wraps a peer so that its descriptions can be scrambled. */
export function scramblePeer(peer: Peer): Peer {
  return { ...peer, describe: (message) => scrambleIfEnabled(peer.describe!(message)) };
}

/** Patches a property so that its violation messages can be scrambled. */
export function scrambleProperty({ breaches }: Property): void {
  for (const breach of Object.values(breaches)) {
    const words = breach.words.bind(breach);
    breach.words = (facts): string => scrambleIfEnabled(words(facts));
  }
}
