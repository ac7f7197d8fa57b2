/**
 * Tracks the calls in flight between lab-style servers, and decides when a caller learns that its
 * call has failed. The behaviour is that of labrpc:
 *
 * - A call to an unreachable server fails after 0..99 ms, or 0..6999 ms with long delays.
 * - The caller learns of a lost request or reply without a timeout.
 * - While a handler runs, the network checks every 100 ms that the endpoint is enabled and the
 *   server is alive. If not, the call fails, although the handler continues.
 */
import type { PeerId } from '../../contract/peer.ts';
import { below, draw, streamKey, type Seed, type StreamKey } from '../../sim/random/choose.ts';

const UNREACHABLE_MS = 100;
const UNREACHABLE_LONG_MS = 7_000;
const REQUEST_DELAY_MS = 27;
const CHECK_INTERVAL_MS = 100;

interface Call {
  readonly number: number;
  readonly from: PeerId;
  readonly to: PeerId;
  readonly settle: (reply: unknown) => void;
  /** When the handler started, in virtual ms. Null before that, and after the reply is sent. */
  servedSinceMs: number | null;
  handlerIsGone: (() => boolean) | null;
}

/** What the call tracker needs from its cluster. */
export interface CallWorld {
  nowMs(): number;
  sleep(ms: number): Promise<void>;
  /** Whether a call from one server to another would get through now. */
  reaches(from: PeerId, to: PeerId): boolean;
  /** Stops the simulation, so that a resumed caller runs before the next event. */
  interrupt(): void;
}

export class Calls {
  longDelays = false;
  private readonly world: CallWorld;
  private readonly key: StreamKey;
  private readonly open = new Map<number, Call>();
  private numbers = 0;

  constructor(world: CallWorld, seed: Seed) {
    this.world = world;
    this.key = streamKey(seed, 'lab call');
  }

  /** Registers a call and returns its number. `settle` receives the reply, or null on failure. */
  begin(from: PeerId, to: PeerId, settle: (reply: unknown) => void): number {
    const number = this.numbers++;
    this.open.set(number, { number, from, to, settle, servedSinceMs: null, handlerIsGone: null });
    return number;
  }

  /** The call never reached a server. */
  unreachable(number: number): void {
    void this.failAfter(number, this.longDelays ? UNREACHABLE_LONG_MS : UNREACHABLE_MS);
  }

  /** The request was lost in flight, after the usual network delay. */
  requestLost(number: number): void {
    void this.failAfter(number, REQUEST_DELAY_MS);
  }

  /** A handler has started. `handlerIsGone` returns whether its server has been killed. */
  served(number: number, handlerIsGone: () => boolean): void {
    const call = this.open.get(number);
    if (call === undefined) return;
    call.servedSinceMs = this.world.nowMs();
    call.handlerIsGone = handlerIsGone;
  }

  /** Completes the call. A null reply means that it failed. */
  settle(number: number, reply: unknown): void {
    const call = this.open.get(number);
    if (call === undefined) return;
    this.open.delete(number);
    call.settle(reply);
    this.world.interrupt();
  }

  /** Returns the calls whose handlers are running on live servers, with their start times. */
  running(): readonly { readonly number: number; readonly sinceMs: number }[] {
    return [...this.open.values()].flatMap(({ number, servedSinceMs: sinceMs, handlerIsGone }) =>
      sinceMs === null || handlerIsGone?.() === true ? [] : [{ number, sinceMs }],
    );
  }

  /** The reply has been sent. Later disconnections no longer affect it. */
  replied(number: number): void {
    const call = this.open.get(number);
    if (call !== undefined) call.servedSinceMs = null;
  }

  /** Called after a kill or disconnection. Schedules the failure of the calls that it affects. */
  failDisconnected(): void {
    for (const call of this.open.values()) if (this.isLost(call)) void this.failAtNextCheck(call);
  }

  /** Whether the call's handler is running but could not reply now. */
  private isLost({ servedSinceMs, handlerIsGone, from, to }: Call): boolean {
    return servedSinceMs !== null && (handlerIsGone?.() === true || !this.world.reaches(from, to));
  }

  /** Waits for the next 100 ms check. A link that is restored before then causes no failure. */
  private async failAtNextCheck(call: Call): Promise<void> {
    const workedMs = this.world.nowMs() - (call.servedSinceMs ?? 0);
    await this.world.sleep(CHECK_INTERVAL_MS - (workedMs % CHECK_INTERVAL_MS));
    if (this.open.has(call.number) && this.isLost(call)) this.settle(call.number, null);
  }

  private async failAfter(number: number, rangeMs: number): Promise<void> {
    await this.world.sleep(below(draw(this.key, number), rangeMs));
    this.settle(number, null);
  }
}
