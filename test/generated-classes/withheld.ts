/** A correct class that hides its log, and a run of it that has no verdict. */
import type { Peer } from '../../contract/index.ts';
import { hostClass, PLAIN, type Choices } from './choices.ts';

/** It commits and compacts entries whose writes wait for a timer. */
export const COMPACTS_QUEUED: Choices = {
  ...PLAIN,
  order: 'write-behind',
  queue: 'timer',
  followerCommits: 'at-once',
  leaderSends: 'at-once',
  snapshotEvery: 1,
};

/** The name of the run, for test/guests/saved-runs.ts. */
export const WITHHELD_RUN = 'snapshot-of-queued-entries';

/** Writes the adapter of the class to `folder` as generated.js, and hosts it without `showsLog`. */
export function hostWithheld(folder: string): Promise<Peer> {
  return hostClass(folder, COMPACTS_QUEUED, false);
}
