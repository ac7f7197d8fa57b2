/**
 * A calm period follows the heal phase, and evaluates the checks of without-faults.ts. Once the
 * cluster has settled, it runs a number of episodes (calm-episodes.ts). Each begins and ends with an
 * idle cluster. Messages arrive in order and in time, and the operator stops every server that is not
 * a member.
 *
 * The period always runs on the clock. The shrinker changes only what precedes it, so it cannot cause
 * a violation by dropping a message or delaying a timer.
 */
import {
  NONE,
  type OptionSpecs,
  type OptionValues,
  type PeerId,
  type PeerMessage,
  type RequestId,
  type Us,
} from '../../contract/peer.ts';
import { findLeader, longestRoundUs, storedIndex } from '../check/liveness/liveness.ts';
import { checkOf, type Lapse } from '../check/liveness/without-faults.ts';
import { membersOf } from '../check/quorum.ts';
import { violationOf } from '../check/violation.ts';
import { commandOf, describeConfiguration, OPERATOR_CLIENT, requestOf } from '../node/clients.ts';
import type { Envelope } from '../node/envelope.ts';
import { EventKind } from '../node/events.ts';
import type { Node } from '../node/node.ts';
import { Sequence } from '../random/choose.ts';
import type { SimulationConfig } from '../schedule/config.ts';
import type { World } from '../world/world.ts';
import { drawEpisode, type Action, type Plan } from './calm-episodes.ts';
import { intervene } from './intervene.ts';
import { pollIntervalUs } from './recovery-requests.ts';

const EPISODES = 16;

/** A cluster that has not settled after this many polls gets no calm period. */
const MAX_SETTLING_POLLS = 6;

/** A server that has just started may wait this many heartbeats for its first entries. */
const CONTACT_HEARTBEATS = 3;

/** A follower may wait this many election timeouts for a snapshot. */
const SNAPSHOT_ELECTIONS = 10;

/** The budget of messages for each follower, and of writes for each member. */
const ALLOWED = {
  messages: { heartbeat: 3, request: 6 },
  writes: { heartbeat: 0, request: 6 },
} as const;

/** The requests that a transfer, a change or a restart counts as. */
const OPERATION_COST = 6;

/** How often a leader may go back in its log for one follower, besides once per heartbeat. */
const MAX_REWINDS = 3;

/** A report shows this many of the episode's actions and messages. */
const SHOWN_LINES = 18;

/** The first sequence number of a request. The rest of the recovery uses lower ones. */
const FIRST_SEQUENCE = 200;

/** A request that must be completed or, if `mayBeRefused`, refused. */
interface Request {
  readonly server: PeerId;
  readonly request: RequestId;
  readonly operation: 'read' | 'proposal' | 'membership change';
  readonly mayBeRefused: boolean;
  /** Whether a forwarded proposal may vanish, because a busy leader may refuse it without notice. */
  readonly mayVanish: boolean;
}

/** What the leader has sent to one server during the episode. */
interface Stream {
  /** The end of the server's log at the start; -1 if it was not a member. */
  readonly known: number;
  readonly nextIndex: number;
  readonly rewinds: number;
  readonly snapshots: number;
  /** Its first acknowledgement of new entries; the entries that it then lacked, and got at once. */
  readonly firstMatch: number;
  readonly inFlight: number;
  readonly backlog: number;
}

/** An episode in progress. Its members are replaced, never modified. */
interface Episode {
  readonly plan: Plan;
  readonly sinceUs: Us;
  /** The leader at the start, with its term and the end of its log. */
  readonly leader: PeerId;
  readonly term: number;
  readonly lastIndex: number;
  /** The most servers that take part, and the writes of all disks at the start. */
  readonly size: number;
  readonly writes: number;
  /** The number of cues performed, and the time of the last. */
  cues: number;
  cuedUs: Us;
  /** The end of the newcomer's stored log when it started. */
  newcomerIndex: number;
  messages: number;
  requests: readonly Request[];
  /** By peer id. */
  streams: readonly Stream[];
  /** A violation that was noticed between two polls. */
  lapse: Lapse | null;
  /** The latest actions and messages, for the report. */
  lines: readonly (readonly [Us, string | Envelope])[];
}

/** Whether timings leave so much room that no correct server times out during a calm period. */
function hasCalmTimings(config: SimulationConfig): boolean {
  const { raft, network, service } = config;
  const marginUs = 6 * longestRoundUs(config) + 4 * service.applyMaxUs;
  return (
    network.fifo &&
    network.transport !== 'connections' &&
    raft.noopOnElection &&
    raft.electionTimeoutMinUs >= Math.max(3 * raft.heartbeatUs, 2 * raft.heartbeatUs + marginUs)
  );
}

/** Whether the promise `fault-free-progress` holds under these option values. */
export function keepsPromise(specs: OptionSpecs = {}, values: OptionValues = {}): boolean {
  return Object.entries(specs).every(
    ([name, { withoutFaults, default: plain }]) =>
      withoutFaults?.includes(values[name] ?? plain) ?? true,
  );
}

export class CalmPeriod<S, M extends PeerMessage> {
  /** The number of episodes that have begun. */
  episodes = 0;
  private episode: Episode | null = null;
  private settlingPolls = 0;
  /** The leader's term at the last poll if the cluster had settled, otherwise 0. */
  private settledTerm = 0;
  private sequence = FIRST_SEQUENCE;
  /** The most new entries that a leader has kept in flight to a follower that was down. */
  private window = 0;
  private readonly world: World<S, M>;

  constructor(world: World<S, M>) {
    this.world = world;
  }

  /** Returns the calm period of a recovered cluster, or null if the peer or the run allows none. */
  static begin<S, M extends PeerMessage>(world: World<S, M>): CalmPeriod<S, M> | null {
    const { config, peer, workload } = world;
    const isPromised =
      peer.design.includes('fault-free-progress') && keepsPromise(peer.options, config.options);
    if (!isPromised || !hasCalmTimings(config)) return null;
    workload.stop();
    return new CalmPeriod(world);
  }

  clone(): CalmPeriod<S, M> {
    const episode = this.episode && { ...this.episode };
    return Object.assign(new CalmPeriod(this.world), this, { episode });
  }

  /** Acts and checks. Returns the time until the next poll, or null if the period is over. */
  poll(): Us | null {
    const { episode, world } = this;
    if (episode === null) return this.episodes === 0 ? this.settle() : this.beginEpisode();
    const { plan } = episode;
    const lapse = episode.lapse ?? this.findElection(episode) ?? this.findWaste(episode);
    if (lapse !== null) return this.report(episode, lapse);
    if (episode.cues < plan.cues.length) {
      this.perform(episode, plan.cues[episode.cues]![1]);
      episode.cuedUs = world.nowUs;
      const next = plan.cues[++episode.cues];
      if (next !== undefined) return Math.max(1, next[0]);
    } else if (this.isIdle(episode.cuedUs)) {
      return this.checkIdle(episode);
    }
    return this.pauseUs;
  }

  private get pauseUs(): Us {
    return Math.max(1, longestRoundUs(this.world.config) >> 1);
  }

  /** Waits until the cluster has been idle under one leader at both ends of an election timeout. */
  private settle(): Us | null {
    const { world } = this;
    const leader = world.nodes[findLeader(world)]!;
    const isIdle = this.isIdle(world.nowUs);
    if (!isIdle && ++this.settlingPolls < 4 * MAX_SETTLING_POLLS) return this.pauseUs;
    const isSettled = isIdle && leader.id !== NONE && this.isSettled(leader);
    if (isSettled && leader.view.term === this.settledTerm) return this.beginEpisode();
    if (isSettled) this.stopOutsiders(leader, NONE);
    this.settledTerm = isSettled ? leader.view.term : 0;
    this.settlingPolls += 2;
    return this.settlingPolls < 4 * MAX_SETTLING_POLLS ? pollIntervalUs(world.config) : null;
  }

  private isSettled(leader: Node<S, M>): boolean {
    const { id, view, configuration } = leader;
    const follows = (node: Node<S, M>): boolean =>
      node.up && node.view.term === view.term && (node === leader || node.view.leader === id);
    return (
      configuration.voters.includes(id) &&
      this.membersOf(leader).every(follows) &&
      this.findLag(leader) === null
    );
  }

  private membersOf({ configuration }: Node<S, M>): Node<S, M>[] {
    return membersOf(configuration).map((id) => this.world.nodes[id]!);
  }

  /** A removed server may campaign, which would be a cause for an election (dissertation §4.2.3). */
  private stopOutsiders(leader: Node<S, M>, except: PeerId | undefined): void {
    const { world } = this;
    const needed = [leader.configuration, leader.configurationAt(leader.view.commitIndex)];
    const staying = [...needed.flatMap(membersOf), except];
    for (const { id, up } of world.nodes) {
      if (up && !staying.includes(id)) intervene(world, { kind: 'crash', node: id });
    }
  }

  /** Whether only timers can make anything happen. A flush timer counts as work for a while. */
  private isIdle(sinceUs: Us): boolean {
    const { queue, nodes, nowUs, config } = this.world;
    const mayFlush = nowUs - sinceUs < config.raft.electionTimeoutMaxUs;
    if (mayFlush && nodes.some(({ timers }) => timers.running('flush') !== undefined)) return false;
    return queue
      .pending()
      .every(({ kind }) => kind === EventKind.Timer || kind === EventKind.Client);
  }

  private beginEpisode(): Us | null {
    const { world } = this;
    const { nodes, nowUs } = world;
    const leader = nodes[findLeader(world)]!;
    const members = this.membersOf(leader);
    if (this.episodes === EPISODES || leader.id === NONE) return null;
    const previous = this.episodes++;
    const plan = drawEpisode(world, leader, new Sequence(world.seed, `calm episode ${previous}`));
    const stream = {
      nextIndex: 0,
      rewinds: 0,
      snapshots: 0,
      firstMatch: 0,
      inFlight: 0,
      backlog: 0,
    };
    this.episode = {
      plan,
      sinceUs: nowUs,
      leader: leader.id,
      term: leader.view.term,
      lastIndex: leader.view.log.lastIndex,
      size: members.length + Number(plan.occasion === 'add'),
      writes: this.writes,
      cues: 0,
      cuedUs: nowUs,
      newcomerIndex: 0,
      messages: 0,
      requests: [],
      streams: nodes.map((node) => ({
        ...stream,
        known: members.includes(node) ? node.view.log.lastIndex : -1,
      })),
      lapse: null,
      lines: [],
    };
    // The pause varies the phase of the servers' timers.
    const draw = new Sequence(world.seed, `calm pause ${previous}`);
    return draw.int(1, world.config.raft.heartbeatUs);
  }

  private get writes(): number {
    return this.world.nodes.reduce((sum, { disk }) => sum + disk.writes, 0);
  }

  private perform(episode: Episode, action: Action): void {
    const { world } = this;
    const { plan } = episode;
    const { successor = episode.leader } = plan;
    const leader = findLeader(world) || successor;
    // The leader has nothing else to do, so no limit of its own can be a cause for a refusal.
    const isFirst = plan.cues
      .slice(0, episode.cues)
      .every(([, { kind }]) => kind === 'boot' || kind === 'transfer');
    switch (action.kind) {
      case 'wait':
        return;
      case 'crash':
      case 'boot':
        this.note(episode, `n${action.node} ${action.kind === 'boot' ? 'starts' : 'stops'}`);
        if (action.kind === 'boot') episode.newcomerIndex = storedIndex(world.nodes[action.node]!);
        intervene(world, action);
        return;
      case 'transfer':
        this.note(episode, `n${leader} is asked to hand over to n${action.to}`);
        intervene(world, {
          kind: 'ask',
          node: leader,
          request: { type: 'transfer', to: action.to },
        });
        return;
      case 'change': {
        const { voters, learners, isOptional } = action;
        const request = `change ${this.episodes}`;
        const wanted = describeConfiguration({ voters, learners, outgoing: [] });
        this.note(episode, `n${leader} is asked for the members ${wanted}`);
        if (plan.isLate === true) this.note(episode, `n${plan.newcomer} has yet to start`);
        const mayBeRefused = isOptional || !isFirst;
        const operation = 'membership change';
        this.expect(episode, {
          server: leader,
          request,
          operation,
          mayBeRefused,
          mayVanish: false,
        });
        const change = { type: 'reconfigure', id: request, voters, learners } as const;
        intervene(world, { kind: 'ask', node: leader, request: change });
        return;
      }
      default: {
        const { kind: operation } = action;
        const server = action.node || leader;
        const command = commandOf(OPERATOR_CLIENT + 1 + server, ++this.sequence);
        const request = requestOf(command);
        this.note(episode, `n${server} gets the ${operation} ${request}`);
        const { view } = world.nodes[server]!;
        // A change of leader may lose the requests that came before it.
        if (server === successor ? view.role === 'leader' : view.leader === successor) {
          const isAlone = isFirst && plan.successor === undefined;
          const mayBeRefused = server !== successor || (operation === 'proposal' && !isAlone);
          const mayVanish = plan.occasion !== 'request';
          this.expect(episode, { server, request, operation, mayBeRefused, mayVanish });
        }
        if (operation === 'proposal') intervene(world, { kind: 'propose', node: server, command });
        else
          intervene(world, { kind: 'ask', node: server, request: { type: 'read', id: request } });
      }
    }
  }

  private expect(episode: Episode, request: Request): void {
    episode.requests = [...episode.requests, request];
  }

  private note(episode: Episode, line: string | Envelope): void {
    if (episode.lapse !== null) return;
    episode.lines = [...episode.lines.slice(1 - SHOWN_LINES), [this.world.nowUs, line]];
  }

  /** Notes that `server` has rejected a request. */
  refused(server: PeerId, id: RequestId): void {
    const { episode } = this;
    const found = episode?.requests.find((each) => each.request === id && each.server === server);
    if (episode === null || found === undefined) return;
    this.note(episode, `n${server} refuses ${id}`);
    if (found.mayBeRefused) return;
    episode.lapse ??= { code: 'refused', server, operation: found.operation, request: id };
  }

  /** Counts and checks a sent message. */
  sent(envelope: Envelope): void {
    const { episode, world } = this;
    if (episode === null) return;
    const { from, to, kind } = envelope;
    const { plan, leader, term, streams } = episode;
    const meaning = world.peer.meanings[kind];
    episode.messages++;
    this.note(episode, envelope);
    if (meaning === 'vote request' || meaning === 'pre-vote request') {
      if (from === plan.successor) return;
      episode.lapse ??= { code: 'campaigned', server: from, leader, term };
    }
    const { view } = world.nodes[from]!;
    const receiver = world.nodes[to]!;
    if (view.role !== 'leader') return;
    const { nextIndex = 0, matchIndex = 0 } = view.progress?.[to] ?? {};
    const inFlight = nextIndex - 1 - matchIndex;
    const stream = { ...streams[to]! };
    if (!receiver.up) {
      // This follower was up to date, and no reply of it widens the leader's window now.
      // The next index also passes the entries of a snapshot, which are no part of that window.
      const entries = nextIndex - 1 - Math.max(matchIndex, view.log.snapshotIndex);
      if (plan.occasion === 'restart') this.window = Math.max(this.window, entries);
      return;
    }
    const scene = { server: from, follower: to };
    if (meaning === 'snapshot') {
      // Only new entries can outdate a snapshot.
      const isRepeated = ++stream.snapshots > 1 + view.log.lastIndex - episode.lastIndex;
      if (isRepeated || Math.max(stream.known, matchIndex) >= view.log.snapshotIndex) {
        episode.lapse ??= { code: 'needless-snapshot', ...scene };
      }
    }
    if (nextIndex < stream.nextIndex) stream.rewinds++;
    stream.nextIndex = nextIndex;
    // A server that joins may hold entries of earlier leaders, which cost an attempt each.
    const tail = stream.known < 0 ? episode.newcomerIndex : 0;
    if (stream.rewinds > MAX_REWINDS + this.heartbeats(episode) + tail) {
      episode.lapse ??= { code: 'resent', ...scene, times: stream.rewinds };
    }
    if (matchIndex > episode.newcomerIndex) stream.firstMatch ||= matchIndex;
    if (matchIndex === stream.firstMatch && matchIndex > 0) {
      stream.inFlight = inFlight;
      stream.backlog = view.log.lastIndex - matchIndex;
    }
    episode.streams = streams.with(to, stream);
  }

  private heartbeats({ sinceUs }: Episode): number {
    return Math.ceil((this.world.nowUs - sinceUs) / this.world.config.raft.heartbeatUs);
  }

  /** Finds a leader that has lost its office, or a term that no transfer accounts for. */
  private findElection({ leader, term, plan: { successor } }: Episode): Lapse | null {
    const { nodes, ledger } = this.world;
    const lastTerm = successor === undefined ? term : term + 1;
    const ahead = nodes.filter(({ up, view }) => up && view.term > lastTerm);
    const candidate = ahead.find(({ id, view }) => view.votedFor === id) ?? ahead[0];
    if (candidate !== undefined) return { code: 'campaigned', server: candidate.id, leader, term };
    const hasHandedOver = successor !== undefined && ledger.leaders.has(lastTerm);
    const { id, view } = nodes[hasHandedOver ? successor : leader]!;
    if (view.role === 'leader' || (successor !== undefined && !hasHandedOver)) return null;
    return { code: 'stepped-down', server: id, term: hasHandedOver ? lastTerm : term };
  }

  private findWaste(episode: Episode): Lapse | null {
    const { plan, size, leader, lastIndex, newcomerIndex } = episode;
    const missing = plan.newcomer === undefined ? 0 : Math.max(0, lastIndex - newcomerIndex);
    const cost = plan.cues.reduce(
      (sum, [, { kind }]) =>
        sum + (kind === 'wait' ? 0 : kind === 'read' || kind === 'proposal' ? 1 : OPERATION_COST),
      0,
    );
    for (const resource of ['messages', 'writes'] as const) {
      const { heartbeat, request } = ALLOWED[resource];
      const isMessages = resource === 'messages';
      const spent = isMessages ? episode.messages : this.writes - episode.writes;
      const each = heartbeat * (this.heartbeats(episode) + 1) + request * cost;
      const most = (isMessages ? size - 1 : size) * each + request * missing;
      if (spent > most) return { code: 'too-busy', server: leader, resource, spent, most };
    }
    return null;
  }

  /** Checks that an idle cluster has finished its work, and ends the episode if it has. */
  private checkIdle(episode: Episode): Us | null {
    const { world } = this;
    const { nodes, nowUs } = world;
    const { successor = episode.leader, newcomer } = episode.plan;
    const leader = nodes[successor]!;
    const lapse: Lapse | null =
      leader.view.role === 'leader'
        ? (this.findLag(leader) ?? this.findLost(episode))
        : { code: 'not-transferred', server: episode.leader, to: successor };
    if (lapse === null) {
      const slow = this.findNarrowWindow(episode, leader);
      if (slow !== null) return this.report(episode, slow);
      this.stopOutsiders(leader, NONE);
      this.episode = null;
      return 1;
    }
    if (nowUs - episode.cuedUs >= this.patienceUs(episode, leader, lapse)) {
      return this.report(episode, lapse);
    }
    if (leader.view.role === 'leader') this.stopOutsiders(leader, newcomer);
    return this.pauseUs;
  }

  /** How long after the last cue an idle cluster may rightly wait for its timers. */
  private patienceUs({ plan, newcomerIndex }: Episode, leader: Node<S, M>, lapse: Lapse): Us {
    const { nodes, config, checker } = this.world;
    const { snapshotIndex } = leader.view.log;
    // Snapshots are prepared and transferred in the background.
    if (this.membersOf(leader).some((node) => storedIndex(node) < snapshotIndex)) {
      return SNAPSHOT_ELECTIONS * config.raft.electionTimeoutMaxUs;
    }
    // A server that was down has missed messages, and only a heartbeat reveals that it is back.
    const isUnheard = plan.isLate === true && storedIndex(nodes[plan.newcomer!]!) === newcomerIndex;
    const isDisabled = checker.unwatched.some(({ name }) => name === checkOf(lapse).name);
    return isUnheard || isDisabled ? CONTACT_HEARTBEATS * config.raft.heartbeatUs : 0;
  }

  /** Finds the first stage of replication that the leader's log has not passed everywhere. */
  private findLag(leader: Node<S, M>): Lapse | null {
    const { id: server, view, configuration } = leader;
    const index = view.log.lastIndex;
    const isNew = ({ id }: Node<S, M>): number => Number(id === this.episode?.plan.newcomer);
    const members = this.membersOf(leader).sort((a, b) => isNew(a) - isNew(b));
    const short = members.find((node) => node !== leader && storedIndex(node) < index);
    if (short !== undefined) {
      const reached = storedIndex(short);
      return { code: 'not-replicated', server, follower: short.id, index, reached };
    }
    if (view.commitIndex < index) {
      return { code: 'not-committed', server, index, reached: view.commitIndex };
    }
    for (const {
      id,
      view: { commitIndex },
      service,
    } of members) {
      if (commitIndex < index) {
        return { code: 'not-announced', server, follower: id, index, reached: commitIndex };
      }
      const reached = service.appliedIndex;
      if (reached < index) return { code: 'not-applied', server: id, index, reached };
    }
    return configuration.outgoing.length > 0 ? { code: 'still-joint', server } : null;
  }

  private findLost({ requests }: Episode): Lapse | null {
    const lost = requests.find(({ server, request, mayVanish }) => {
      const { open, reads, accepted } = this.world.nodes[server]!;
      return (
        [...open, ...reads].some(({ id }) => id === request) ||
        (!mayVanish && accepted.some(({ command }) => requestOf(command) === request))
      );
    });
    if (lost === undefined) return null;
    const { server, operation, request } = lost;
    return { code: 'lost', server, operation, request };
  }

  /**
   * The simulator does not know a peer's limits of flow control, so it compares the peer with itself:
   * a leader that pipelines new entries must also pipeline those that a follower has missed.
   */
  private findNarrowWindow(episode: Episode, leader: Node<S, M>): Lapse | null {
    const { newcomer: follower } = episode.plan;
    if (follower === undefined) return null;
    const { inFlight, backlog, snapshots } = episode.streams[follower]!;
    const { window } = this;
    const isNarrow = inFlight > 0 && 3 * inFlight <= Math.min(window, backlog);
    if (!isNarrow || snapshots > 0) return null;
    return { code: 'not-pipelined', server: leader.id, follower, inFlight, window };
  }

  /** Ends the period, with a violation unless its check is disabled. */
  private report(episode: Episode, lapse: Lapse): null {
    if (lapse.code === 'stepped-down') this.note(episode, `n${lapse.server} no longer leads`);
    const { plan, sinceUs, lines } = episode;
    const { checker, peer } = this.world;
    const { code, ...rest } = lapse;
    // One bug in changes should be one failure, unless it concerns the new member itself.
    const isAboutNewcomer =
      code === 'stepped-down' || ('follower' in rest && rest.follower === plan.newcomer);
    const occasion = plan.occasion === 'add' && !isAboutNewcomer ? 'change' : plan.occasion;
    const facts = { ...rest, occasion, sinceUs };
    const drawing = lines.map(([atUs, line]) => {
      const text =
        typeof line === 'string'
          ? line
          : `n${line.from} -> n${line.to} ${peer.describe(line.message as M)}`;
      return `${((atUs - lines[0]![0]) / 1_000).toFixed(1).padStart(6)} ms  ${text}`;
    });
    checker.report({ ...violationOf(checkOf(lapse), lapse.server, { code, facts }), drawing });
    return null;
  }
}
