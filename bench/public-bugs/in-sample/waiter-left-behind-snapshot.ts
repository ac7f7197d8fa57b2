/**
 * databendlabs/openraft commit 13df5b32: a former leader installs a snapshot that reaches beyond its
 * log, and keeps the clients that wait for its entries. It panics at the next entry that it applies.
 */
import type { ModernRaftPeer, RaftState } from '../../../raft/index.ts';
import { changed, modelPeer, standardStep } from '../../../test/peers/bug-model.ts';

type State = RaftState & { readonly awaited?: readonly number[] };

function withWaiters(dismissesAll: boolean): ModernRaftPeer {
  return modelPeer('waiter-left-behind-snapshot', (config, state: State, input) => {
    const result = standardStep(config, state, input);
    let { awaited = [] } = state;
    for (const effect of result.effects) {
      if (effect.type === 'proposalAccepted') awaited = [...awaited, effect.index];
      if (effect.type === 'appendEntries') awaited = awaited.filter((at) => at <= effect.after);
      if (effect.type === 'applySnapshot') {
        if (dismissesAll || effect.snapshot.index <= state.log.lastIndex) awaited = [];
      }
      if (effect.type !== 'apply') continue;
      if (awaited[0]! < effect.first) throw new Error('a client waits at a compacted index');
      awaited = awaited.filter((at) => at >= effect.first + effect.entries.length);
    }
    return changed<State>(result, { awaited });
  });
}

export default withWaiters(false);
export const control = withWaiters(true);
