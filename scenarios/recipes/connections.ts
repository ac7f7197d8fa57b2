/** Moves runs to a network of connections (see sim/network/connection-network.ts). */
import type { FaultName } from '../../sim/coverage/tally.ts';
import type { GeneratedSchedule } from '../../sim/schedule/schedule.ts';

export function onConnections({ config, ...rest }: GeneratedSchedule): GeneratedSchedule {
  return {
    ...rest,
    config: { ...config, network: { ...config.network, transport: 'connections' } },
  };
}

/** Faults that cannot happen on a connection, which neither duplicates nor reorders messages. */
const OF_DATAGRAMS: readonly FaultName[] = ['message-duplicated', 'release-stale'];

/** Converts the expected faults of a datagram network to those of a network of connections. */
export function faultsOnConnections(faults: readonly FaultName[]): readonly FaultName[] {
  return [...faults.filter((name) => !OF_DATAGRAMS.includes(name)), 'disconnect'];
}
