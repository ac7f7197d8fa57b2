/**
 * From chaos to a verdict: when the chaos phase ends every fault stops, every node comes back (but for those that are lost
 * for good) and a probe asks for a fresh command; when the time is up the cluster must have recovered. One that is slow but
 * catching up gets more time.
 */
import { NONE, type PeerRequest } from '../../contract/index.ts';
import type { PeerId, PeerMessage, Us } from '../../contract/peer.ts';
import { contractViolation } from '../check/contract.ts';
import { livenessAfterHeal, type Missing } from '../check/liveness/breaches.ts';
import { economyAfterHeal, Meter } from '../check/liveness/economy.ts';
import {
  judgeLiveness,
  leaderOf,
  longestRoundUs,
  progressOf,
  whatStandsInTheWay,
  type LivenessReport,
  type Progress,
} from '../check/liveness/liveness.ts';
import { electorateOf } from '../check/quorum.ts';
import { violationOf, type Violation } from '../check/violation.ts';
import { commandOf, requestOf } from '../node/clients.ts';
import type { Envelope } from '../node/envelope.ts';
import { interventionEvent } from '../node/events.ts';
import { lostServers } from '../schedule/lost-for-good.ts';
import type { World } from '../world/world.ts';

/** A slow recovery gets at most this many times the heal phase on top of it. */
const MAX_EXTENSIONS = 10;

/**
 * A server that has not answered a request after this many steps never will. Steps, not time: they are all that a peer can
 * count, and an idle server takes few.
 */
const PATIENCE = 200;

/** Economy is judged at the end of a heal phase, for at most so long. */
const METERED_US: Us = 2_000_000;

/** What a checkpoint keeps of a recovery. */
export interface RecoveryImage {
  readonly healed: boolean;
  readonly finished: boolean;
  readonly liveness: LivenessReport | null;
  readonly healedUs: Us;
  readonly endUs: Us;
  readonly progress: Progress | null;
  readonly aftermathUs: Us;
  readonly request: LastRequest | null;
  readonly meter: Meter | null;
  readonly isMetered: boolean;
}

export class Recovery<S, M extends PeerMessage> {
  /** Whether the chaos phase is over. */
  healed = false;
  /** Whether the time is up. */
  finished = false;
  /** How it went; null unless the run completed its heal phase. */
  liveness: LivenessReport | null = null;
  /** Whether Economy After Heal has been evaluated. */
  isMetered = false;
  /** When the chaos phase ended. */
  private healedUs: Us = 0;
  /** When the run ends. */
  endUs: Us;
  /** How far things were when the faults stopped, or at the last extension. */
  private progress: Progress | null = null;
  /** When the last effect of a fault that is over wears off: a write or message that it delayed. */
  private aftermathUs: Us = 0;
  /** What the cluster is asked for since it has recovered; null: nothing. */
  private request: LastRequest | null = null;
  /** What it has spent since it came to rest; null: it has not. */
  private meter: Meter | null = null;
  private readonly world: World<S, M>;
  /** Who does not come back. */
  private readonly lost: readonly PeerId[];

  /** Throws RaftSimError E_SCHEMA if those that are lost for good are no minority of the servers. `endUs` is when the run ends if nothing heals it before; Infinity: when nothing more happens. */
  constructor(world: World<S, M>, endUs: Us) {
    this.world = world;
    this.lost = lostServers(world.config);
    this.endUs = endUs;
  }

  /** The chaos phase is over. */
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
    this.calmAftermath();
    this.progress = progressOf(this.world);
    workload.stop();
    host.services.probeCommand = commandOf(workload.probe('commands'), 1);
  }

  /** The configured rates are a fault as well: what is left is that of faults, which take back their own. */
  private correctClocks(): void {
    const { config, nodes, size } = this.world;
    const { ratePpm } = config.clocks;
    for (let id = 1; id <= size; id++) nodes[id]!.ratePpm -= ratePpm[id - 1] ?? 0;
  }

  /** What faults have left behind must not outlast them: slow clocks' timers, writes and messages on their way. */
  private calmAftermath(): void {
    const { network, host, nodes, size } = this.world;
    this.aftermathUs = network.lastArrivalUs;
    for (let id = 1; id <= size; id++) {
      const node = nodes[id]!;
      if (!node.up) continue;
      host.timekeeper.shorten(node);
      this.aftermathUs = Math.max(this.aftermathUs, node.disk.lastCompletionUs);
    }
  }

  /** A message leaves. */
  sent(envelope: Envelope): void {
    const { world } = this;
    if (!this.healed || world.nowUs < this.endUs - METERED_US || this.request !== null) return;
    if (this.meter === null && world.nowUs > this.aftermathUs) {
      const isOff = world.checker.unwatched.some(({ name }) => name === economyAfterHeal.name);
      this.meter = isOff ? null : Meter.start(world);
    }
    this.meter?.count(envelope, world.peer.meanings[envelope.kind] === 'snapshot');
  }

  /** `endUs` has come: did the cluster recover? Sets `finished`, or a later end. */
  timeIsUp(): void {
    const { world } = this;
    const { healAtUs, durationUs } = world.config;
    if (this.request !== null) {
      this.goOn(this.request);
      return;
    }
    if (this.healed) {
      const earlier = this.progress ?? progressOf(world);
      const { probeIndex } = world.host.services;
      const liveness = judgeLiveness(world, probeIndex, earlier, this.healedUs, this.aftermathUs);
      this.liveness = liveness;
      const phaseUs = durationUs - healAtUs;
      const settledUs = this.aftermathUs + phaseUs;
      const mayRecover =
        liveness.closing || (liveness.verdict !== 'recovered' && settledUs > this.endUs);
      if (mayRecover && this.endUs < this.healedUs + (1 + MAX_EXTENSIONS) * phaseUs) {
        this.progress = progressOf(world);
        this.meter = null;
        this.endUs += phaseUs;
        return;
      }
      const violation = liveness.verdict === 'recovered' ? this.unanswered() : liveness.violation;
      if (violation !== null) world.checker.report(violation);
      else if (liveness.verdict === 'recovered' && whatStandsInTheWay(world, 0) === null) {
        this.isMetered = this.meter !== null;
        const waste = this.meter?.waste(world) ?? null;
        if (waste !== null) world.checker.report(waste);
        this.begin(waste === null ? requestAfter(world) : null);
        return;
      }
    }
    this.finished = true;
  }

  /** The cluster is asked for something more; null: it has done everything. */
  private begin(request: LastRequest | null): void {
    this.request = request;
    this.progress = progressOf(this.world);
    this.finished = request === null;
    if (request !== null) this.await(request);
  }

  /** Asks, and sees to it again after an election and some rounds. */
  private await(request: LastRequest): void {
    const { world } = this;
    const { raft } = world.config;
    ask(world, request);
    const roundUs = longestRoundUs(world.config);
    this.endUs = world.nowUs + raft.electionTimeoutMaxUs + 4 * roundUs;
  }

  private goOn(request: LastRequest): void {
    const { world } = this;
    const { healAtUs, durationUs } = world.config;
    if (isDone(world, request)) this.begin(requestAfter(world, request));
    else if (world.nowUs - request.sinceUs < durationUs - healAtUs) this.await(request);
    else if (
      isDisrupted(world, request) &&
      world.nowUs - request.sinceUs < MAX_EXTENSIONS * (durationUs - healAtUs)
    )
      this.await(request);
    else if (this.isCatchingUp()) {
      this.progress = progressOf(world);
      this.request = { ...request, sinceUs: world.nowUs };
      this.await(request);
    } else {
      const missing = undone(request, world.nowUs);
      const violation = violationOf(livenessAfterHeal, leaderOf(world) || 1, missing);
      this.liveness = { verdict: 'stuck', reason: violation.message, violation, closing: false };
      world.checker.report(violation);
      this.finished = true;
    }
  }

  /** Whether a server lacks less of the log than when we last looked, and still something, as one that has just joined. */
  private isCatchingUp(): boolean {
    const earlier = this.progress?.stored ?? [];
    const { stored } = progressOf(this.world);
    const [before, now] = [Math.max(...earlier), Math.max(...stored)];
    return stored.some((last, id) => last < now && now - last < before - earlier[id]!);
  }

  /** Every server has applied the probe's command. Who was asked for it many steps ago should have said so. */
  private unanswered(): Violation | null {
    const { nodes, host } = this.world;
    const request = requestOf(host.services.probeCommand);
    const silent = nodes.find(
      ({ up, open, steps }) =>
        up && open.some(({ id, sinceStep }) => id === request && steps - sinceStep > PATIENCE),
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

/**
 * What a cluster that has recovered is asked for besides commands: to let a client read, to hand over, and to change its
 * members. A healthy cluster does all that its peer handles. What comes at a bad moment may be refused, so each request is
 * repeated until it is done.
 */

const KINDS = ['read', 'transfer', 'reconfigure'] as const;

type Asked =
  /** The client that reads. */
  | { readonly kind: 'read'; readonly client: number }
  | { readonly kind: 'transfer'; readonly to: PeerId }
  | { readonly kind: 'reconfigure'; readonly voters: readonly PeerId[] };

/** What is asked for, and since when. Plain data. */
export type LastRequest = Asked & { readonly sinceUs: Us };

/** What to ask for when `last` is done; null: nothing more. Without `last`: first. */
export function requestAfter<S, M extends PeerMessage>(
  world: World<S, M>,
  last?: LastRequest,
): LastRequest | null {
  const first = last === undefined ? 0 : KINDS.indexOf(last.kind) + 1;
  for (const kind of KINDS.slice(first)) {
    const asked = world.peer.surelyHandles.includes(kind) ? choose(world, kind) : null;
    if (asked !== null) return { ...asked, sinceUs: world.nowUs };
  }
  return null;
}

function choose<S, M extends PeerMessage>(
  world: World<S, M>,
  kind: LastRequest['kind'],
): Asked | null {
  const { nodes, workload } = world;
  if (kind === 'read') return { kind, client: workload.probe('reads') };
  const leader = leaderOf(world);
  if (leader === NONE) return null;
  const { voters, learners } = nodes[leader]!.configuration;
  const others = voters.filter((id) => id !== leader);
  if (kind === 'transfer') {
    const able = others.filter((id) => nodes[id]!.up);
    const to = able.find((id) => id > leader) ?? able[0];
    return to === undefined ? null : { kind, to };
  }
  if (nodes[leader]!.durable.isOpaque) return null;
  // A voter leaves: one that is lost, if there is any. The only one gets company.
  const leaving = others.find((id) => !nodes[id]!.up) ?? others.at(-1);
  if (leaving !== undefined && voters.length > 1) {
    return { kind, voters: voters.filter((id) => id !== leaving) };
  }
  const free = nodes.find(({ id, up }) => up && !voters.includes(id) && !learners.includes(id));
  return free === undefined
    ? null
    : { kind, voters: [...voters, free.id].toSorted((a, b) => a - b) };
}

/** Asks the leader for it, for the first time or again. */
export function ask<S, M extends PeerMessage>(world: World<S, M>, asked: LastRequest): void {
  const node = leaderOf(world);
  if (asked.kind === 'read' || node === NONE) return;
  const { nowUs, nodes, queue } = world;
  const { learners } = nodes[node]!.configuration;
  const request: PeerRequest =
    asked.kind === 'transfer'
      ? { type: 'transfer', to: asked.to }
      : { type: 'reconfigure', id: `operator ${nowUs}`, voters: asked.voters, learners };
  queue.push(interventionEvent(node, nowUs, { kind: 'ask', node, request }), 0);
}

export function isDone<S, M extends PeerMessage>(
  world: World<S, M>,
  request: LastRequest,
): boolean {
  if (request.kind === 'read') return world.workload.hasAnswered(request.client);
  const leader = leaderOf(world);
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
export function isDisrupted<S, M extends PeerMessage>(
  world: World<S, M>,
  request: LastRequest,
): boolean {
  if (request.kind !== 'reconfigure' || leaderOf(world) !== NONE) return false;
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

/** What to say if it is not done by now. */
export function undone(request: LastRequest, nowUs: Us): Missing {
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
