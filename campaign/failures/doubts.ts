/** Turns the status of a stored failure into the reasons and warnings that a user reads. */
import type { Peer } from '../../contract/peer.ts';
import { printable } from '../../lib/errors.ts';
import { warnOnce } from '../../lib/warnings.ts';
import { commandToSaveAgain } from '../../project/files/recorded-peer.ts';
import type { Drift } from '../../project/files/schedule-drift.ts';
import type { RunResult } from '../../sim/run.ts';
import { retry, type Retried, type RetryRequest } from './retry.ts';
import type { StoredRun } from './stored.ts';
import { operationsWarning } from './unstored-operations.ts';

export interface Doubts extends Partial<Retried> {
  /** Why the pass must not count. If an adaptation violates a check, `run` has it too. */
  readonly stale: readonly string[];
  /** A warning changes no verdict. */
  readonly warning: string | null;
}

const DRIFT_ADVICE =
  'If it also passes with the bug put back, save a new failure. Otherwise, `save --force` under the same name accepts this drift.';

/** Warns that the pass of the file at `path` has not come near its violation of `property`. */
export function driftWarning(path: string, property: string, { text }: Drift): string {
  return `${printable(`${path} may be stale: ${text}, so it may no longer test ${property}.`)} ${DRIFT_ADVICE}`;
}

/** Says why a file tests nothing any more, and how to end that. */
function deadReason({ path, peer }: StoredRun, { text }: Drift): string {
  return `${text}. To find the situation again, put the bug back for a moment, run \`fuzz\`, and save its failure under the same name. If your change has made it impossible, acknowledge that with \`${commandToSaveAgain(path, peer)}\``;
}

/** Retries a file whose run has given `result`. There are no doubts about a run that has not passed. */
export function doubtsAbout(
  peer: Peer,
  file: StoredRun,
  result: RunResult,
  options: Omit<RetryRequest, 'files' | 'passed'> = {},
): Doubts {
  if (result.verdict !== 'pass') return { stale: [], warning: null };
  const retried = retry(peer, { searches: true, ...options, files: [file], passed: result });
  const { status, reason, drift, caveat } = retried;
  if (status === 'failing' || status === 'inapplicable' || status === 'unfinished')
    return { ...retried, stale: [`the schedule no longer applies: ${reason}`], warning: null };
  if (drift?.isDead === true) {
    const stale = [`the schedule no longer applies: ${deadReason(file, drift)}`];
    return { ...retried, stale, warning: null };
  }
  const drifted = drift && driftWarning(file.path, file.expect!.property!, drift);
  return {
    ...retried,
    stale: [],
    warning: [caveat, drifted, operationsWarning(peer, file)].filter(Boolean).join(' ') || null,
  };
}

/** For a test: gives a stale pass the verdict `limit`, and emits and returns any warning. */
export function applyDoubts(peer: Peer, file: StoredRun, result: RunResult): string | null {
  const { stale, warning } = doubtsAbout(peer, file, result, { isTest: true });
  for (const message of stale)
    Object.assign(result, { verdict: 'limit', limit: { code: 'stale', message } });
  if (warning !== null) warnOnce('RAFT_SIM_STALE', warning);
  return warning;
}

/** Warns that the failure at `path` has not recurred, although it may not be repaired. Null if it is, or is known. */
export function doubtfulRepair(
  { status, reason, drift }: Retried,
  path: string,
  property: string,
  remedy: string,
): string | null {
  const doubt = status === 'known' ? undefined : (reason ?? drift?.text);
  if (doubt === undefined) return null;
  return `${path} may no longer test ${property}: ${doubt}. Delete it if you have repaired that bug, and otherwise ${remedy}.`;
}
