/** The host's copy of what a program has reported: its view, log, writes, quiet inputs and answers. */
import {
  NONE,
  type Durable,
  type Effect,
  type PeerView,
  type ProgressView,
} from '../../contract/index.ts';
import { LogImage } from '../../sim/node/log-image.ts';
import { DeferredInputs } from './deferred-inputs.ts';
import { OpenRequests } from './open-requests.ts';
import { UNNUMBERED, type LogChange, type ViewChange } from './reply.ts';
import { reject, ShapeError } from './shape.ts';

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

export interface MirroredView extends Mutable<PeerView> {
  log: LogImage;
  progress: (ProgressView | null)[] | null;
}

/** A copy of a mirror as plain data. */
export interface SavedMirror {
  readonly view: Omit<MirroredView, 'log'>;
  readonly log: Pick<LogImage, 'snapshotIndex' | 'snapshotTerm' | 'entries'>;
  readonly writes: number;
  readonly deferred: object;
  readonly requests: object;
}

export class Mirror {
  /** Modified in place. The simulator copies the view of a mutable peer after each step. */
  readonly view: MirroredView = {
    role: 'follower',
    term: 0,
    votedFor: NONE,
    leader: NONE,
    commitIndex: 0,
    lastApplied: 0,
    log: new LogImage(),
    progress: null,
  };
  readonly deferred = new DeferredInputs();
  readonly requests = new OpenRequests();
  /** The number of servers in the cluster. */
  readonly #size: number;
  #writes = 0;

  constructor(size: number) {
    this.#size = size;
  }

  /** Initialises the log from the disk. */
  start({ snapshot, trailing = [], entries }: Durable): void {
    const { log } = this.view;
    const { index, term } = snapshot ?? { index: 0, term: 0 };
    // A log starts after an entry whose term is known, so the oldest trailing entry is its base.
    const [base = { term }, ...kept] = trailing;
    log.saveSnapshot(index - kept.length, base.term);
    log.append(log.lastIndex, kept, kept.length);
    log.append(index, entries, entries.length);
    this.view.lastApplied = index;
  }

  /** Numbers the writes of a reply in place, and applies them to the log. */
  follow(effects: readonly Effect[]): void {
    for (const effect of effects as readonly Mutable<Effect>[]) {
      switch (effect.type) {
        case 'send':
          if (effect.requires === UNNUMBERED) effect.requires = this.#writes;
          continue;
        case 'appendEntries':
          // The simulator reports a write that does not fit, when it executes it.
          if (Array.isArray(effect.entries)) {
            this.view.log.append(effect.after, effect.entries, effect.entries.length);
          }
          break;
        case 'saveSnapshot':
          this.#compact(effect.snapshot.index, effect.snapshot.term, effect.keep ?? 0);
          break;
        case 'saveHardState':
        case 'saveBlob':
          break;
        default:
          continue;
      }
      effect.token = ++this.#writes;
    }
  }

  /** Applies the view of a reply. Throws ShapeError if it does not fit the log or the cluster. */
  show(change: ViewChange): void {
    const { view } = this;
    const { role, term, log, progress } = view;
    Object.assign(view, change);
    view.log = log;
    view.progress = view.role === role && view.term === term ? progress : null;
    if (change.log !== undefined) this.#changeLog(change.log);
    if (change.progress !== undefined) this.#changeProgress(change.progress);
  }

  save(): SavedMirror {
    const { log, ...view } = this.view;
    const { snapshotIndex, snapshotTerm, entries } = log;
    return {
      view: { ...view, progress: view.progress?.slice() ?? null },
      log: { snapshotIndex, snapshotTerm, entries: entries.slice() },
      writes: this.#writes,
      deferred: Object.assign({}, this.deferred),
      requests: Object.assign({}, this.requests),
    };
  }

  /** Loads the result of `save` into a new mirror. */
  restore({ view, log, writes, deferred, requests }: SavedMirror): void {
    Object.assign(this.view, view, { progress: view.progress?.slice() ?? null });
    this.view.log.saveSnapshot(log.snapshotIndex, log.snapshotTerm);
    this.view.log.append(log.snapshotIndex, log.entries, log.entries.length);
    this.#writes = writes;
    Object.assign(this.deferred, deferred);
    Object.assign(this.requests, requests);
  }

  /** Drops the entries up to `index`, except the last `keep` of them. */
  #compact(index: number, term: number, keep: number): void {
    const { log } = this.view;
    // The log in memory may already start at a later snapshot than the one being written.
    if (index < log.snapshotIndex) return;
    if (log.termAt(index) !== term) return log.saveSnapshot(index, term);
    const base = Math.max(log.snapshotIndex, index - keep);
    log.saveSnapshot(base, log.termAt(base));
  }

  #changeLog({ snapshotIndex, snapshotTerm, after, entries }: LogChange): void {
    const { log } = this.view;
    if (snapshotIndex !== undefined) log.saveSnapshot(snapshotIndex, snapshotTerm!);
    if (after === undefined || log.append(after, entries!, entries!.length)) return;
    reject(after, `an index from ${log.snapshotIndex} to ${log.lastIndex}`, 'view.log.after');
  }

  #changeProgress(changes: Exclude<ViewChange['progress'], undefined>): void {
    const { view } = this;
    if (changes === null) {
      view.progress = null;
      return;
    }
    if (view.role !== 'leader') {
      throw new ShapeError('view.progress', `progress at a ${view.role}`, 'it only at a leader');
    }
    view.progress ??= Array.from({ length: this.#size + 1 }, () => null);
    for (const [id, progress] of changes) {
      if (id > this.#size) reject(`n${id}`, `n1 to n${this.#size}`, 'view.progress');
      view.progress[id] = progress;
    }
  }
}
