/**
 * Known failures: schedule files of bugs that are not fixed yet. A campaign counts the runs that
 * fail in the same way, and neither stops nor fails because of them.
 */
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import type { Peer } from '../../contract/peer.ts';
import { describeValue, RaftSimError } from '../../lib/errors.ts';
import {
  otherPeerError,
  readForAnyPeer,
  scheduleFilesIn,
} from '../../project/files/read-schedule.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { signatureDigest } from '../engine/failure-log.ts';
import { replay } from './replay.ts';

/** Plain data. */
export interface KnownFailure {
  /** The name of its file, without the directory. */
  readonly name: string;
  /** The check that it violates. */
  readonly property: string;
  /** Its {@link knownSignature}. A run fails in the same way if its violation has this one too. */
  readonly signature: string;
}

/**
 * Replays the schedule file `path`, or those directly in the directory `path`, with `peer`. Returns
 * one failure per signature, in the order of the names.
 *
 * Throws RaftSimError E_USAGE if a file does not fail, because the bug may be fixed and its return
 * must not go unnoticed. Also throws as reading and replaying a schedule do.
 */
export function readKnownFailures(path: string, peer: Peer): readonly KnownFailure[] {
  const paths = isDirectory(path) ? scheduleFilesIn(path, 'a directory of known failures') : [path];
  const all = paths.map((each) => readKnownFailure(each, peer));
  return all.filter(
    (each, i) => all.findIndex((first) => first.signature === each.signature) === i,
  );
}

function readKnownFailure(path: string, peer: Peer): KnownFailure {
  const { file } = readForAnyPeer(path);
  if (file.peer.name !== peer.name) throw otherPeerError(file.peer, describeValue(peer.name), path);
  const { violation } = replay(peer, file.schedule, path).result;
  const recorded = file.expect?.property ?? null;
  if (violation === null || (recorded !== null && violation.property !== recorded)) {
    throw new RaftSimError('E_USAGE', {
      source: path,
      found: violation === null ? 'no violation' : `a violation of ${violation.property}`,
      expected: `a known failure${recorded === null ? '' : ` that violates ${recorded}`}`,
      hint: 'If the bug is fixed, move the file to the regressions. Otherwise replace it with a run that still fails.',
    });
  }
  const { property } = violation;
  return { name: basename(path), property, signature: knownSignature(violation) };
}

/**
 * The digest by which a violation matches a known failure. All violations of a liveness check share
 * a signature, which would let one known failure hide the others, so their codes count too.
 */
export function knownSignature(violation: Violation): string {
  const { kind, property, code } = violation;
  return signatureDigest(
    kind === 'liveness' ? { ...violation, property: `${property}: ${code}` } : violation,
  );
}

/** False if `path` cannot be examined, so that reading it as a file reports the cause. */
function isDirectory(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch {
    return false;
  }
}

/** The number of runs that ended in each known failure, by signature. Zero counts are absent. */
export type KnownCounts = Readonly<Record<string, number>>;

export function addKnownCounts(a: KnownCounts = {}, b: KnownCounts = {}): KnownCounts | undefined {
  const sum = { ...a };
  for (const [signature, runs] of Object.entries(b)) sum[signature] = (sum[signature] ?? 0) + runs;
  const entries = Object.entries(sum).toSorted(([x], [y]) => (x < y ? -1 : 1));
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** The number of runs that ended in any known failure. */
export function countKnown(counts: KnownCounts = {}): number {
  return Object.values(counts).reduce((sum, runs) => sum + runs, 0);
}
