import type { Peer, PeerMessage } from '../../contract/peer.ts';
import type { SimulationConfig } from '../../sim/schedule/config.ts';
import type { SearchOptions } from './options.ts';
import { ExhaustiveSearch, type SearchResult } from './search.ts';

/**
 * Runs a search to completion, deterministically. Throws what the peer's `init` throws, and
 * RaftSimError E_USAGE if the peer's states cannot be compared.
 */
export function searchExhaustively<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  config: SimulationConfig,
  options: SearchOptions,
): SearchResult {
  const search = new ExhaustiveSearch(peer, config, options);
  while (search.result === null) search.advance();
  return search.result;
}
