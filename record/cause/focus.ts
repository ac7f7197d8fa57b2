/** Says which actions of a suspect step matter, so that a report can name their lines. */
import type { SourceAction } from '../../contract/peer.ts';
import type { Violation } from '../../sim/check/violation.ts';
import type { Focus } from '../source.ts';
import { actionsOfKind, type FindingKind } from './kinds.ts';
import type { Side } from './references.ts';

/** The actions that violate each check. */
const BY_CHECK: readonly (readonly [actions: readonly SourceAction[], ...checks: string[]])[] = [
  [['votedFor', 'send'], 'Vote Once', 'Election Restriction'],
  [['role'], 'Election Safety', 'Elected By Majority', 'Leader Completeness', 'Only Voters Lead'],
  [['progress'], 'Match Truth', 'Monotone Match', 'Next Beyond Match'],
  [
    ['log', 'write'],
    'Log Matching',
    'Log As Written',
    'Leader Append-Only',
    'Committed Never Truncated',
    'Acknowledged Kept',
    'One Change at a Time',
  ],
  [
    ['apply', 'commitIndex'],
    'Apply Order',
    'Commit Before Apply',
    'Monotone Applied',
    'Replica Agreement',
  ],
  [
    ['commitIndex', 'apply'],
    'State Machine Safety',
    'Commit Durability',
    'Commit Own Term',
    'Commit Progress',
    'Commit Within Log',
    'Monotone Commit',
  ],
  [['term'], 'Monotone Term', 'Pre-Vote Keeps Term'],
  [['send'], 'Effect Ordering'],
  [
    ['answer'],
    'Fresh Reads',
    'Read Quorum',
    'Linearizability',
    'Change Answer Truth',
    'Acknowledged Means Committed',
  ],
  [['votedFor', 'term', 'log'], 'Restart Truth'],
  [['write'], 'Snapshot Truth', 'Snapshot Configuration'],
  [['handle'], 'Leader Heeded'],
];

const MATCH_CHECKS = ['Match Truth', 'Monotone Match'];
const MATCH_KINDS: readonly FindingKind[] = ['invented-match', 'kept-progress', 'lowered-match'];

/** Returns the focus of a suspect, or undefined if any action may matter. */
export function focusOf({ kind, other, focus }: Side, violation: Violation): Focus | undefined {
  if (focus !== undefined) return focus;
  const { property, facts, misapplied } = violation;
  if (kind === 'noticed' && misapplied !== undefined) return { actions: ['apply'] };
  const own = kind && actionsOfKind(kind);
  const actions = own ?? BY_CHECK.find((row) => row.includes(property))?.[0];
  const to = own == null && typeof facts['to'] === 'number' ? facts['to'] : other;
  const isMatch = own == null ? MATCH_CHECKS.includes(property) : MATCH_KINDS.includes(kind!);
  return actions && { actions, ...(to !== undefined && { to }), ...(isMatch && { isMatch }) };
}
