/**
 * Some servers write, send or apply only when a brief timer fires, as in a group commit. A script treats such a
 * timer as unfinished work. A timer that polls would make that work endless, so they fire in rounds: each
 * fires once, and another round follows only if the cluster has made progress.
 */
import type { SimEvent } from '../../../sim/node/events.ts';
import type { Node } from '../../../sim/node/node.ts';
import type { Context } from './script.ts';

type Server = Node;

const MAX_BRIEF_US = 10_000;

/** No timer of Node is shorter. A class shows a shorter one only if it was queued under the same name. */
const MIN_CLASS_US = 1_000;

interface Round {
  /** The server and the slot of each timer that has fired. */
  readonly fired: readonly string[];
  /** The cluster's progress and the walk's number of events when the round began. */
  readonly progress: string;
  readonly made: number;
}

export class BriefTimers {
  /**
   * The brief timers that no follower has been seen without. They may count towards an election timeout, so
   * they do not fire. It is null until the servers have finished the work of their start.
   */
  private constant: readonly string[] | null = null;
  private round: Round | null = null;

  /** Fires a brief timer of a cluster that has no other work. Returns null once the script may continue. */
  next(context: Context): SimEvent | null {
    const { moves } = context;
    const event = this.continueRound(context);
    if (event !== null) return event;
    const { round } = this;
    this.round = null;
    if (round !== null) {
      if (round.progress !== progressOf(context)) return this.next(context);
      // Idle polls and heartbeats must not use up the walk's events.
      moves.made = Math.min(moves.made, round.made);
    }
    for (const { up, view, timers } of moves.world.nodes) {
      if (!up || view.role !== 'follower' || !timers.isAnyRunning) continue;
      this.constant = timers.names.filter(
        (name, slot) => isBrief(timers, slot) && this.constant?.includes(name) !== false,
      );
    }
    return null;
  }

  private continueRound(context: Context): SimEvent | null {
    const { moves } = context;
    const { hasAdapter: isClass = false, callTimer } = moves.world.peer.adapterTraits ?? {};
    for (const { id, up, timers } of moves.world.nodes) {
      if (!up) continue;
      for (let slot = 0; slot < timers.names.length; slot++) {
        if (!isBrief(timers, slot) || timers.names[slot] === callTimer) continue;
        const key = `${id} ${slot}`;
        const isQueued = isClass && timers.span(slot) < MIN_CLASS_US;
        if (this.round?.fired.includes(key) === true && !isQueued) continue;
        if (!this.mayBeWork(timers, slot, isClass)) continue;
        const round = this.round ?? { fired: [], progress: progressOf(context), made: moves.made };
        this.round = { ...round, fired: [...round.fired, key] };
        return moves.timeout(id, slot);
      }
    }
    return null;
  }

  /** The trial run of a class takes a flush for a heartbeat or a tick, so only other peers' meanings are trusted. */
  private mayBeWork(
    { names, meanings }: Server['timers'],
    slot: number,
    isClass: boolean,
  ): boolean {
    const meaning = meanings[slot];
    if (meaning === 'flush') return true;
    if (meaning !== null && !isClass) return false;
    if (this.constant === null) return meaning !== 'tick' && meaning !== 'election';
    return !this.constant.includes(names[slot]!);
  }

  clone(): BriefTimers {
    return Object.assign(new BriefTimers(), this);
  }
}

function isBrief(timers: Server['timers'], slot: number): boolean {
  return (
    timers.isRunning(slot) &&
    (timers.span(slot) <= MAX_BRIEF_US || timers.meanings[slot] === 'flush')
  );
}

/** Writes alone are no progress, because a follower may store its term again at each heartbeat. */
function progressOf({ moves }: Context): string {
  return moves.world.nodes
    .filter(({ up }) => up)
    .map(({ view, memory, writtenTerm, handedIndex }) => [
      [view.role, view.term, view.commitIndex, view.log.lastIndex],
      [writtenTerm, memory.lastIndex, handedIndex],
    ])
    .join();
}
