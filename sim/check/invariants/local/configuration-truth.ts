/**
 * Configuration Truth (Ongaro's dissertation, §4.1): a server uses the newest configuration in its log, whether it is
 * committed or not; else that of its snapshot; else the cluster's first. One that uses another counts the wrong votes.
 */
import type { Configuration, PeerId, PeerView } from '../../../../contract/peer.ts';
import { describeConfiguration } from '../../../node/clients.ts';
import type { NodeFacts } from '../../../node/node-facts.ts';
import { peerName } from '../../explain.ts';
import { breach } from '../../finding.ts';
import { invariant } from '../../invariant.ts';

export const configurationTruth = invariant({
  name: 'Configuration Truth',
  kind: 'local',
  statement: 'A server uses the newest configuration in its log.',
  source: 'dissertation §4.1',
  breaches: {
    'other-configuration': breach<{ server: PeerId; used: Configuration; newest: Configuration }>({
      words: ({ server, used, newest }) =>
        `${peerName(server)} uses the configuration ${describeConfiguration(used)}, but the newest in its log is ${describeConfiguration(newest)}.`,
      refersTo: ({ server }) => [{ kind: 'last-write', server, of: 'configuration' }],
    }),
  },
  compares: 'own',
  readsView: 'configuration',
  judges: 'reconfigure',
  readsDisk: true,
  onStep: (_world, node, _before, after) => compare(node, after),
  onRestart: (_world, node, view) => compare(node, view),
});

function compare({ id: server, configuration: newest }: NodeFacts, { configuration }: PeerView) {
  if (configuration === undefined || configuration === newest) return null;
  if (isSame(configuration, newest)) return null;
  return { code: 'other-configuration', facts: { server, used: configuration, newest } } as const;
}

function isSame(a: Configuration, b: Configuration): boolean {
  return (['voters', 'outgoing', 'learners'] as const).every(
    (role) => a[role].length === b[role].length && a[role].every((id) => b[role].includes(id)),
  );
}
