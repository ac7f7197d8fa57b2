/** Which messages get through: who is cut off from whom, what is lost, and what waits. */
import type { MessageMeaning, Peer, PeerId } from '../../../contract/index.ts';
import type { Travelling } from '../../cluster/index.ts';

/** A message on its way, with its purpose; null: the peer does not say. */
export interface Courier extends Travelling {
  readonly meaning: MessageMeaning | null;
}

export type Selector = (message: Courier) => boolean;

export class Links {
  private readonly peer: Peer;
  private readonly servers: readonly PeerId[];
  /** Servers with different numbers do not reach each other. */
  private sides: readonly number[];
  /** Whether a message was lost, by its name: that is decided when it sets out. */
  private readonly lost = new Map<string, boolean>();
  private readonly held = new Set<Selector>();
  private readonly watchers = new Set<(message: Courier) => void>();

  constructor(peer: Peer, servers: readonly PeerId[]) {
    this.peer = peer;
    this.servers = servers;
    this.sides = servers.map(() => 0);
  }

  /** From now on only servers of the same group reach each other; who is in no group is alone. */
  divide(groups: readonly (readonly PeerId[])[]): void {
    this.sides = this.servers.map((server) => {
      const group = groups.findIndex((each) => each.includes(server));
      return group < 0 ? groups.length + server : group;
    });
  }

  /** Runs `action` while nobody reaches anybody, and leaves the links as they were. */
  whileSilent(action: () => void): void {
    const { sides } = this;
    this.divide([]);
    action();
    this.sides = sides;
  }

  reaches(from: PeerId, to: PeerId): boolean {
    return this.sides[from - 1] === this.sides[to - 1];
  }

  hold(selector: Selector): void {
    this.held.add(selector);
  }

  letGo(selector: Selector): void {
    this.held.delete(selector);
  }

  /** Runs `action`, and returns how many such messages set out meanwhile; those in `before` did so earlier. */
  count(selector: Selector, before: readonly Travelling[], action: () => void): number {
    const known = new Set(before.map(nameOf));
    const seen = new Set<string>();
    // Each message is looked at before it arrives, also those that are held or lost.
    const watcher = (message: Courier): void => {
      const name = nameOf(message);
      if (selector(message) && !known.has(name)) seen.add(name);
    };
    this.watchers.add(watcher);
    action();
    this.watchers.delete(watcher);
    return seen.size;
  }

  /** Whether a message does not arrive now. One that sets out on a cut link never does. */
  isStopped(message: Travelling): boolean {
    const courier = { ...message, meaning: this.peer.kinds?.[message.kind] ?? null };
    for (const watcher of this.watchers) watcher(courier);
    if (this.isLost(message)) return true;
    return [...this.held].some((selector) => selector(courier));
  }

  private isLost(message: Travelling): boolean {
    const name = nameOf(message);
    const isLost = this.lost.get(name) ?? !this.reaches(message.from, message.to);
    this.lost.set(name, isLost);
    return isLost;
  }

  /** Pairs of servers that reach each other, while one of `messages` between them is lost. */
  blocked(messages: readonly Travelling[]): readonly (readonly [PeerId, PeerId])[] {
    return this.servers.flatMap((one) =>
      this.servers.slice(one).flatMap((other) => {
        const isBlocked = messages.some(
          (message) =>
            this.isLost(message) &&
            [message.from, message.to].includes(one) &&
            [message.from, message.to].includes(other),
        );
        return isBlocked && this.reaches(one, other) ? [[one, other] as const] : [];
      }),
    );
  }
}

function nameOf({ from, to, kind, nth }: Travelling): string {
  return `${from} ${to} ${kind} ${nth}`;
}
