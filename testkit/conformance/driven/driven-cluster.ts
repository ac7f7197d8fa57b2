/**
 * A cluster that a fact drives by meanings: who is cut off, who stands for election, whose disk stalls. It never names a
 * message or a timer, so any peer can run in it.
 */
import type {
  Command,
  Peer,
  PeerId,
  PeerMessage,
  PeerRequest,
  PeerView,
} from '../../../contract/index.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { Cluster, type ClusterOptions } from '../../cluster/index.ts';
import { handles } from './declared.ts';
import { Links, type Selector } from './links.ts';
import { Nonconformity } from './nonconformity.ts';
import { membersOf, standingOf } from './standings.ts';
import { Timers } from './timers.ts';

/** A peer whose elections take longer than this, with nobody in the way, holds none. */
const ELECTION_ROUNDS = 12;

/** Heartbeats after which every follower must have what its leader has. */
const CATCH_UP_ROUNDS = 40;

export class DrivenCluster {
  readonly servers: readonly PeerId[];
  private readonly cluster: Cluster<unknown, PeerMessage>;
  private readonly peer: Peer;
  private readonly links: Links;
  private readonly timers: Timers;
  private readonly countsOnConnections: boolean;
  private stalled: readonly PeerId[] = [];

  constructor(peer: Peer, options: ClusterOptions = {}) {
    this.peer = peer;
    this.countsOnConnections = handles(peer, 'sendFailed');
    const transport = this.countsOnConnections ? 'connections' : 'datagrams';
    this.cluster = new Cluster(peer, { ...options, transport });
    this.servers = Array.from({ length: options.servers ?? 3 }, (_, i) => i + 1);
    this.links = new Links(peer, this.servers);
    this.timers = new Timers(peer, this.cluster);
  }

  view(server: PeerId): PeerView {
    return this.cluster.view(server);
  }

  leads(server: PeerId): boolean {
    return this.cluster.isUp(server) && this.view(server).role === 'leader';
  }

  /** The last index that the service of `server` has applied. */
  applied(server: PeerId): number {
    return this.cluster.appliedIndex(server);
  }

  /** Throws {@link Nonconformity} unless `holds`; `expected` says what every Raft does here. */
  expect(holds: boolean, expected: string): void {
    if (holds) return;
    const standings = this.servers.map((server) =>
      this.cluster.isUp(server)
        ? standingOf(server, this.view(server), this.applied(server))
        : `n${server} down`,
    );
    const found = standings.join('; ');
    throw new Nonconformity(
      `expected ${expected}, found ${found}`,
      this.peer,
      this.cluster.schedule(),
    );
  }

  /** From now on only servers of the same group reach each other; who is in no group is alone. */
  divide(...groups: readonly (readonly PeerId[])[]): void {
    this.links.divide(groups);
    this.breakBlocked();
  }

  /** What was lost blocks a connection until it breaks. Then both ends are told. */
  private breakBlocked(): void {
    const blocked = this.countsOnConnections ? this.links.blocked(this.cluster.messages()) : [];
    for (const [one, other] of blocked) this.cluster.disconnect(one, other);
  }

  /** Cuts these servers off from everybody. */
  isolate(...servers: readonly PeerId[]): void {
    this.divide(this.servers.filter((server) => !servers.includes(server)));
  }

  /** Everybody reaches everybody again. What was sent meanwhile stays lost. */
  reunite(): void {
    this.divide(this.servers);
  }

  /**
   * Keeps such messages on their way until the function that it returns is called, which lets them arrive; with
   * `newestFirst` in the opposite order.
   */
  hold(selector: Selector): (order?: 'newestFirst') => void {
    this.links.hold(selector);
    return (order) => {
      this.links.letGo(selector);
      const released = this.cluster.messages().filter((message) => !this.links.isStopped(message));
      if (order === 'newestFirst') released.reverse();
      for (const message of released) this.cluster.deliver(message);
      this.settle();
    };
  }

  /** Runs `action`, and returns how many such messages set out meanwhile. */
  count(selector: Selector, action: () => void): number {
    return this.links.count(selector, this.cluster.messages(), action);
  }

  /** Whether anything of `server` is on its way to the disk. */
  isWriting(server: PeerId): boolean {
    return this.cluster.underWay().some((each) => each.do === 'persist' && each.node === server);
  }

  /** Every message that has arrived so far arrives once more. */
  repeatAll(): void {
    const repeated = this.cluster
      .enabled()
      .filter((decision) => decision.do === 'deliver' && decision.again === true);
    for (const decision of repeated) this.cluster.make(decision);
    this.settle();
  }

  /** Everything goes its way, until only timers remain, and what is held, cut or stalled. */
  settle(): void {
    try {
      this.cluster.settle((message) => this.links.isStopped(message), this.stalled);
    } catch (error) {
      if (!(error instanceof RaftSimError)) throw error;
      this.expect(false, error.expected);
    }
  }

  /** From now on the writes of these servers do not end, and those of all others do. */
  stall(...servers: readonly PeerId[]): void {
    this.stalled = servers;
  }

  /**
   * `server` has heard from no leader for too long. By then its other timers have run out as well, such as that of a promise
   * to vote for nobody else. Returns whether it has an election timer.
   */
  timeout(server: PeerId): boolean {
    return this.timers.expire(server);
  }

  /** The same `times` in a row, with all that follows, until it leads. */
  stand(server: PeerId, times = 1): void {
    for (let i = 0; i < times && !this.leads(server); i++) {
      this.timeout(server);
      this.settle();
    }
  }

  /** Makes `server` the leader, or throws. */
  elect(server: PeerId): void {
    this.expect(this.campaign(server), `n${server} to lead`);
  }

  /**
   * Has `server` stand until it leads; false if those who reach it do not elect it. Voters may have to forget an earlier leader
   * first, as those with pre-votes do: their timers run out as well, in vain.
   */
  campaign(server: PeerId): boolean {
    // One that was cut off may believe that it leads, until others tell it.
    if (this.leads(server)) this.beat(server);
    for (let round = 0; round < ELECTION_ROUNDS && !this.leads(server); round++) {
      this.stand(server, 2);
      if (this.leads(server)) break;
      this.links.whileSilent(() => this.forgetLeader(server));
      this.breakBlocked();
    }
    return this.leads(server);
  }

  private forgetLeader(candidate: PeerId): void {
    for (const server of this.servers) {
      if (server !== candidate && !this.leads(server)) this.stand(server);
    }
  }

  /** The leader's heartbeats, and all that follows from them. */
  beat(leader: PeerId, times = 1): void {
    for (let i = 0; i < times; i++) {
      this.timers.fire(leader, ({ meaning }) => meaning === 'heartbeat');
      this.settle();
    }
  }

  /** A client proposes a command. Returns its index; 0 if it was refused or is not known yet. */
  propose(server: PeerId, command: Command): number {
    return this.cluster.propose(server, command)?.index ?? 0;
  }

  /** Asks for something that the peer declares. Returns the index in its answer; 0 if it was refused or is not known yet. */
  ask(server: PeerId, request: PeerRequest): number {
    return this.cluster.ask(server, request)?.index ?? 0;
  }

  /** The cluster commits `command`, and every member that its leader reaches applies it. */
  commit(leader: PeerId, command: Command): void {
    const before = this.applied(leader);
    this.propose(leader, command);
    this.settle();
    this.converge(leader, before);
  }

  /** Heartbeats until all members that the leader reaches have applied its log, and more than `before`. */
  converge(leader: PeerId, before = 0): void {
    const isDone = (server: PeerId): boolean =>
      this.applied(server) > before && this.applied(server) >= this.view(leader).log.lastIndex;
    const members = (): PeerId[] =>
      membersOf(this.view(leader), this.servers).filter(
        (id) => this.cluster.isUp(id) && this.links.reaches(leader, id),
      );
    for (let round = 0; round < CATCH_UP_ROUNDS && !members().every(isDone); round++) {
      this.beat(leader);
    }
    this.expect(
      members().every(isDone),
      `n${members().join(', n')} to apply the log of n${leader}`,
    );
  }

  /** The service of `server` captures what it has applied. */
  snapshot(server: PeerId): void {
    this.cluster.snapshot(server);
    this.settle();
  }

  /** Processes die; of their writes only those survive that had ended. */
  crash(...servers: readonly PeerId[]): void {
    for (const server of servers) this.cluster.crash(server);
  }

  restart(...servers: readonly PeerId[]): void {
    for (const server of servers) this.cluster.restart(server);
    this.settle();
  }
}
