/**
 * Deduplicates the failures of a campaign. Each distinct failure is triaged once, up to a limit.
 */
import { RaftSimError } from '../../lib/errors.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { localIdentity, signatureOf } from '../../sim/check/signature.ts';
import { shortDigest } from '../../lib/node/digest.ts';

/** The failures found before an interruption. */
export interface KnownFailures {
  /** The signatures of the triaged failures. */
  readonly signatures: readonly string[];
  /** The number of failures that were not triaged: duplicates, or beyond `maxFailures`. */
  readonly furtherFailures: number;
}

export class FailureLog<R> {
  readonly reports: R[] = [];
  /** The number of failures that were not triaged: duplicates, or beyond the limit. */
  further: number;
  /** The first error, here or in a worker. It ends triage. */
  error: RaftSimError | null = null;
  /** The signatures of the reported failures and of those known before. */
  readonly signatures: Set<string>;
  private readonly max: number;
  private readonly onFailure: (report: R) => void;

  constructor(max: number, onFailure: (report: R) => void, known?: KnownFailures) {
    this.max = max;
    this.onFailure = onFailure;
    this.signatures = new Set(known?.signatures);
    this.further = known?.furtherFailures ?? 0;
  }

  /** Whether the limit of distinct failures is reached. */
  get isFull(): boolean {
    return this.signatures.size >= this.max;
  }

  /**
   * Triages a failure unless it is a duplicate or the log is full. `confirm` completes the report
   * after its announcement. Stores a RaftSimError.
   */
  async add(
    signature: string,
    triage: () => R | Promise<R>,
    confirm?: (report: R) => Promise<void> | undefined,
  ): Promise<void> {
    if (this.error !== null) return;
    if (this.signatures.has(signature) || this.isFull) {
      this.further++;
      return;
    }
    this.signatures.add(signature);
    try {
      const report = await triage();
      this.reports.push(report);
      this.onFailure(report);
      await confirm?.(report);
    } catch (error) {
      if (!(error instanceof RaftSimError)) throw error;
      this.error = error;
    }
  }
}

/** The stored form of a signature. Its length does not depend on text from the peer. */
export function signatureDigest(violation: Violation): string {
  return shortDigest(signatureOf(violation));
}

/** The stored form of an identity. It never equals the digest of a signature. */
export function identityDigest(identity: string): string {
  return shortDigest(`identity ${identity}`);
}

/** The stored form of an identity without the line at which the peer threw, which edits move. */
export function portableDigest(identity: string): string {
  return identityDigest(identity.replaceAll(/(?<=\.\w+)(?::[0-9]+)+/g, ''));
}

/** Every form in which a known file or the baseline of any release may hold the `identity` of `violation`. */
export function digestsOf(identity: string, violation: Violation): string[] {
  const texts = new Set([identity, localIdentity(identity, violation)]);
  return [...texts].flatMap((text) => [portableDigest(text), identityDigest(text)]);
}
