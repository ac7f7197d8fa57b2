/**
 * The heal phase and the liveness check at its end.
 *
 * When the chaos phase ends, every fault stops, every node restarts unless it has failed
 * permanently, and a probe client sends a new command. The cluster must have recovered when the
 * time is up, but gets an extension while it is still catching up.
 *
 * A recovered cluster must then serve a read, transfer leadership and change its membership, as far
 * as the peer supports these. A request may be rejected at a bad moment, so each is retried.
 */
import { NONE, type PeerRequest } from '../../contract/index.ts';
import type { PeerId, PeerMessage, Us } from '../../contract/peer.ts';
import { contractViolation } from '../check/contract.ts';
import {
  livenessAfterHeal,
  checkLiveness,
  findLeader,
  longestRoundUs,
  recoveryProgress,
  whyRecoveryIsImpossible,
  type Missing,
  type LivenessReport,
  type Progress,
} from '../check/liveness/liveness.ts';
import { economyAfterHeal, Meter } from '../check/liveness/economy.ts';
import { electorateOf } from '../check/quorum.ts';
import { violationOf, type Violation } from '../check/violation.ts';
import { commandOf, requestOf } from '../node/clients.ts';
import type { Envelope } from '../node/envelope.ts';
import { interventionEvent } from '../node/events.ts';
import { lostServers } from '../schedule/lost-for-good.ts';
import type { World } from '../world/world.ts';

/** The maximum number of extra heal phases that a slow recovery gets. */
const MAX_EXTENSIONS = 10;

/**
 * A server must answer a request within this many of its own steps. The bound is not a time,
 * because a peer can count only steps and an idle server takes few.
 */
const MAX_UNANSWERED_STEPS = 200;

/** Economy After Heal measures at most this long, at the end of the heal phase. */
const METERED_US: Us = 2_000_000;

/** The recovery's state in a checkpoint. */
export interface RecoveryImage {
  readonly healed: boolean;
  readonly finished: boolean;
  readonly liveness: LivenessReport | null;
  readonly healedUs: Us;
  readonly endUs: Us;
  readonly progress: Progress | null;
  readonly aftermathUs: Us;
  readonly request: RecoveryRequest | null;
  readonly meter: Meter | null;
  readonly isMetered: boolean;
}

export class Recovery<S, M extends PeerMessage> {
  /** Whether the chaos phase is over. */
  healed = false;
  /** Whether the time is up. */
  finished = false;
  /** The result of the liveness check, or null unless the run completed its heal phase. */
  liveness: LivenessReport | null = null;
  /** Whether Economy After Heal has been evaluated. */
  isMetered = false;
  /** When the chaos phase ended. */
  private healedUs: Us = 0;
  /** When the run ends. */
  endUs: Us;
  /** The cluster's progress when the faults stopped, or at the last extension. */
  private progress: Progress | null = null;
  /** When the last write or message that a fault delayed completes. */
  private aftermathUs: Us = 0;
  /** The request that the recovered cluster is working on, or null. */
  private request: RecoveryRequest | null = null;
  /** Counts the traffic since the cluster became idle. Null until then. */
  private meter: Meter | null = null;
  private readonly world: World<S, M>;
  /** The servers that fail permanently. */
  private readonly lost: readonly PeerId[];

  /**
   * `endUs` is when the run ends if it has no heal phase; with Infinity, it ends when no events are
   * left. Throws RaftSimError E_SCHEMA unless the permanently failed servers are a minority.
   */
  constructor(world: World<S, M>, endUs: Us) {
    this.world = world;
    this.lost = lostServers(world.config);
    this.endUs = endUs;
  }

  /** Ends the chaos phase and starts the probe. */
  heal(): void {
    const { adversaries, injector, network, host, nodes, workload, size } = this.world;
    const { lost } = this;
    this.healed = true;
    const { durationUs, healAtUs } = this.world.config;
    this.healedUs = this.world.nowUs;
    this.endUs = this.healedUs + durationUs - healAtUs;
    adversaries.stop();
    this.correctClocks();
    injector.endAll(lost);
    network.calm();
    host.outbox.releaseAll();
    for (let id = 1; id <= size; id++) {
      if (!nodes[id]!.up && !lost.includes(id)) host.boot(nodes[id]!);
    }
    this.boundAftermath();
    this.progress = recoveryProgress(this.world);
    workload.stop();
    host.services.probeCommand = commandOf(workload.probe('commands'), 1);
  }

  /** Removes the configured clock drift. Skew faults undo their own share when they end. */
  private correctClocks(): void {
    const { config, nodes, size } = this.world;
    const { ratePpm } = config.clocks;
    for (let id = 1; id <= size; id++) nodes[id]!.ratePpm -= ratePpm[id - 1] ?? 0;
  }

  /** Shortens timers set on slow clocks, and records when delayed writes and messages end. */
  private boundAftermath(): void {
    const { network, host, nodes, size } = this.world;
    this.aftermathUs = network.lastArrivalUs;
    for (let id = 1; id <= size; id++) {
      const node = nodes[id]!;
      if (!node.up) continue;
      host.timekeeper.shorten(node);
      this.aftermathUs = Math.max(this.aftermathUs, node.disk.lastCompletionUs);
    }
  }

  /** Counts a sent message for Economy After Heal. */
  sent(envelope: Envelope): void {
    const { world } = this;
    if (!this.healed || world.nowUs < this.endUs - METERED_US || this.request !== null) return;
    if (this.meter === null && world.nowUs > this.aftermathUs) {
      const isOff = world.checker.unwatched.some(({ name }) => name === economyAfterHeal.name);
      this.meter = isOff ? null : Meter.start(world);
    }
    this.meter?.count(envelope, world.peer.meanings[envelope.kind] === 'snapshot');
  }

  /** Checks at `endUs` whether the cluster recovered, and either finishes or extends the run. */
  timeIsUp(): void {
    const { world } = this;
    const { healAtUs, durationUs } = world.config;
    if (this.request !== null) {
      this.continueRequest(this.request);
      return;
    }
    if (this.healed) {
      const earlier = this.progress ?? recoveryProgress(world);
      const { probeIndex } = world.host.services;
      const liveness = checkLiveness(world, probeIndex, earlier, this.healedUs, this.aftermathUs);
      this.liveness = liveness;
      const phaseUs = durationUs - healAtUs;
      const settledUs = this.aftermathUs + phaseUs;
      const mayRecover =
        liveness.closing || (liveness.verdict !== 'recovered' && settledUs > this.endUs);
      if (mayRecover && this.endUs < this.healedUs + (1 + MAX_EXTENSIONS) * phaseUs) {
        this.progress = recoveryProgress(world);
        this.meter = null;
        this.endUs += phaseUs;
        return;
      }
      const violation =
        liveness.verdict === 'recovered' ? this.findUnanswered() : liveness.violation;
      if (violation !== null) world.checker.report(violation);
      else if (liveness.verdict === 'recovered' && whyRecoveryIsImpossible(world, 0) === null) {
        this.isMetered = this.meter !== null;
        const waste = this.meter?.waste(world) ?? null;
        if (waste !== null) world.checker.report(waste);
        this.beginRequest(waste === null ? requestAfter(world) : null);
        return;
      }
    }
    this.finished = true;
  }

  /** Starts the next request, or finishes the run if it is null. */
  private beginRequest(request: RecoveryRequest | null): void {
    this.request = request;
    this.progress = recoveryProgress(this.world);
    this.finished = request === null;
    if (request !== null) this.submitRequest(request);
  }

  /** Sends the request, and checks on it after an election timeout and a few round trips. */
  private submitRequest(request: RecoveryRequest): void {
    const { world } = this;
    const { raft } = world.config;
    sendRequest(world, request);
    const roundUs = longestRoundUs(world.config);
    this.endUs = world.nowUs + raft.electionTimeoutMaxUs + 4 * roundUs;
  }

  private continueRequest(request: RecoveryRequest): void {
    const { world } = this;
    const { healAtUs, durationUs } = world.config;
    if (isDone(world, request)) this.beginRequest(requestAfter(world, request));
    else if (world.nowUs - request.sinceUs < durationUs - healAtUs) this.submitRequest(request);
    else if (
      isDisrupted(world, request) &&
      world.nowUs - request.sinceUs < MAX_EXTENSIONS * (durationUs - healAtUs)
    )
      this.submitRequest(request);
    else if (this.isCatchingUp()) {
      this.progress = recoveryProgress(world);
      this.request = { ...request, sinceUs: world.nowUs };
      this.submitRequest(request);
    } else {
      const missing = unmetRequest(request, world.nowUs);
      const violation = violationOf(livenessAfterHeal, findLeader(world) || 1, missing);
      this.liveness = { verdict: 'stuck', reason: violation.message, violation, closing: false };
      world.checker.report(violation);
      this.finished = true;
    }
  }

  /** Reports whether a lagging server, such as a new member, has closed part of its gap. */
  private isCatchingUp(): boolean {
    const earlier = this.progress?.stored ?? [];
    const { stored } = recoveryProgress(this.world);
    const [before, now] = [Math.max(...earlier), Math.max(...stored)];
    return stored.some((last, id) => last < now && now - last < before - earlier[id]!);
  }

  /**
   * Finds a server that has left the probe's proposal unanswered for too long, although every
   * server has applied the command.
   */
  private findUnanswered(): Violation | null {
    const { nodes, host } = this.world;
    const request = requestOf(host.services.probeCommand);
    const silent = nodes.find(
      ({ up, open, steps }) =>
        up &&
        open.some(
          ({ id, sinceStep }) => id === request && steps - sinceStep > MAX_UNANSWERED_STEPS,
        ),
    );
    if (silent === undefined) return null;
    return contractViolation(silent.id, { code: 'left-unanswered', facts: { request } });
  }

  save(): RecoveryImage {
    const { healed, finished, liveness, healedUs, endUs, progress, aftermathUs, request } = this;
    const meter = this.meter?.clone() ?? null;
    return {
      healed,
      finished,
      liveness,
      healedUs,
      endUs,
      progress,
      aftermathUs,
      request,
      meter,
      isMetered: this.isMetered,
    };
  }

  load(image: RecoveryImage): void {
    Object.assign(this, image, { meter: image.meter?.clone() ?? null });
  }
}

/** The requests that a recovered cluster must complete, in order. */
const KINDS = ['read', 'transfer', 'reconfigure'] as const;

type RequestSpec =
  /** `client` is the number of the probe that reads. */
  | { readonly kind: 'read'; readonly client: number }
  | { readonly kind: 'transfer'; readonly to: PeerId }
  | { readonly kind: 'reconfigure'; readonly voters: readonly PeerId[] };

/** A request to the recovered cluster and its start time, as plain data. */
export type RecoveryRequest = RequestSpec & { readonly sinceUs: Us };

/** Returns the request after `last`, or the first one. Returns null if none is left. */
export function requestAfter<S, M extends PeerMessage>(
  world: World<S, M>,
  last?: RecoveryRequest,
): RecoveryRequest | null {
  const first = last === undefined ? 0 : KINDS.indexOf(last.kind) + 1;
  for (const kind of KINDS.slice(first)) {
    const asked = world.peer.surelyHandles.includes(kind) ? chooseRequest(world, kind) : null;
    if (asked !== null) return { ...asked, sinceUs: world.nowUs };
  }
  return null;
}

function chooseRequest<S, M extends PeerMessage>(
  world: World<S, M>,
  kind: RecoveryRequest['kind'],
): RequestSpec | null {
  const { nodes, workload } = world;
  if (kind === 'read') return { kind, client: workload.probe('reads') };
  const leader = findLeader(world);
  if (leader === NONE) return null;
  const { voters, learners } = nodes[leader]!.configuration;
  const others = voters.filter((id) => id !== leader);
  if (kind === 'transfer') {
    const able = others.filter((id) => nodes[id]!.up);
    const to = able.find((id) => id > leader) ?? able[0];
    return to === undefined ? null : { kind, to };
  }
  if (nodes[leader]!.durable.isOpaque) return null;
  // Remove a voter, preferably a failed one. If there is only one voter, add another instead.
  const leaving = others.find((id) => !nodes[id]!.up) ?? others.at(-1);
  if (leaving !== undefined && voters.length > 1) {
    return { kind, voters: voters.filter((id) => id !== leaving) };
  }
  const free = nodes.find(({ id, up }) => up && !voters.includes(id) && !learners.includes(id));
  return free === undefined
    ? null
    : { kind, voters: [...voters, free.id].toSorted((a, b) => a - b) };
}

/** Sends the request to the current leader. Reads are retried by their probe instead. */
function sendRequest<S, M extends PeerMessage>(world: World<S, M>, asked: RecoveryRequest): void {
  const node = findLeader(world);
  if (asked.kind === 'read' || node === NONE) return;
  const { nowUs, nodes, queue } = world;
  const { learners } = nodes[node]!.configuration;
  const request: PeerRequest =
    asked.kind === 'transfer'
      ? { type: 'transfer', to: asked.to }
      : { type: 'reconfigure', id: `operator ${nowUs}`, voters: asked.voters, learners };
  queue.push(interventionEvent(node, nowUs, { kind: 'ask', node, request }), 0);
}

function isDone<S, M extends PeerMessage>(world: World<S, M>, request: RecoveryRequest): boolean {
  if (request.kind === 'read') return world.workload.hasAnswered(request.client);
  const leader = findLeader(world);
  if (request.kind === 'transfer') return leader === request.to;
  if (leader === NONE) return false;
  const node = world.nodes[leader]!;
  const { voters, outgoing } = node.configurationAt(node.view.commitIndex);
  const asked = request.voters;
  return (
    outgoing.length === 0 &&
    voters.length === asked.length &&
    voters.every((id) => asked.includes(id))
  );
}

/**
 * Whether the change has added a server that campaigns under an older configuration. Without
 * PreVote, it raises its term unseen by the voters that it does not know, who win only by luck
 * (dissertation §4.2.3). A correct Raft may need many elections to get past that.
 */
function isDisrupted<S, M extends PeerMessage>(
  world: World<S, M>,
  request: RecoveryRequest,
): boolean {
  if (request.kind !== 'reconfigure' || findLeader(world) !== NONE) return false;
  return request.voters.some((id) => {
    const { up, view, configuration } = world.nodes[id]!;
    const known = electorateOf(configuration);
    return (
      up &&
      view.role === 'candidate' &&
      request.voters.some((other) => other !== id && !known.includes(other))
    );
  });
}

/** Returns the finding for a request that has not completed by `nowUs`. */
function unmetRequest(request: RecoveryRequest, nowUs: Us): Missing {
  const afterMs = Math.round((nowUs - request.sinceUs) / 1000);
  switch (request.kind) {
    case 'read':
      return { code: 'not-read', facts: { afterMs } };
    case 'transfer':
      return { code: 'not-handed-over', facts: { afterMs, to: request.to } };
    case 'reconfigure':
      return { code: 'not-reconfigured', facts: { afterMs, voters: request.voters } };
  }
}
