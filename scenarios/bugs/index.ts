/**
 * The catalogue of planted bugs: mistakes that Raft implementations have made or that the
 * literature warns about. Each is the only change to a copy of the correct peer.
 *
 * Each file holds one family, with a `// --- name ---` section per bug and its catalogue entries at
 * the end. tools/bug-page.ts generates docs/bugs from both.
 */
import { APPEND_BUGS } from './appends.ts';
import { COMMITMENT_BUGS } from './commitment.ts';
import { ELECTION_BUGS } from './elections.ts';
import { LEADERSHIP_BUGS } from './leadership.ts';
import { MEMBERSHIP_BUGS } from './membership.ts';
import { PERSISTENCE_BUGS } from './persistence.ts';
import type { PlantedBug } from './planting.ts';
import { PROGRESS_BUGS } from './progress.ts';
import { READ_BUGS } from './reads.ts';
import { SESSION_BUGS } from './sessions.ts';
import { SNAPSHOT_BUGS } from './snapshots.ts';
import { VOTE_BUGS } from './votes.ts';

export type { PlantedBug } from './planting.ts';

/** All planted bugs that need no clock. The invariants must find them. */
export const PLANTED_BUGS: readonly PlantedBug[] = [
  ...VOTE_BUGS,
  ...ELECTION_BUGS,
  ...APPEND_BUGS,
  ...PROGRESS_BUGS,
  ...COMMITMENT_BUGS,
  ...PERSISTENCE_BUGS,
  ...SNAPSHOT_BUGS,
  ...MEMBERSHIP_BUGS,
  ...LEADERSHIP_BUGS,
  ...READ_BUGS,
  ...SESSION_BUGS,
];
