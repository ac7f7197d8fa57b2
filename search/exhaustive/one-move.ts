/** The order of a search: gives the simulation one event, and whatever is done at once behind it. */
import type { PeerMessage } from '../../contract/peer.ts';
import { EventKind, type SimEvent } from '../../sim/node/events.ts';
import type { Node } from '../../sim/node/node.ts';
import { leaseEndBefore } from '../../sim/scheduler/named-events.ts';
import type { Order, Waiting } from '../../sim/world/order.ts';
import type { Reason } from '../../sim/world/reason.ts';
import type { World } from '../../sim/world/world.ts';

/** Every move happens at this instant: no peer sees a clock. */
export const NOW_US = 1;

export class OneMove<S, M extends PeerMessage> implements Order {
  readonly timed = false;
  private readonly nodes: readonly Node<S, M>[];
  due: SimEvent[] = [];
  /** What servers are told of a connection that has just broken, before anything else. */
  private readonly news: SimEvent[] = [];
  sent: SimEvent<M>[] = [];
  private readonly writesAtOnce: boolean;
  private readonly appliesAtOnce: boolean;

  constructor({ nodes, config: { disk, service } }: World<S, M>) {
    this.nodes = nodes;
    this.writesAtOnce = disk.writeMaxUs === 0;
    this.appliesAtOnce = service.applyMaxUs === 0;
  }

  get size(): number {
    return this.due.length + this.news.length;
  }

  push(event: SimEvent): void {
    const { Deliver, Persisted, Applied, SendFailed } = EventKind;
    if (event.kind === Deliver) this.sent.push(event as SimEvent<M>);
    else if (event.kind === SendFailed) this.news.push(event);
    else if (
      event.kind === Persisted ? this.writesAtOnce : event.kind === Applied && this.appliesAtOnce
    ) {
      this.due.push(event);
    }
  }

  pop(): SimEvent | null {
    const news = this.news.shift();
    if (news !== undefined) return news;
    const [due] = this.due;
    if (due === undefined) return null;
    return leaseEndBefore(this.nodes, due, NOW_US) ?? this.due.shift()!;
  }

  pending(): SimEvent[] {
    return [...this.news, ...this.due];
  }

  handOver(): void {
    throw new Error('a search has no heal phase');
  }

  messages(): readonly Waiting[] {
    return [];
  }

  find(): Reason {
    // A search knows messages by their numbers.
    return { code: 'not-on-its-way' };
  }

  clone(): OneMove<S, M> {
    throw new Error('a search keeps states, not queues');
  }
}
