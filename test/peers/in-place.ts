/**
 * Wraps a pure peer in a mutable class. The view is the object itself, and its log and progress are
 * arrays that later steps overwrite.
 */
import type { LogEntry, LogView, Peer, PeerMessage, PeerView } from '../../contract/index.ts';

class Journal implements LogView {
  snapshotIndex = 0;
  snapshotTerm = 0;
  lastTerm = 0;
  readonly entries: LogEntry[] = [];

  get lastIndex(): number {
    return this.snapshotIndex + this.entries.length;
  }

  entryAt(index: number): LogEntry | undefined {
    return index <= this.snapshotIndex ? undefined : this.entries[index - this.snapshotIndex - 1];
  }

  become(log: LogView): void {
    this.snapshotIndex = log.snapshotIndex;
    this.snapshotTerm = log.snapshotTerm;
    this.lastTerm = log.lastTerm;
    this.entries.length = 0;
    for (let index = log.snapshotIndex + 1; index <= log.lastIndex; index++) {
      this.entries.push(log.entryAt(index)!);
    }
  }
}

interface FollowerProgress {
  matchIndex: number;
  nextIndex: number;
}

/** A mutable object with the fields of `S` and of its view. */
export class Changing<S> {
  readonly log = new Journal();
  readonly progress: (FollowerProgress | null)[] | null = null;
  #state: S;

  constructor(state: S, view: PeerView) {
    this.#state = state;
    this.become(state, view);
  }

  get state(): S {
    return this.#state;
  }

  become(state: S, view: PeerView): void {
    this.#state = state;
    const { log } = this;
    const progress = this.progress ?? [];
    log.become(view.log);
    view.progress?.forEach((each, id) => {
      if (each === null) progress[id] = null;
      else {
        const { matchIndex, nextIndex } = each;
        progress[id] = Object.assign(progress[id] ?? {}, { matchIndex, nextIndex });
      }
    });
    Object.assign(this, state, view, { log, progress: view.progress === null ? null : progress });
  }
}

/** Makes `peer` mutable. Without `saves`, only replaying its inputs restores an earlier state. */
export function inPlace<S, M extends PeerMessage>(
  peer: Omit<Peer<S, M>, 'save' | 'restore'>,
  { saves }: { readonly saves: boolean },
): Peer<Changing<S>, M> {
  const changing: Peer<Changing<S>, M> = {
    ...peer,
    states: 'mutable',
    init(config, durable) {
      const { state, effects } = peer.init(config, durable);
      return { state: new Changing(state, peer.view(state)), effects };
    },
    step(config, changed, input) {
      const { state, effects } = peer.step(config, changed.state, input);
      changed.become(state, peer.view(state));
      return { state: changed, effects };
    },
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- it has all fields of the view
    view: (changed) => changed as unknown as PeerView,
  };
  if (!saves) return changing;
  return {
    ...changing,
    save: ({ state }) => state,
    restore: (_config, saved) => new Changing(saved as S, peer.view(saved as S)),
  };
}
