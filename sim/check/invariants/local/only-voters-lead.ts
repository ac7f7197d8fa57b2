/**
 * Only Voters Lead (dissertation §4.2.1, §4.2.2): learners and removed servers win no election. A server may stand as long as it
 * votes by any configuration that may still count, from the one that it has applied on.
 */
import type { Configuration, PeerId } from '../../../../contract/peer.ts';
import { describeConfiguration } from '../../../node/clients.ts';
import { peerName } from '../../explain.ts';
import { breach } from '../../finding.ts';
import { invariant } from '../../invariant.ts';
import { electorateOf } from '../../quorum.ts';

export const onlyVotersLead = invariant({
  name: 'Only Voters Lead',
  kind: 'local',
  statement: 'A server that knows that it has no vote is not elected.',
  source: 'dissertation §4.2.1',
  breaches: {
    'elected-without-vote': breach<{ server: PeerId; term: number; configuration: Configuration }>({
      words: ({ server, term, configuration }) =>
        `${peerName(server)} was elected in term ${term}, although it has no vote in its configuration ${describeConfiguration(configuration)}.`,
      refersTo: ({ server, term }) => [{ kind: 'first-of-term', server, term }],
    }),
  },
  compares: 'own',
  judges: 'reconfigure',
  readsDisk: true,
  onElected: (_world, node) => {
    const { id: server, view, memory, configuration } = node;
    const oldest = Math.max(Math.min(view.lastApplied, memory.lastIndex), memory.snapshotIndex);
    for (let index = memory.lastIndex; index >= oldest; index--) {
      if (electorateOf(node.configurationAt(index)).includes(server)) return null;
    }
    return { code: 'elected-without-vote', facts: { server, term: view.term, configuration } };
  },
});
