import { expect, test } from '@jest/globals';
import { run } from '../../api/run.ts';
import type { Peer } from '../../contract/index.ts';
import { raft } from '../../raft/index.ts';
import { overLines } from './testing/over-lines.ts';

test('the error for incomplete kinds names the line that made the peer', () => {
  const peer = overLines({ ...(raft as unknown as Peer), kinds: { Other: null } });
  expect(() => run(peer, { seed: 1, scenario: 'calm', servers: 3 })).toThrow(
    expect.objectContaining({
      code: 'E_USAGE',
      source: expect.stringMatching(/declared-at\.test\.ts:8:\d+$/),
    }),
  );
});
