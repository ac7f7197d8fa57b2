/** Tests the key-value store in complete runs. */
import { expect, test } from '@jest/globals';
import { modernRaft } from '../../raft/index.ts';
import { withExpiringSessions } from '../clients/sessions.ts';
import { runSchedule } from '../run.ts';
import { sized } from '../../test/tier.ts';
import { modernChaos } from '../../scenarios/modern.ts';
import { keyValue } from './key-value.ts';

function brokenBy(peer: typeof modernRaft, seeds: number): string | null {
  for (let low = 1; low <= seeds; low++) {
    const seed = { high: 0, low };
    const { violation } = runSchedule(peer, {
      scenario: 'store',
      seed,
      ...modernChaos.draw(seed, 3),
    });
    if (violation !== null) return violation.property;
  }
  return null;
}

test('is linearizable with expiring sessions', () => {
  const service = { ...keyValue, replica: withExpiringSessions(keyValue, { idleRequests: 2 }) };
  expect(brokenBy({ ...modernRaft, service }, sized(5))).toBeNull();
});
