/**
 * Some servers write, send or apply only when a brief timer fires, as in a group commit. A script treats such a
 * timer as unfinished work. It must not do so with a timer that polls, because that work would never end.
 */
import type { PeerMessage } from '../../../contract/peer.ts';
import type { SimEvent } from '../../../sim/node/events.ts';
import type { Node } from '../../../sim/node/node.ts';
import type { Context } from './script.ts';

/** The delay decides, because the trial run of a class takes such a timer for a heartbeat or a tick. */
const MAX_BRIEF_US = 10_000;

/** A timer polls if brief timers have fired so often in a row that no server has written or applied anything. */
const MAX_FRUITLESS = 40;

export class BriefTimers {
  /** The brief timers that no follower has been seen without. It is null until one has set a timer. */
  private constant: readonly string[] | null = null;
  /** The timers that have reached {@link MAX_FRUITLESS}, such as one that polls only at a leader. */
  private polling: readonly string[] = [];
  private fruitless = 0;
  /** The sum of all servers' writes and applied entries when a brief timer last fired. */
  private progress = 0;

  /** Fires a brief timer, or returns null if none is running. */
  next({ moves }: Context): SimEvent | null {
    const { nodes, peer } = moves.world;
    for (const node of nodes) {
      if (!node.up) continue;
      const running = briefTimersOf(node).filter((name) => name !== peer.adapterTraits?.callTimer);
      if (node.view.role === 'follower' && node.timers.isAnyRunning)
        this.constant = (this.constant ?? running).filter((name) => running.includes(name));
      const due = running.find(
        (name) => this.constant?.includes(name) === false && !this.polling.includes(name),
      );
      if (due === undefined) continue;
      const progress = nodes.reduce((sum, each) => sum + each.disk.writes + each.handedIndex, 0);
      this.fruitless = progress === this.progress ? this.fruitless + 1 : 0;
      this.progress = progress;
      if (this.fruitless >= MAX_FRUITLESS) this.polling = [...this.polling, due];
      return moves.timeout(node.id, node.timers.names.indexOf(due));
    }
    this.fruitless = 0;
    return null;
  }

  clone(): BriefTimers {
    return Object.assign(new BriefTimers(), this);
  }
}

function briefTimersOf({ timers }: Node<unknown, PeerMessage>): string[] {
  return timers.names.filter(
    (_, slot) =>
      timers.isRunning(slot) &&
      (timers.span(slot) <= MAX_BRIEF_US || timers.meanings[slot] === 'flush'),
  );
}
