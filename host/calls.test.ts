import { expect, test } from '@jest/globals';
import { CALM_CONFIG } from '../sim/schedule/config.ts';
import { simulate } from '../sim/simulate.ts';
import { hostRaft } from './host-raft.ts';
import { hideWarnings } from '../test/expected-warnings.ts';

hideWarnings('RAFT_SIM_STORES_NOTHING');

test('a hosted guest calls other servers and is notified of failed calls', async () => {
  const entry = new URL('../test/guests/calling-glue.ts', import.meta.url);
  const peer = await hostRaft({ entry });
  const config = { ...CALM_CONFIG, peers: 4, checks: 'end-to-end' } as const;
  const simulation = simulate({ peer, seed: { high: 0, low: 1 }, config, faults: [] });
  simulation.runTo(40);
  expect(simulation.violation).toBeNull();
  expect(simulation.nodes[1]!.view.log.entryAt(1)?.command).toEqual([
    { of: 2, square: 4 },
    { of: 3, square: 9 },
    'Error: no answer to number from server 4 within 500 ms',
  ]);
});
