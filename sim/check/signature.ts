/** Decides whether two failures are the same one. */
import type { Violation } from './violation.ts';
import { argumentsOf } from '../../lib/arguments.ts';

/**
 * Failures with the same signature count as one: the same property, broken in the same way (`code`), with the same facts
 * except for numbers, entries and votes. Shrinking must keep the signature, or it would slip from one bug to another. All
 * states of a cluster that does not recover are the same failure.
 */
export function signatureOf(violation: Violation): string {
  argumentsOf('signatureOf').object('violation', violation, 'property', 'facts');
  const { property, kind, code, facts } = violation;
  if (kind === 'liveness') return property;
  const told = Object.keys(facts)
    .sort()
    .flatMap((name) => {
      const value = facts[name];
      if (value === undefined) return [];
      return typeof value === 'string' ? [`${name}=${withoutNumbers(value)}`] : [name];
    });
  return `${property}: ${[code, ...told].join(' ')}`;
}

/**
 * Texts among the facts come from the peer: what it threw, and its names for messages and timers. Numbers and digests in
 * them do not matter either.
 */
function withoutNumbers(text: string): string {
  return text.replaceAll(/\b[0-9a-f]{8}\b|[0-9]+/g, '#');
}
