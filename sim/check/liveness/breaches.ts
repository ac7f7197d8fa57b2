/** Liveness After Heal: the ways in which a cluster can fail to recover, and the words for them. */
import { NONE, type Configuration, type PeerId, type Role } from '../../../contract/peer.ts';
import { describeConfiguration } from '../../node/clients.ts';
import { peerName } from '../explain.ts';
import { breach, type FindingOf } from '../finding.ts';
import type { Property } from '../violation.ts';

/** The state of a server when time runs out. */
export interface Standing {
  readonly id: PeerId;
  readonly does: Role | 'down' | 'lost for good';
  readonly term: number;
  readonly votedFor: PeerId;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly commitIndex: number;
}

/** What is missing `afterMs` after all faults stopped, with the state of every server. */
const MISSING = {
  'no-leader': breach<{ afterMs: number; servers: readonly Standing[] }>({
    words: ({ afterMs, servers }) =>
      `no leader ${afterMs} ms after all faults had stopped (${standings(servers)})`,
  }),
  'not-committed': breach<{
    afterMs: number;
    leader: PeerId;
    servers: readonly Standing[];
  }>({
    words: ({ afterMs, leader, servers }) =>
      `a command proposed after all faults had stopped was not committed within ${afterMs} ms (leader ${peerName(leader)}; ${standings(servers)})`,
  }),
  'not-applied': breach<{
    afterMs: number;
    behind: readonly PeerId[];
    index: number;
    committedIndex: number;
    servers: readonly Standing[];
  }>({
    words: ({ afterMs, behind, index, committedIndex, servers }) =>
      `${behind.map(peerName).join(', ')} had not applied index ${index} ${afterMs} ms after all faults had stopped, ${committedIndex} being committed (${standings(servers)})`,
  }),
  'not-read': breach<{ afterMs: number }>({
    words: ({ afterMs }) =>
      `the cluster had recovered, and a client wanted to read; ${afterMs} ms later it had no answer`,
  }),
  'not-handed-over': breach<{ afterMs: number; to: PeerId }>({
    words: ({ afterMs, to }) =>
      `the cluster had recovered, and an operator wanted ${peerName(to)} to lead; ${afterMs} ms later it did not`,
  }),
  'not-reconfigured': breach<{ afterMs: number; voters: readonly PeerId[] }>({
    words: ({ afterMs, voters }) =>
      `the cluster had recovered, and an operator wanted ${voters.map(peerName).join(', ')} to be its voters; ${afterMs} ms later they were not`,
  }),
  'leaders-change': breach<{ afterMs: number; leaderships: number }>({
    words: ({ afterMs, leaderships }) =>
      `no leader lasted: ${leaderships} followed each other in the ${afterMs} ms after all faults had stopped`,
  }),
  'still-joint': breach<{ afterMs: number; leader: PeerId; configuration: Configuration }>({
    words: ({ afterMs, leader, configuration }) =>
      `${afterMs} ms after all faults had stopped, leader ${peerName(leader)} had not ended the joint configuration ${describeConfiguration(configuration)}`,
  }),
};

export type Missing = FindingOf<typeof MISSING>;

export const livenessAfterHeal: Property = {
  name: 'Liveness After Heal',
  kind: 'liveness',
  statement:
    'Once faults stop, a leader is elected, a fresh command commits, and every live server applies it. Then the cluster does what else it is asked for.',
  source: 'Raft §5.6; dissertation §3.9',
  breaches: MISSING,
};

function standings(servers: readonly Standing[]): string {
  return servers
    .map(({ id, does, term, votedFor, lastIndex, lastTerm, commitIndex }) => {
      if (does === 'lost for good') return `${peerName(id)} lost for good`;
      const vote = votedFor === NONE ? 'no vote' : `vote ${peerName(votedFor)}`;
      return `${peerName(id)} ${does} t${term} ${vote} last ${lastIndex}/${lastTerm} commit ${commitIndex}`;
    })
    .join('; ');
}
