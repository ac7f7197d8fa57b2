/**
 * The rules of Effect Consistency for lab solutions. Their views show too little for an invariant, so
 * lab/bridge/ finds the violations. `without` disables each by its name in `NAMED_RULES`.
 */
import { NAMED_RULES, type NamedRule } from '../../contract/named-rules.ts';
import type { Us } from '../../contract/peer.ts';
import { breach, type FindingOf } from './finding.ts';
import { withNotes, type Violation } from './violation.ts';

/** The course allows five seconds for a whole election. */
export const MAX_SILENCE_US: Us = 5_000_000;

export const LAB_BREACHES = {
  'started-elsewhere': breach<{ index: number; term: number }>({
    actions: ['answer'],
    words: ({ index, term }) =>
      `returned index ${index} from Start in term ${term}, but has not applied that command there, although it is still in that term`,
  }),
  'sent-without-votes': breach<{ to: number; term: number }>({
    actions: ['answer', 'send'],
    subject: () => ({ term: true }),
    words: ({ to, term }) => `sent AppendEntries to n${to} in term ${term}, which it has not won`,
  }),
  'sent-later-entry': breach<{ to: number; term: number; entryTerm: number }>({
    actions: ['answer', 'send'],
    words: ({ to, term, entryTerm }) =>
      `sent AppendEntries of term ${term} to n${to}, with an entry of term ${entryTerm}`,
  }),
  'kept-entries': breach<{ calls: number; first: number; last: number; bytes: number }>({
    actions: ['answer'],
    words: ({ calls, first, last, bytes }) =>
      `returned from ${calls} calls of Snapshot, for the indices ${first} to ${last}, but stored none of these snapshots, and the state in its persister has grown to ${bytes} bytes`,
  }),
  'stayed-silent': breach<{ term: number }>({
    actions: ['send', 'role'],
    subject: () => ({ term: true }),
    words: ({ term }) =>
      `has heard nothing for ${MAX_SILENCE_US / 1_000_000} s in term ${term}, and has called nobody`,
  }),
};

export type LabFinding = FindingOf<typeof LAB_BREACHES>;

const RULES: Readonly<
  Record<LabFinding['code'], readonly [NamedRule, statement: string, source: string]>
> = {
  'started-elsewhere': [
    'startIndex',
    'While the term lasts, the index that Start has returned holds its command.',
    '6.824 lab, part B',
  ],
  'sent-without-votes': [
    'wonTerm',
    'A server sends AppendEntries only in a term that it has won.',
    'Raft §5.2',
  ],
  'sent-later-entry': [
    'entryTerms',
    'No entry has a later term than its request. Copy the entries, and read the term, in one critical section.',
    'Raft §5.3',
  ],
  'kept-entries': [
    'trimmedLog',
    'Snapshot stores the snapshot or discards the entries that it covers, on every server.',
    '6.824 lab, part D',
  ],
  'stayed-silent': [
    'electionTimer',
    'A server that hears nothing starts an election, even while some of its earlier calls are open.',
    'Raft §5.2',
  ],
};

/** Such a violation is a mistake in itself, so no earlier step need explain it. */
export function isLabRule({ kind, code }: Violation): boolean {
  return kind === 'contract' && Object.hasOwn(RULES, code);
}

/** Gives the violation of a rule for lab solutions that rule's statement and name. Returns any other unchanged. */
export function withLabRule(violation: Violation): Violation {
  if (!isLabRule(violation)) return violation;
  const [rule, statement, source] = RULES[violation.code as LabFinding['code']];
  const text = `To disable this rule, pass --without "${NAMED_RULES[rule]}".`;
  return withNotes({ ...violation, statement, source }, { code: 'lab-rule', text });
}
