import { expect, test } from '@jest/globals';
import type { Effect } from '../../../contract/index.ts';
import { modernRaft } from '../../../raft/index.ts';
import { layered } from '../../../test/metamorphic/layer.ts';
import { Cluster } from '../../../api/cluster/index.ts';
import { describeConsequences } from '../../format/events.ts';
import { Recording } from '../../recording.ts';
import { traceOf } from './from-recording.ts';
import { parseTrace } from './parse.ts';
import { printTrace } from './print.ts';
import { recordingOfTrace } from './stored/recording.ts';

test('a trace keeps the effects of other designs, and leaves out log lines', () => {
  const peer = layered(modernRaft, {
    initial: {},
    members: { design: ['forwarded-proposals', 'requested-snapshots'] },
    onInput({ effects }, input) {
      const answer: Effect =
        input.type === 'propose'
          ? { type: 'proposalForwarded', id: input.id, leader: 2 }
          : { type: 'transferResult', to: 3, succeeded: false };
      effects.push(answer, { type: 'requestSnapshot' }, { type: 'log', text: 'private' });
    },
  });
  const cluster = new Cluster(peer);
  cluster.propose(1, 'a');
  cluster.ask(1, { type: 'transfer', to: 3 });
  const text = printTrace(traceOf(new Recording(peer, cluster.schedule())));
  const stored = recordingOfTrace(parseTrace(text, 'trace'), peer, 'trace');
  expect(text).not.toContain('private');
  expect([0, 1].map((event) => describeConsequences(stored, event))).toEqual([
    ['forwards it to n2', 'asks its service for a snapshot'],
    ['reports that the transfer to n3 failed', 'asks its service for a snapshot'],
  ]);
});
