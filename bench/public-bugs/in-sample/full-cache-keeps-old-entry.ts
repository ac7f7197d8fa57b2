/**
 * nats-io/nats-server#6513: entries that wait to be applied are kept in a cache of bounded size. If it
 * is full, an entry that replaces a cached one is left out, and the old one is applied in its place.
 * This cache holds 32 entries, far fewer than the real one.
 */
import type { LogEntry } from '../../../contract/index.ts';
import type { ModernRaftPeer, RaftState } from '../../../raft/index.ts';
import { changed, modelPeer, standardStep } from '../../../test/peers/bug-model.ts';

const CAPACITY = 32;

type State = RaftState & { readonly cache?: Readonly<Record<number, LogEntry>> };

function withCache(evictsOld: boolean): ModernRaftPeer {
  return modelPeer('full-cache-keeps-old-entry', (config, state: State, input) => {
    const result = standardStep(config, state, input);
    let cache = { ...state.cache };
    const effects = result.effects.map((effect) => {
      if (effect.type === 'applySnapshot') cache = {};
      if (effect.type === 'appendEntries') {
        for (const [i, entry] of effect.entries.entries()) {
          if (Object.keys(cache).length < CAPACITY) cache[effect.after + 1 + i] = entry;
          else if (evictsOld) delete cache[effect.after + 1 + i];
        }
      }
      if (effect.type !== 'apply') return effect;
      const entries = effect.entries.map((entry, i) => cache[effect.first + i] ?? entry);
      for (const i of entries.keys()) delete cache[effect.first + i];
      return { ...effect, entries };
    });
    return changed<State>({ state: result.state, effects }, { cache });
  });
}

export default withCache(false);
export const control = withCache(true);
