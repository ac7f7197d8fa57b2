/**
 * Interventions are external actions on a running simulation, from a test harness or a debugger.
 * Each is plain data and executes as a separate event at the current time, so a run with
 * interventions still has a trace hash and can be listed event by event.
 */
import type { DiskFault } from '../../contract/disk-faults.ts';
import { NONE, type Command, type PeerId, type PeerRequest } from '../../contract/peer.ts';
import type { Survival } from '../schedule/decision.ts';
import { faultNamed } from '../coverage/tally.ts';
import type { ProposalOutcome } from '../node/step.ts';
import { failDisk } from './failing-disk.ts';
import type { World } from './world.ts';

const DISK_ERROR = faultNamed('disk-error');
const CRASH = faultNamed('crash');

export type Intervention =
  /** Proposes a command to a server, which must be up. */
  | { readonly kind: 'propose'; readonly node: PeerId; readonly command: Command }
  /** Sends another request that the peer handles (`Peer.inputs`). The server must be up. */
  | { readonly kind: 'ask'; readonly node: PeerId; readonly request: PeerRequest }
  /**
   * Crashes a server if it is up. `survival` selects the pending writes that survive; by default
   * they are drawn according to the disk's crash mode.
   */
  | { readonly kind: 'crash'; readonly node: PeerId; readonly survival?: Survival }
  /**
   * Restarts a server from its disk, if it is down. With `empty` it gets a new disk, which is safe
   * only at some moments (see sim/world/empty-disk.ts).
   */
  | { readonly kind: 'boot'; readonly node: PeerId; readonly empty?: true }
  /** Gives the disk of a hosted class a fault, if the class has asked for such faults. */
  | { readonly kind: 'fail-disk'; readonly node: PeerId; readonly fault: DiskFault }
  /** Cuts a link in one direction. Cuts are counted, so each needs its own `mend`. */
  | { readonly kind: 'cut'; readonly from: PeerId; readonly to: PeerId }
  /** Undoes one cut of a link. */
  | { readonly kind: 'mend'; readonly from: PeerId; readonly to: PeerId }
  /** Records any other change to the network. It has no effect itself. */
  | { readonly kind: 'note'; readonly text: string };

/** Executes an intervention. Returns the answer to a proposal or request, otherwise null. */
export function perform(world: World, action: Intervention): ProposalOutcome | null {
  switch (action.kind) {
    case 'propose':
      return world.host.requests.propose(world.nodes[action.node]!, action.command);
    case 'ask':
      return world.host.requests.ask(world.nodes[action.node]!, action.request);
    case 'crash':
      if (world.injector.crash(world.nodes[action.node]!, 'crash', action.survival)) {
        world.tally.struck(CRASH);
      } else world.tally.missed(CRASH);
      return null;
    case 'boot': {
      const node = world.nodes[action.node]!;
      // A server that stores nothing may be down only for good, so it stops and starts in one event.
      const stops = action.empty === true && world.peer.adapterTraits?.restarts === false;
      if (!node.up || stops) world.host.boot(node, action.empty);
      return null;
    }
    case 'fail-disk':
      if (failDisk(world, action.node, action.fault)) world.tally.struck(DISK_ERROR);
      else world.tally.missed(DISK_ERROR);
      return null;
    case 'cut':
      world.network.cut([[action.from, action.to]]);
      return null;
    case 'mend':
      world.network.mend([[action.from, action.to]]);
      return null;
    case 'note':
      return null;
  }
}

/** The server at which an intervention happens, or NONE. */
export function interventionNode(action: Intervention): PeerId {
  return 'node' in action ? action.node : NONE;
}
