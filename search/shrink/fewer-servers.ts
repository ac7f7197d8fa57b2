/** Passes that make the cluster smaller. */
import { NONE, type PeerId } from '../../contract/peer.ts';
import type { Pass } from './pass.ts';
import { renamed, withoutServers, withPeers } from './rename.ts';

/** Fewer servers. The smallest cluster first. */
export const dropServers: Pass = {
  name: 'drop servers',
  *offer(start) {
    const { config } = start.schedule;
    const ids = Array.from({ length: config.peers }, (_, i) => i + 1);
    for (let peers = 1; peers < config.peers; peers++) {
      for (const kept of subsets(ids, peers)) {
        const names = new Map(kept.map((id, i): [PeerId, PeerId] => [id, i + 1]));
        const nameOf = (id: PeerId): PeerId | undefined => names.get(id);
        const smaller = withPeers(config, peers, nameOf);
        if ((yield { base: start, ...renamed(start, nameOf), config: smaller }) !== null) return;
      }
    }
  },
};

/**
 * Merges two servers into one: voters that only complete a majority can be one server. It also merges two pairs at once,
 * because a cluster of four needs as many votes as one of five.
 */
export const mergeServers: Pass = {
  name: 'merge servers',
  *offer(start) {
    let current = start;
    for (let merged = true; merged;) {
      merged = false;
      for (const gone of merges(current.schedule.config.peers)) {
        const smaller = yield withoutServers(current, gone);
        if (smaller === null) continue;
        current = smaller;
        merged = true;
        break;
      }
    }
  },
};

/** The servers to remove, and who takes over their decisions; NONE: nobody. */
function* merges(peers: number): Generator<ReadonlyMap<PeerId, PeerId>> {
  const ids = Array.from({ length: peers }, (_, i) => i + 1);
  for (const gone of ids) {
    for (const into of ids) if (into !== gone) yield new Map([[gone, into]]);
  }
  if (peers < 4) return;
  for (const [first, second] of subsets(ids, 2) as Iterable<[PeerId, PeerId]>) {
    const others = [NONE, ...ids.filter((id) => id !== first && id !== second)];
    for (const into of others) {
      for (const also of others) {
        yield new Map([
          [first, into],
          [second, also],
        ]);
      }
    }
  }
}

function* subsets<T>(items: readonly T[], size: number): Generator<T[]> {
  if (size === 0) {
    yield [];
    return;
  }
  for (let i = 0; i + size <= items.length; i++) {
    for (const rest of subsets(items.slice(i + 1), size - 1)) yield [items[i]!, ...rest];
  }
}
