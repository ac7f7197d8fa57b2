/** Lets a stored run see a peer as the release that stored it did; see `AdapterTraits.earlier`. */
import type { Durable, PeerConfig, PeerMessage, StepResult } from '../../contract/index.ts';
import { Traits, type CompletePeer } from './complete-peer.ts';
import { DecoratedPeer } from './decorated-peer.ts';

export class EarlierPeer<S, M extends PeerMessage> extends DecoratedPeer<S, M> {
  constructor(inner: CompletePeer<S, M>) {
    const { storage, hidden } = inner.adapterTraits!.earlier!;
    const adapterTraits = { ...inner.adapterTraits, hidden };
    super(inner, Object.assign(new Traits(inner), { storage, adapterTraits }));
  }

  override init(config: PeerConfig, durable: Durable, incarnation?: number): StepResult<S, M> {
    return super.init({ ...config, isEarlier: true }, durable, incarnation);
  }
}
