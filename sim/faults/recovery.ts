/**
 * From chaos to a verdict: when the chaos phase ends every fault stops, every node comes back (but for those that are lost
 * for good) and a probe asks for a fresh command; when the time is up the cluster must have recovered. One that is slow but
 * catching up gets more time.
 */
import type { PeerId, PeerMessage, Us } from '../../contract/peer.ts';
import { commandOf, requestOf } from '../node/clients.ts';
import type { Envelope } from '../node/envelope.ts';
import { contractViolation } from '../check/contract.ts';
import {
  judgeLiveness,
  leaderOf,
  longestRoundUs,
  progressOf,
  whatStandsInTheWay,
  type LivenessReport,
  type Progress,
} from '../check/liveness/liveness.ts';
import { livenessAfterHeal } from '../check/liveness/breaches.ts';
import { economyAfterHeal, Meter } from '../check/liveness/economy.ts';
import { lostServers } from '../schedule/lost-for-good.ts';
import { violationOf, type Violation } from '../check/violation.ts';
import type { World } from '../world/world.ts';
import {
  ask,
  isDone,
  requestAfter,
  undone,
  isDisrupted,
  type LastRequest,
} from './last-requests.ts';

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
