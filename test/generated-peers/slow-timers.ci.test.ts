/** An election timeout may last for minutes, if the peer's heartbeats are slow too. */
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { runSchedule } from '../../sim/run.ts';
import { replace } from '../../tools/mutants/edits.ts';
import { replaySaved } from '../peers/saved.ts';
import { second } from '../recovery/peers.ts';
import { peerOf } from './choices.ts';

test('a run passes in which an election takes minutes', () => {
  const peer = peerOf({ raft: 'second', edits: ['wide-timeouts', 'timers-50x'] });
  expect(replaySaved(peer, 'an election takes minutes').verdict).toBe('pass');
});

test('an election timeout in the wrong unit is a stall', () => {
  const wrongUnit = replace(
    "'election', electionTimeoutMinUs, electionTimeoutMaxUs",
    "'election', 1_000 * electionTimeoutMinUs, 1_000 * electionTimeoutMaxUs",
  );
  const peer = second(wrongUnit);
  const cluster = new Cluster(peer);
  cluster.elect(1);
  cluster.crash(1);
  const schedule = cluster.schedule();
  const config = { ...schedule.config, durationUs: schedule.config.healAtUs + 6_000_000 };
  const { violation } = runSchedule(peer, { ...schedule, config });
  expect(violation?.property).toBe('Liveness After Heal');
});
