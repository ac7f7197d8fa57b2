/**
 * Tests coverage of Rafts whose messages expose less than the built-in one's. Unknown values never
 * contradict a declaration.
 */
import { expect, test } from '@jest/globals';
import type { Claims, Peer } from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';
import { drawSwarm, EVERYTHING } from '../faults/swarm.ts';
import { completePeer } from '../peer/complete-peer.ts';
import { runSchedule } from '../run.ts';
import { catalogueOf } from './catalogue.ts';
import { countCells } from './matrix.ts';
import { leading } from '../../test/tier.ts';

const { claims: _ours, ...silent } = raft;

const forVotes = (message: RaftMessage, from: number, to: number): Claims | null =>
  message.type.startsWith('RequestVote') ? raft.claims(message, from, to) : null;

test.each<readonly [string, Peer<RaftState, RaftMessage>, string]>(
  leading(
    [
      ['nothing claimed', silent, 'leader Heartbeat behind'],
      ['claims of votes only', { ...raft, claims: forVotes }, 'leader RequestVote newer behind'],
    ],
    1,
  ),
)('%s', (_name, peer, reached) => {
  const counts: Record<string, number> = {};
  for (let low = 1; low <= 6; low++) {
    const seed = { high: 0, low };
    const schedule = { scenario: 'chaos', seed, ...drawSwarm(seed, 5, EVERYTHING) };
    Object.assign(counts, runSchedule(peer, schedule).tally.cells);
  }
  expect(counts[reached]).toBeGreaterThan(0);
  expect(countCells(catalogueOf(completePeer(peer)), counts).contradicted).toEqual([]);
});
