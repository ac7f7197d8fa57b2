/** The timers of a driven cluster, by what they are for. */
import {
  plainMeaning,
  type Peer,
  type PeerId,
  type PeerMessage,
  type TimerMeaning,
} from '../../../contract/index.ts';
import type { Cluster } from '../../cluster/index.ts';

interface Running {
  readonly timer: string;
  readonly meaning: TimerMeaning | null;
}

export class Timers {
  private readonly peer: Peer;
  private readonly cluster: Cluster<unknown, PeerMessage>;

  constructor(peer: Peer, cluster: Cluster<unknown, PeerMessage>) {
    this.peer = peer;
    this.cluster = cluster;
  }

  /** Lets the election timer of `server` run out, and all its others before. False: it has none. */
  expire(server: PeerId): boolean {
    if (!this.runningAt(server).some(({ meaning }) => meaning === 'election')) return false;
    this.fire(server, ({ meaning }) => meaning !== 'election');
    this.fire(server, ({ meaning }) => meaning === 'election');
    return true;
  }

  /** Lets such timers of `server` run out, unless one of them has stopped the next. */
  fire(server: PeerId, selector: (running: Running) => boolean): void {
    for (const { timer } of this.runningAt(server).filter(selector)) {
      const isRunning = this.runningAt(server).some((each) => each.timer === timer);
      if (isRunning) this.cluster.timeout(server, timer);
    }
  }

  private runningAt(server: PeerId): readonly Running[] {
    return this.cluster.underWay().flatMap((decision) => {
      if (decision.do !== 'timeout' || decision.node !== server) return [];
      const { timer } = decision;
      const meaning = this.peer.timer === undefined ? plainMeaning(timer) : this.peer.timer(timer);
      return [{ timer, meaning }];
    });
  }
}
