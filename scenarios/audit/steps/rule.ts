/** A rule of the audit watches one server from its start, step by step, and keeps notes of its own. */
import type { PeerId } from '../../../contract/index.ts';
import { BrokenRule } from '../../../sim/check/broken-rule.ts';
import { peerName } from '../../../sim/check/explain.ts';
import { breach } from '../../../sim/check/finding.ts';
import { violationOf, type Property } from '../../../sim/check/violation.ts';
import type { Seen } from './seen.ts';
import { AUDIT_CHECKS } from '../../../sim/check/external-checks.ts';

export interface AuditRule extends Property {
  readonly initial: unknown;
  /** The notes after this step. Throws BrokenRule. */
  judge(seen: Seen, notes: unknown): unknown;
}

/** Ends the run with one of the breaches `B`. */
export type Fail<B> = (seen: Seen, code: keyof B & string) => never;

interface Given<N, B> {
  readonly name: keyof typeof AUDIT_CHECKS;
  /** By code: what the server does, without a subject. */
  readonly breaches: B;
  readonly initial: N;
  judge(seen: Seen, notes: N, fail: Fail<B>): N;
}

/** Declares a rule whose notes are immutable values of type `N`. */
export function auditRule<N, B extends Readonly<Record<string, string>>>(
  given: Given<N, B>,
): AuditRule {
  const breaches = Object.entries(given.breaches).map(
    ([code, does]) => [code, breachThat(does)] as const,
  );
  const fail: Fail<B> = ({ config: { id: server }, after: { term } }, code) => {
    throw new BrokenRule(violationOf(rule, server, { code, facts: { server, term } }));
  };
  const rule: AuditRule = {
    ...given,
    ...AUDIT_CHECKS[given.name],
    kind: 'local',
    compares: 'own',
    breaches: Object.fromEntries(breaches),
    judge: (seen, notes: N) => given.judge(seen, notes, fail),
  };
  return rule;
}

function breachThat(does: string): Property['breaches'][string] {
  return breach<{ server: PeerId; term: number }>({
    words: ({ server, term }) => `In term ${term}, ${peerName(server)} ${does}.`,
  });
}
