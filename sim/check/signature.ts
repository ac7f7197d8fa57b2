/** Failure signatures, which decide whether two violations are the same failure. */
import type { Violation } from './violation.ts';

/**
 * Returns a string that identifies a failure: the check, the violation's `code`, the names of its
 * facts, and their string values without numbers. Shrinking preserves the signature so that it
 * cannot slip from one bug to another. All violations of one liveness check share a signature.
 */
export function signatureOf(violation: Violation): string {
  const { property, kind, code, facts, localFacts = {} } = violation;
  if (kind === 'liveness') return property;
  const parts = Object.keys(facts)
    .sort()
    .flatMap((name) => {
      const value = facts[name];
      if (value === undefined) return [];
      if (typeof value !== 'string') return [name];
      // Even a relative path depends on the working directory.
      const text = Object.hasOwn(localFacts, name) ? value.replaceAll(FOLDERS, '') : value;
      return [`${name}=${withoutNumbers(text)}`];
    });
  return `${property}: ${[code, ...parts].join(' ')}`;
}

/** The part of a word up to its last slash. */
const FOLDERS = /(?<![^\s'"(])[^\s'"(]*[/\\]/g;

/** Returns the `identity` of `violation` as the baselines of 0.15.0 and earlier have it, with absolute paths. */
export function localIdentity(identity: string, { facts, localFacts = {} }: Violation): string {
  return Object.entries(localFacts).reduce((text, [name, local]) => {
    const portable = withoutNumbers(String(facts[name]).replaceAll(FOLDERS, ''));
    return text.replace(`${name}=${portable}`, () => `${name}=${withoutNumbers(local)}`);
  }, identity);
}

/**
 * The part of a failure's identity that needs no recording: its signature, the kind of a liveness
 * violation, and the place at which the peer threw, with its caller. The place holds a line number, so a symptom
 * may be compared only with those of the same code.
 */
export function symptomOf(violation: Violation): string {
  const { kind, code, place = '', caller = '' } = violation;
  const signature = signatureOf(violation);
  if (kind === 'liveness') return `${signature}: ${code}`;
  const line = SOURCE_LINE.exec(place.replace(/(?:^|, on )the (?:line|reply) .*/s, ''))?.[0];
  if (line === undefined) return signature;
  // The line may be in a helper that throws for unrelated callers.
  return [`${signature} at ${line}`, ...(SOURCE_LINE.exec(caller) ?? [])].join(' from ');
}

/**
 * The first file and line of a place, without the directories, which differ between machines. The
 * place of a program's error goes on with its input and output, which differ between runs.
 */
const SOURCE_LINE = /[^/\\]+?:[0-9]+(?::[0-9]+)?/;

/** Masks numbers and digests in text from the peer, such as error messages and timer names. */
function withoutNumbers(text: string): string {
  return text.replaceAll(/\b[0-9a-f]{8}\b|[0-9]+/g, '#');
}
