/**
 * The state of a simulated world, as its parts (clients, faults, orders) see one another: what they may ask, and no more. The
 * simulation in `sim/engine/` is the one world that there is.
 */
import type {
  Command,
  LogEntry,
  PeerId,
  PeerMessage,
  PeerRequest,
  RequestId,
  Snapshot,
  Us,
} from '../../contract/index.ts';
import type { Seed } from '../random/choose.ts';
import type { Arrivals } from '../coverage/arrivals.ts';
import type { FaultName, Tally } from '../coverage/tally.ts';
import type { CompletePeer } from '../peer/complete-peer.ts';
import type { Checker } from '../check/checker.ts';
import type { InvariantContext } from '../check/invariant.ts';
import type { Network } from '../network/network.ts';
import type { Client } from '../node/clients.ts';
import type { Node } from '../node/node.ts';
import type { ProposalOutcome } from '../node/step.ts';
import type { SimulationConfig } from '../schedule/config.ts';
import type { Survival } from '../schedule/survival.ts';
import type { Observer } from './observer.ts';
import type { Order } from './scheduler.ts';

/** What may be asked of the servers. */
export interface Host<S, M extends PeerMessage> {
  /** Starts a new incarnation of a node from its disk. */
  boot(node: Node<S, M>): void;
  readonly timekeeper: {
    /** Queues the event for a timer whose deadline has moved forward. */
    queue(node: Node<S, M>, slot: number, atUs: Us): void;
    /** The clocks run true again: no timer may be further off than the longest delay that it was set for. */
    shorten(node: Node<S, M>): void;
  };
  readonly requests: {
    /** Offers a command to a node that is up, as one step. Returns what it answers in that step, or null. */
    propose(node: Node<S, M>, command: Command): ProposalOutcome | null;
    /**
     * Asks a node that is up for anything else; the same. When the client first asked, possibly another node, clients had
     * `shown` the effect of everything up to that index; left out: as much as at the first attempt with this id.
     */
    ask(node: Node<S, M>, request: PeerRequest, shown?: number): ProposalOutcome | null;
    /** `holder` has set a lease timer in a run whose clocks leave their bounds. */
    leaseSet(holder: Node<S, M>): void;
    /** The service of a node has applied `entry` at `index`. */
    applied(node: Node<S, M>, index: number, entry: LogEntry): void;
    /** Clients read the state of a node's service, if it has come as far as they have to wait for. */
    serve(node: Node<S, M>): void;
  };
  readonly services: {
    /** The command whose first application is waited for, and where that happened (0: not yet). */
    probeCommand: Command;
    readonly probeIndex: number;
  };
  readonly outbox: {
    /** Everything that an adversary held back arrives now. */
    releaseAll(): void;
  };
}

/** What may be asked of the clients. */
export interface Clients<S, M extends PeerMessage> {
  readonly clients: readonly Client[];
  /** Starts a probe, whose first operation must get through, and returns its number. */
  probe(asks: 'commands' | 'reads'): number;
  /** Whether the client of this number has had an answer. */
  hasAnswered(client: number): boolean;
  /** No client begins or repeats anything any more. */
  stop(): void;
  /** A server applied a command. */
  applied(server: Node<S, M>, command: unknown): void;
  /** A client has read the state of a server's service. */
  read(server: PeerId, request: RequestId, state: unknown): void;
  /** A server answers a request that it was given in an earlier step. */
  answered(node: Node<S, M>, request: RequestId, answer: ProposalOutcome): void;
}

/** What may be asked of whoever brings the faults. */
export interface Injector<S, M extends PeerMessage> {
  /** Whether a fault of the timeline, or a strike behind it, is in effect. */
  isActive(fault: number): boolean;
  /** Kills a node; false if it was down. `survival` is what is left of its unfinished writes; left out: drawn. */
  crash(node: Node<S, M>, cause: FaultName, survival?: Survival): boolean;
  /** What a crash of the node would leave now. */
  drawSurvival(node: Node<S, M>): Survival;
  /** Ends all faults, but for servers that are `lost`. */
  endAll(lost: readonly PeerId[]): void;
}

/** A service outside the simulator, told what the peers hand over as it is applied. */
export interface ServiceListener {
  /** The service of `peer` applies `entry` at `index`. */
  onServiceApply(peer: PeerId, index: number, entry: LogEntry): void;
  /** The service of `peer` starts over from a snapshot. */
  onServiceRestore(peer: PeerId, snapshot: Snapshot): void;
}

export interface World<S, M extends PeerMessage> extends InvariantContext {
  readonly config: SimulationConfig;
  readonly peer: CompletePeer<S, M>;
  readonly seed: Seed;
  /** By peer id; slot 0 is a placeholder. */
  readonly nodes: readonly Node<S, M>[];
  readonly nowUs: Us;
  /** Whether the faults have stopped. */
  readonly healed: boolean;
  readonly queue: Order;
  readonly network: Network;
  readonly adversaries: { stop(): void };
  readonly arrivals: Arrivals;
  readonly tally: Tally;
  readonly checker: Checker;
  readonly host: Host<S, M>;
  readonly workload: Clients<S, M>;
  readonly injector: Injector<S, M>;
  readonly observer: Observer<M> | null;
  readonly service: ServiceListener | null;
}
