/** Connects the history of a run to its service and its clock. */
import type { PeerMessage, Service } from '../../contract/index.ts';
import { Callers, type ServiceClock } from '../node/callers.ts';
import { History } from '../check/history.ts';
import { StoreHistory } from '../check/store-history.ts';
import { serviceInput } from '../clients/replicated.ts';
import { clocksExceedDrift } from '../schedule/clocks.ts';
import type { Fault } from '../schedule/fault.ts';
import type { World } from '../world/world.ts';
import type { Supplies } from './supplies.ts';

export function createHistory<S, M extends PeerMessage>(
  world: World<S, M>,
  service: Service,
  supplies: Supplies | null,
  faults: readonly Fault[],
): History {
  const { ownStore, wallClockMs, clocksDrift } = world.peer.adapterTraits ?? {};
  const { config } = world.nodes[1]!;
  const isShared = wallClockMs !== undefined && config.sharedClock !== undefined;
  const clock: ServiceClock = {
    nowMs() {
      const sharedUs = world.nowUs + (supplies?.skippedUs ?? 0);
      return Math.floor(isShared ? wallClockMs(config, sharedUs) : sharedUs / 1_000);
    },
    isTrusted: () =>
      ownStore === undefined ||
      (isShared && !(clocksDrift === true && clocksExceedDrift(world.config, faults))),
    isReadByServers: ownStore !== undefined,
  };
  const callers = new Callers(
    service,
    (asked, retries, knowledge) => serviceInput(service, asked, retries, knowledge),
    clock,
  );
  return ownStore === undefined
    ? new History(service, callers)
    : new StoreHistory(service, callers);
}
