/**
 * Reads the stalls of a baseline whose identities have version 1. Each is the digest of a symptom and of the kind
 * of its first suspect. No run has such an identity, so it matches by the symptom, which the digest reveals.
 */
import { STALL_CHECKS } from '../../record/cause/identity.ts';
import { FINDING_KINDS } from '../../record/cause/kinds.ts';
import type { Property } from '../../sim/check/violation.ts';
import { identityDigest } from '../engine/failure-log.ts';
import type { KnownFailure } from './known.ts';

/** The kinds of suspects that only such baselines have. */
const STORED_KINDS = `
  appended-during-transfer asks-again confirmed-without-answer discarded-pre-vote
  discouraging-pre-vote doubtful-contact dropped-with-leader early-transfer empty-heartbeat
  failed-takeover fixed-timeout forgot-member gave-up-after-failure ignored-majority
  ignored-older-term ignored-order ignored-pre-vote ignored-request ignored-transfer
  ignores-own-copy ignores-own-write kept-commit kept-election-timer kept-match kept-next-index
  last-applied last-entries last-quorum-check last-reply learned-nothing left-without-timer
  never-applies never-commits never-completes-change never-resent never-sent-entries
  never-steps-down no-acknowledgement no-answer no-next-heartbeat no-own-entry postponed-election
  queued-request raised-term refused-snapshot refused-target refused-vote rejected-request
  repeats-answer repeats-input repeats-receipt repeats-request resent-snapshot
  restarted-without-applying restarted-without-timer retired sent-ignored-order sent-no-entries
  sent-refused-snapshot sent-unstored sent-unsupported silent-leader skipped-voter snapshot-again
  started-pre-vote stayed-follower stayed-leader stays-joint stays-joint-after-commit
  stored-nothing supported-pre-vote unhelpful-answer unreported-entries voter-without-timer
  withheld-commit withheld-transfer yielded-to-candidate`;

/** What could follow the kind. */
const ENDINGS = ['', ' truncates', ' snapshot', ' snapshot Raft figure 13'];

/**
 * Gives each stall among the known failures of an earlier release its `symptom`. Some digests include a
 * name from the user's code; all stalls of their check then match. `defects` keep their exact identities.
 */
export function migrateStalls(
  known: readonly KnownFailure[],
  defects: ReadonlyMap<string, string>,
): KnownFailure[] {
  const migrated = new Map<KnownFailure, KnownFailure>();
  for (const check of STALL_CHECKS) {
    const own = known.filter(
      (each) => each.property === check.name && !defects.has(each.signature),
    );
    if (own.length === 0) continue;
    const symptoms = symptomsByDigest(check);
    const isRecovered = own.every((each) => symptoms.has(each.signature));
    for (const each of own)
      migrated.set(each, {
        ...each,
        symptom: isRecovered ? symptoms.get(each.signature) : check.name,
      });
  }
  return known.map((each) => migrated.get(each) ?? each);
}

function symptomsByDigest({ name, breaches }: Property): Map<string, string> {
  const kinds = [...FINDING_KINDS, ...STORED_KINDS.trim().split(/\s+/)];
  const diagnoses = ['', '; ', ...kinds.flatMap((kind) => ENDINGS.map((end) => `; ${kind}${end}`))];
  const symptoms = Object.keys(breaches).map((code) => `${name}: ${code}`);
  return new Map(
    symptoms.flatMap((symptom) =>
      diagnoses.map((each) => [identityDigest(symptom + each), symptom]),
    ),
  );
}

/** Returns the first migrated entry that matches a failure with this identity. */
export function findBySymptom(
  known: readonly KnownFailure[] | undefined,
  identity: string,
): KnownFailure | undefined {
  const [check, own] = [identity.split(':')[0], identity.split(';')[0]];
  return known?.find(({ symptom }) => symptom === own || symptom === check);
}
