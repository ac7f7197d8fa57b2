/**
 * A digest of all runs of a campaign. It is a sum, so it is independent of the order of runs, and
 * the digests of shards add up to that of the whole. (An additive set hash: Bellare and Micciancio,
 * "A new paradigm for collision-free hashing", 1997.)
 */
import { createHash } from 'node:crypto';

/** 64 hexadecimal digits. */
export type RunDigest = string;

export const NO_RUN_DIGEST: RunDigest = '0'.repeat(64);

/** Adds a run to a digest. `name` identifies the run and includes its seed. */
export function addRun(digest: RunDigest, name: bigint | string, runHash: string): RunDigest {
  return addDigests(digest, createHash('sha256').update(`${name} ${runHash}`).digest('hex'));
}

/** The digest of the union of two disjoint sets of runs. */
export function addDigests(a: RunDigest, b: RunDigest): RunDigest {
  const sum = BigInt.asUintN(256, BigInt(`0x${a}`) + BigInt(`0x${b}`));
  return sum.toString(16).padStart(64, '0');
}
