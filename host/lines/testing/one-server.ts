/** Drives one server of a hosted peer without the simulator. */
import type { Durable, Effect, Peer, PeerConfig, PeerView } from '../../../contract/index.ts';

export const CONFIG: PeerConfig = {
  id: 1,
  peers: [1, 2, 3],
  bootstrap: { voters: [1, 2], outgoing: [], learners: [3] },
  electionTimeoutMinUs: 150,
  electionTimeoutMaxUs: 300,
  heartbeatUs: 50,
  noopOnElection: true,
  maxEntriesPerMessage: 8,
  maxInflight: 4,
  clockDriftPpm: 100,
  chance: { word: () => 7, below: () => 0 },
};

export const EMPTY: Durable = { term: 0, votedFor: 0, snapshot: null, entries: [] };

interface OneServer {
  /** The effects of its start. */
  readonly effects: readonly Effect[];
  readonly fire: (timer: string) => readonly Effect[];
  readonly view: () => PeerView;
}

export function startServer(peer: Peer, settings: Partial<PeerConfig> = {}): OneServer {
  const config = { ...CONFIG, ...settings };
  const { state, effects } = peer.init(config, EMPTY);
  return {
    effects,
    fire: (timer) => peer.step(config, state, { type: 'timer', timer }).effects,
    view: () => peer.view(state),
  };
}

/** Returns what `body` throws, or undefined. */
export function thrownBy(body: () => unknown): unknown {
  try {
    body();
    return undefined;
  } catch (error) {
    return error;
  }
}
