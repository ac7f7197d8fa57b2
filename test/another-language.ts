/**
 * Scrambles all human-readable text, to expose code that parses the sentences of another module.
 */
import { jest } from '@jest/globals';
import type { Peer } from '../contract/peer.ts';
import type { Property } from '../sim/check/violation.ts';

let isAbroad = false;

/** Replaces each letter and digit by the next one: the length stays the same, and no pattern matches. */
export function foreign(text: string): string {
  return text.replaceAll(/[a-z0-9]/gi, (sign) => {
    if (sign === 'z') return 'a';
    if (sign === 'Z') return 'A';
    if (sign === '9') return '0';
    return String.fromCodePoint(sign.codePointAt(0)! + 1);
  });
}

/** Calls `run` with all text scrambled. */
export function abroad<T>(run: () => T): T {
  isAbroad = true;
  try {
    return run();
  } finally {
    isAbroad = false;
  }
}

function spokenNow<T>(told: T): T {
  return isAbroad ? (translated(told) as T) : told;
}

function translated(told: unknown): unknown {
  if (typeof told === 'string') return foreign(told);
  if (Array.isArray(told)) return told.map(translated);
  if (typeof told !== 'object' || told === null) return told;
  return Object.fromEntries(Object.entries(told).map(([name, each]) => [name, translated(each)]));
}

/** Mocks a module so that the text its functions return is scrambled while that is enabled. */
function letModuleSpeak(path: string): void {
  jest.mock(path, () =>
    Object.fromEntries(
      Object.entries(jest.requireActual<object>(path)).map(([name, given]: [string, unknown]) => [
        name,
        typeof given === 'function'
          ? (...args: unknown[]): unknown => spokenNow(Reflect.apply(given, undefined, args))
          : given,
      ]),
    ),
  );
}

letModuleSpeak('../record/format/notes.ts');
letModuleSpeak('../record/format/events.ts');
letModuleSpeak('../record/format/format.ts');
letModuleSpeak('../record/format/steps.ts');

/** Wraps a peer so that its descriptions can be scrambled. */
export function letPeerSpeak(peer: Peer): Peer {
  return { ...peer, describe: (message) => spokenNow(peer.describe!(message)) };
}

/** Patches a property so that its violation messages can be scrambled. */
export function letSpeak({ breaches }: Property): void {
  for (const breach of Object.values(breaches)) {
    const words = breach.words.bind(breach);
    breach.words = (facts): string => spokenNow(words(facts));
  }
}
