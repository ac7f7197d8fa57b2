/** Models a LeaseGuard cluster halfway through a rollout of shorter leases. */
import type { Peer, PeerConfig } from '../../contract/index.ts';

/** Wraps `peer` so that even-numbered servers use a tenth of `leaseUs`. */
export function withUnevenLeases(peer: Peer): Peer {
  return {
    ...peer,
    init: (config, durable) => peer.init(shortened(config), durable),
    step: (config, state, input) => peer.step(shortened(config), state, input),
  };
}

function shortened(config: PeerConfig): PeerConfig {
  const { id, options } = config;
  if (id % 2 === 1) return config;
  const leaseUs = Math.ceil(Number(options?.['leaseUs']) / 10);
  return { ...config, options: { ...options, leaseUs } };
}
