/**
 * The public `Cluster` with the assertions that facts need. Facts select messages and timers by
 * meaning, never by name, so that any peer can run in it.
 */
import type {
  Command,
  DesignChoice,
  MessageMeaning,
  OptionalInput,
  Peer,
  PeerId,
  PeerMessage,
} from '../../../contract/index.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { messageKey, type Decision } from '../../../sim/schedule/decision.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { Cluster } from '../../cluster/cluster.ts';
import type { Hold, MessageFilter } from '../../cluster/links.ts';
import type { ClusterOptions } from '../../cluster/options.ts';
import { runForTest } from '../../property/failure.ts';

/**
 * The peer contradicts a case, although it violates no invariant. The message ends with the last
 * events. `schedule` is the run, for `simulate` or `recordSchedule`.
 */
export class Nonconformity extends Error {
  override readonly name = 'Nonconformity';
  declare readonly schedule: Schedule;

  constructor(problem: string, peer: Peer, schedule: Schedule) {
    const events = runForTest(peer, schedule).story();
    super([problem, ...events.map((line) => `  ${line}`)].join('\n'));
    // Test runners print enumerable fields, and this one is long.
    Object.defineProperty(this, 'schedule', { value: schedule });
  }
}

/** A fact could not set up its situation, so it has checked nothing. */
export class NotReached extends Error {
  override readonly name = 'NotReached';
}

/** The number of heartbeats within which every follower must catch up. */
const CATCH_UP_ROUNDS = 40;

/** A timer without a meaning that is this brief only defers work, such as a batch of writes. */
const BRIEF_US = 5_000;

/** A fact fails after this many events. `settle` bounds only its rounds, in which messages may multiply. */
const MAX_EVENTS = 10_000;

export class FactCluster extends Cluster<unknown, PeerMessage> {
  readonly tested: Peer;
  /** @internal The user has no access to this cluster. */
  protected override readonly stepAdvice = undefined;
  /** Whether it also fires timers that have no meaning. */
  readonly isPatient: boolean;
  private events = 0;
  private readonly idleHolds = new Set<MessageFilter>();
  private readonly meaningsSent = new Set<MessageMeaning | null>();

  constructor(peer: Peer, options: ClusterOptions = {}, isPatient = false) {
    const transport = handles(peer, 'sendFailed') ? 'connections' : 'datagrams';
    super(peer, { ...options, transport });
    this.tested = peer;
    this.isPatient = isPatient;
    this.onMessage = ({ meaning }) => this.meaningsSent.add(meaning);
  }

  /** Throws {@link NotReached} unless `holds`. `needed` is the situation that the fact is about. */
  require(holds: boolean, needed: string): void {
    if (!holds) throw new NotReached(`needs ${needed}`);
  }

  override crash(...args: Parameters<Cluster<unknown, PeerMessage>['crash']>): void {
    this.require(this.tested.adapterTraits?.restarts !== false, 'a server that can restart');
    super.crash(...args);
  }

  /** Requires that some server has sent a message with this meaning. */
  requireSent(meaning: MessageMeaning): void {
    this.require(this.meaningsSent.has(meaning), `a server that sends a ${meaning}`);
  }

  /** Requires that a new leader has appended nothing, as it need not without `noopOnElection`. */
  requireNoEntry(leader: PeerId): void {
    const { log, term } = this.view(leader);
    this.require(log.lastTerm !== term, 'a leader that obeys `noopOnElection: false`');
  }

  /** Like `hold`, for messages without which the fact checks nothing. See {@link requireHeld}. */
  intercept(filter: MessageFilter): Hold {
    this.idleHolds.add(filter);
    return this.hold((message) => {
      const matches = filter(message);
      if (matches) this.idleHolds.delete(filter);
      return matches;
    });
  }

  /** Requires that each call of {@link intercept} has held a message back. */
  requireHeld(): void {
    this.require(this.idleHolds.size === 0, 'the message that the case delays');
  }

  /** Expects a leader that has committed an entry of its term to serve a read. */
  read(leader: PeerId): void {
    const id = 'served';
    // It may reject the read until it has a lease.
    for (let round = 0; round === 0 || (round < CATCH_UP_ROUNDS && this.isReadOpen(id)); round++) {
      this.ask(leader, { type: 'read', id });
      this.settle();
      if (this.isReadOpen(id)) this.heartbeat(leader);
    }
    this.expect(!this.isReadOpen(id), `n${leader} to answer a read`);
  }

  /** Throws {@link Nonconformity} unless `holds`. `expected` says what every Raft does here. */
  expect(holds: boolean, expected: string): void {
    if (holds) return;
    const states = this.servers.map((server) => {
      if (!this.isUp(server)) return `n${server} down`;
      const { role, term, log } = this.view(server);
      const applied = this.appliedIndex(server);
      return `n${server} ${role} in term ${term}, log to ${log.lastIndex}, applied to ${applied}`;
    });
    const problem = `expected ${expected}, found ${states.join('; ')}`;
    throw new Nonconformity(problem, this.tested, this.schedule());
  }

  override execute(decision: Decision): void {
    this.expect(++this.events <= MAX_EVENTS, `the case to end within ${MAX_EVENTS} events`);
    super.execute(decision);
  }

  override settle(): void {
    try {
      super.settle();
      if (!this.isPatient) return;
      // A timer that polls is always running, so this ends once the timers cause no further event.
      for (let round = 0, fired = -1; round < CATCH_UP_ROUNDS && fired < this.events; round++) {
        this.fireOtherTimers(BRIEF_US);
        fired = this.events;
        super.settle();
      }
    } catch (error) {
      if (!(error instanceof RaftSimError)) throw error;
      this.expect(false, error.expected);
    }
  }

  override elect(server: PeerId): void {
    this.expect(this.tryElect(server), `n${server} to lead`);
  }

  /** Commits `command`, and expects every member that the leader reaches to apply it. */
  commit(leader: PeerId, command: Command): void {
    const before = this.appliedIndex(leader);
    this.propose(leader, command);
    this.settle();
    this.converge(leader, before);
  }

  /** Sends heartbeats until all reachable members have applied the leader's log, past `before`. */
  converge(leader: PeerId, before = 0): void {
    const isDone = (server: PeerId): boolean =>
      this.appliedIndex(server) > before &&
      this.appliedIndex(server) >= this.view(leader).log.lastIndex;
    const members = (): PeerId[] =>
      this.members(leader).filter((id) => this.isUp(id) && this.reaches(leader, id));
    const rounds = (this.isPatient ? 2 : 1) * CATCH_UP_ROUNDS;
    for (let round = 0; round < rounds && !members().every(isDone); round++) {
      // A leader may send a follower nothing more until a lost call has timed out.
      if (round >= CATCH_UP_ROUNDS) this.fireOtherTimers();
      this.heartbeat(leader);
    }
    const expected = `n${members().join(', n')} to apply the log of n${leader}`;
    this.expect(members().every(isDone), expected);
  }

  /** Runs `action` and counts the matching messages that it sends, even lost or held ones. */
  count(filter: MessageFilter, action: () => void): number {
    const earlier = new Set(this.undelivered().map(messageKey));
    const sent = new Set<string>();
    const { onMessage } = this;
    this.onMessage = (message) => {
      onMessage?.(message);
      if (filter(message) && !earlier.has(messageKey(message))) sent.add(messageKey(message));
    };
    action();
    this.onMessage = onMessage;
    return sent.size;
  }

  /** Whether the peer lists this choice in its `design`. */
  declares(choice: DesignChoice): boolean {
    return this.tested.design?.includes(choice) === true;
  }

  /** Whether `server` has a pending write. */
  isWriting(server: PeerId): boolean {
    return this.underWay().some((each) => each.do === 'persist' && each.node === server);
  }

  /** Delivers every message that has arrived so far once more, and settles. */
  redeliverAll(): void {
    const repeated = this.enabled().filter((each) => each.do === 'deliver' && each.again === true);
    for (const decision of repeated) this.execute(decision);
    this.settle();
  }

  crashEach(...servers: readonly PeerId[]): void {
    for (const server of servers) this.crash(server);
  }

  restartAndSettle(...servers: readonly PeerId[]): void {
    for (const server of servers) this.restart(server);
    this.settle();
  }

  /** Like {@link restartAndSettle}, for a fact that a new election would spoil. */
  restartInTerm(...servers: readonly PeerId[]): void {
    const newest = (): number => Math.max(...this.servers.map((id) => this.view(id).term));
    const before = newest();
    this.restartAndSettle(...servers);
    this.require(newest() <= before, 'a server that begins no election as it starts');
  }

  snapshotAndSettle(server: PeerId): void {
    // A peer that requests snapshots may have taken this one already.
    const isNew = this.enabled().some((each) => each.do === 'snapshot' && each.node === server);
    if (isNew || !this.declares('requested-snapshots')) this.snapshot(server);
    this.settle();
  }

  /** The servers that `leader` replicates to. */
  private members(leader: PeerId): readonly PeerId[] {
    const { voters, outgoing, learners } = this.configuration(leader);
    return [...new Set([...voters, ...outgoing, ...learners])];
  }
}

/** Whether the peer declares an optional input. */
export function handles(peer: Peer, input: OptionalInput): boolean {
  // The type `Peer` lists no optional inputs, so widen it.
  const inputs: readonly OptionalInput[] = peer.inputs ?? [];
  return inputs.includes(input);
}
