/** All facts, in the order of the paper. */
import { ACKNOWLEDGEMENT_FACTS, REPLICATION_FACTS } from './replication.ts';
import { INTERRUPTED_CHANGE_FACTS, MEMBERSHIP_FACTS } from './membership.ts';
import { COMMITMENT_FACTS } from './commitment.ts';
import { ECONOMY_FACTS } from './economy.ts';
import { ELECTION_FACTS, VOTE_FACTS } from './elections.ts';
import type { Feature } from './features.ts';
import type { Fact } from './fact.ts';
import { LEADERSHIP_FACTS } from './leadership.ts';
import { PERSISTENCE_FACTS } from './persistence.ts';
import { READ_FACTS } from './reads.ts';
import { SNAPSHOT_FACTS } from './snapshots.ts';

export type { Fact } from './fact.ts';

export const FACTS: readonly Fact[] = [
  ...ELECTION_FACTS,
  ...VOTE_FACTS,
  ...REPLICATION_FACTS,
  ...ACKNOWLEDGEMENT_FACTS,
  ...COMMITMENT_FACTS,
  ...PERSISTENCE_FACTS,
  ...needing('snapshots', SNAPSHOT_FACTS),
  ...needing('reconfigure', [...MEMBERSHIP_FACTS, ...INTERRUPTED_CHANGE_FACTS]),
  ...LEADERSHIP_FACTS,
  ...needing('read', READ_FACTS),
  ...ECONOMY_FACTS,
];

function needing(feature: Feature, facts: readonly Fact[]): Fact[] {
  return facts.map((fact) => ({ ...fact, needs: [feature, ...(fact.needs ?? [])] }));
}
