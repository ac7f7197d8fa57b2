/**
 * A message-based model of labrpc, the network of MIT's 6.824 labs. A request opens a call and a
 * reply closes it. It differs from the ordinary network as follows:
 *
 * - A reliable network has no latency. An unreliable one delays a request by 0..26 ms, and loses
 *   one request in ten and one reply in ten.
 * - A link is the *end* through which one server calls another. A request and its reply both pass
 *   through the caller's end, and a message that has passed it is delivered even if the end is then
 *   disabled. So a reply never crosses a disconnected link, though its request may take effect.
 * - A request goes to the server object that was registered when it was sent, and is lost if that
 *   object has since been replaced.
 * - With long reordering, two replies in three are delayed by 200 to 2,200 ms.
 *
 * This class does not notify callers of lost calls. The lab's RPC layer does that, and
 * message-based peers do not need it.
 */
import type { PeerId, PeerMessage } from '../../contract/peer.ts';
import { another, below, between, type Seed } from '../random/choose.ts';
import { CALM_CONFIG } from '../schedule/config.ts';
import { arrivalEvent } from '../node/events.ts';
import type { Envelope } from '../node/envelope.ts';
import { Network, type SendOutcome, type NetworkContext } from './network.ts';
import type { Kinds } from './streams.ts';
import { faultNamed, type Tally } from '../coverage/tally.ts';

const MESSAGE_CUT = faultNamed('message-cut');
const MESSAGE_LOST = faultNamed('message-lost');
const MESSAGE_STRAGGLING = faultNamed('message-straggling');

const REQUEST_DELAY_MAX_MS = 26;
const LOST_PER_MILLE = 100;
const HOLD_MIN_MS = 200;
const HOLD_RANGE_MS = 2_000;

/** The incarnation that stands for "no server registered". */
const UNREGISTERED = 0;

export interface RpcNetworkOptions<M extends PeerMessage> {
  readonly servers: number;
  readonly kinds: Kinds;
  readonly seed: Seed;
  /** Whether a message answers a request of its receiver. */
  readonly isReply: (envelope: Envelope<M>) => boolean;
}

export class RpcNetwork<M extends PeerMessage = PeerMessage> extends Network {
  /** Whether the network has no latency and no loss. */
  reliable = true;
  /** Whether most replies get a long delay. */
  longReordering = false;
  protected readonly options: RpcNetworkOptions<M>;
  /** The incarnation registered under each server's name. */
  private registered: Int32Array;

  constructor(options: RpcNetworkOptions<M>) {
    super(CALM_CONFIG.network, options.servers, options.kinds, options.seed);
    this.options = options;
    this.registered = new Int32Array(options.servers + 1);
  }

  /** Routes calls to `server` to this incarnation from now on. 0 unregisters the server. */
  register(server: PeerId, incarnation: number): void {
    this.registered[server] = incarnation;
  }

  /** Whether a call through this end would reach a server now. */
  reaches(from: PeerId, to: PeerId): boolean {
    return !this.isCut(from, to) && this.registered[to] !== UNREGISTERED;
  }

  override send(
    { queue, tally, nowUs }: NetworkContext,
    envelope: Envelope,
    word: number,
  ): SendOutcome {
    const { from, to, incarnation } = envelope;
    const isReply = this.options.isReply(envelope as Envelope<M>);
    const reached = isReply ? !this.isCut(to, from) : this.reaches(from, to);
    if (!reached) {
      tally.struck(MESSAGE_CUT);
      return 'cut';
    }
    const second = another(word);
    if (!this.reliable && below(second, 1000) < LOST_PER_MILLE) {
      tally.struck(MESSAGE_LOST);
      return 'lost';
    }
    const receiver = isReply ? incarnation : this.registered[to]!;
    const delayMs = isReply ? this.holdMs(tally, another(second)) : this.delayMs(another(second));
    const bound = { ...envelope, incarnation: receiver };
    queue.push(arrivalEvent(bound, nowUs + delayMs * 1000), word & 0xffff);
    return 'sent';
  }

  private delayMs(word: number): number {
    return this.reliable ? 0 : between(word, 0, REQUEST_DELAY_MAX_MS);
  }

  private holdMs(tally: Tally, word: number): number {
    if (!this.longReordering || below(word, 900) >= 600) return 0;
    tally.struck(MESSAGE_STRAGGLING);
    const second = another(word);
    const range = 1 + below(second, HOLD_RANGE_MS);
    return HOLD_MIN_MS + below(another(second), range);
  }

  override clone(): RpcNetwork<M> {
    const copy = new RpcNetwork(this.options);
    this.copyInto(copy);
    copy.reliable = this.reliable;
    copy.longReordering = this.longReordering;
    copy.registered = this.registered.slice();
    return copy;
  }
}
