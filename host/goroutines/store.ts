/**
 * Projects a library's storage onto the simulator's disk, so that every invariant about logs and
 * disks applies.
 *
 * A library's log store is a map from indices to entries. It may have gaps, entries that its snapshot
 * covers, and stale ones that conflict with it. The disk's log gets the entries that continue the
 * snapshot, and a blob gets the others. A blob is written before the write that it accompanies, and
 * counts only together with it, so a crash between them leaves the library's write undone.
 */
import {
  NONE,
  type Configuration,
  type Durable,
  type Effect,
  type LogView,
  type PeerId,
  type Snapshot,
} from '../../contract/index.ts';
import { sameEntry } from '../../sim/node/commands.ts';
import type { Batch, Entry } from './wire.ts';

/** A write, whose token is set when it is issued. */
export type Write = Extract<Effect, { readonly token: number }> & { token: number };

/** A `sim.State`. `own` is bytes, as Latin-1. */
export interface State {
  readonly term: number;
  readonly votedFor: PeerId;
  readonly own: string;
}

/** In ascending order of index. */
type Others = readonly (readonly [index: number, entry: Entry])[];

interface Blobs {
  /** If the disk has another term or vote than `now`, the write was torn and `before` applies. */
  readonly state?: { readonly now: State; readonly before: string };
  /** The disk's log takes precedence over them. */
  readonly others?: Others;
  /** True while the writes of the first start are incomplete. */
  readonly starting?: boolean;
}

/** The immutable content of a library's storage. Each change adds its writes to a list. */
export class Store implements LogView {
  static readonly EMPTY = new Store({ term: 0, votedFor: NONE, own: '' }, null, [], []);

  readonly state: State;
  readonly snapshot: Snapshot | null;
  /** The disk's log. */
  readonly entries: readonly Entry[];
  readonly others: Others;
  readonly snapshotIndex: number;
  readonly snapshotTerm: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The result of {@link configuration}, or null until it is known. A search takes long in a long log. */
  #configuration: Configuration | undefined | null = null;

  private constructor(
    state: State,
    snapshot: Snapshot | null,
    entries: readonly Entry[],
    others: Others,
  ) {
    this.state = state;
    this.snapshot = snapshot;
    this.entries = entries;
    this.others = others;
    this.snapshotIndex = snapshot?.index ?? 0;
    this.snapshotTerm = snapshot?.term ?? 0;
    this.lastIndex = this.snapshotIndex + entries.length;
    this.lastTerm = entries.at(-1)?.term ?? this.snapshotTerm;
  }

  static load({ term, votedFor, snapshot, entries, blobs }: Durable): Store {
    const { state, others = [] } = (blobs ?? {}) as Blobs;
    const isWhole = state?.now.term === term && state.now.votedFor === votedFor;
    const own = (isWhole ? state.now.own : state?.before) ?? '';
    return new Store({ term, votedFor, own }, snapshot, entries, others);
  }

  /** Whether the library must see an empty disk, because its first start was cut short. */
  static isUnfinished({ blobs }: Durable): boolean {
    return (blobs as Blobs | undefined)?.starting === true;
  }

  get isEmpty(): boolean {
    const { state, lastIndex, others } = this;
    return state.term === 0 && state.own === '' && lastIndex === 0 && others.length === 0;
  }

  /** The newest one in the log or the snapshot. */
  get configuration(): Configuration | undefined {
    if (this.#configuration === null)
      this.#configuration = (this.entries.findLast(isChange) ?? this.snapshot)?.configuration;
    return this.#configuration;
  }

  entryAt(index: number): Entry | undefined {
    return index > this.snapshotIndex ? this.entries[index - this.snapshotIndex - 1] : undefined;
  }

  /** Like `entryAt`, but also finds an entry outside the disk's log. */
  get(index: number): Entry | undefined {
    return this.entryAt(index) ?? this.others.find(([at]) => at === index)?.[1];
  }

  /** All entries, as the library sees them. */
  batches(): readonly Batch[] {
    const others = this.hidden().map(([first, entry]) => ({ first, entries: [entry] }));
    return [...others, { first: this.snapshotIndex + 1, entries: this.entries }];
  }

  /** `name` is what reports call a write that changes neither the term nor the vote. */
  withState(now: State, writes: Write[], name = ''): Store {
    const { term, votedFor, own: before } = this.state;
    const isShown = now.term !== term || now.votedFor !== votedFor;
    const says = isShown ? null : name || 'its own state';
    // A blob from a torn write must not apply to this one, even if neither has content.
    writes.push({ type: 'saveBlob', token: 0, key: 'state', data: { now, before }, says });
    if (isShown)
      writes.push({ type: 'saveHardState', token: 0, term: now.term, votedFor: now.votedFor });
    return new Store(now, this.snapshot, this.entries, this.others);
  }

  /** Entries that are in the store, but no longer continue the log, stay hidden until one does. */
  withEntries({ first, entries }: Batch, writes: Write[]): Store {
    const { snapshotIndex, lastIndex, state, snapshot } = this;
    if (first === lastIndex + 1 && (this.others.at(-1)?.[0] ?? 0) < first) {
      writes.push(appendWrite(lastIndex, entries));
      const longer = new Store(state, snapshot, this.entries.concat(entries), this.others);
      if (!entries.some(isChange)) longer.#configuration = this.#configuration;
      return longer;
    }
    const all = this.toMap();
    for (const [i, entry] of entries.entries()) all.set(first + i, entry);
    const last = first + entries.length - 1;
    let after = Math.max(snapshotIndex, Math.min(lastIndex, first - 1));
    while (
      after < Math.min(last, lastIndex) &&
      sameEntry(this.entryAt(after + 1)!, all.get(after + 1)!)
    )
      after++;
    const added = Array.from({ length: Math.max(0, last - after) }, (_, i) =>
      all.get(after + 1 + i)!,
    );
    if (added.length === 0 || added.includes(undefined!))
      return this.changed(all, snapshot, this.entries, null, writes);
    const log = this.entries.slice(0, after - snapshotIndex).concat(added);
    // Until the append is durable, the hidden entries in its range must survive.
    const kept = this.hidden().filter(([index]) => index > after && index <= last);
    return this.changed(all, snapshot, log, appendWrite(after, added), writes, kept);
  }

  /** `from` and `to` are inclusive. */
  without(from: number, to: number, writes: Write[]): Store {
    const { snapshotIndex, lastIndex, snapshot } = this;
    const all = this.toMap();
    for (const index of all.keys()) if (from <= index && index <= to) all.delete(index);
    const after = Math.max(snapshotIndex, from - 1);
    if (after >= Math.min(lastIndex, to))
      return this.changed(all, snapshot, this.entries, null, writes);
    const log = this.entries.slice(0, after - snapshotIndex);
    return this.changed(all, snapshot, log, appendWrite(after, []), writes);
  }

  withSnapshot(snapshot: Snapshot, writes: Write[]): Store {
    const { index, term } = snapshot;
    if (index <= this.snapshotIndex)
      return this.changed(this.toMap(), this.snapshot, this.entries, null, writes);
    const log =
      this.entryAt(index)?.term === term ? this.entries.slice(index - this.snapshotIndex) : [];
    return this.changed(
      this.toMap(),
      snapshot,
      log,
      { type: 'saveSnapshot', token: 0, snapshot },
      writes,
    );
  }

  /**
   * Returns the writes that turn `disk` into this store. If `isFirst`, a crash among them leaves a
   * disk for which `isUnfinished` is true.
   */
  writesFrom(disk: Store, isFirst: boolean): Write[] {
    const writes: Write[] = [];
    const { state, snapshot, others, snapshotIndex } = this;
    const { term, votedFor, own } = disk.state;
    if (state.term !== term || state.votedFor !== votedFor || state.own !== own)
      disk.withState(state, writes);
    const stored = snapshotIndex > disk.snapshotIndex ? disk.withSnapshot(snapshot!, writes) : disk;
    if (others !== stored.others && others.length + stored.others.length > 0)
      writes.push(othersWrite(others, null));
    let after = snapshotIndex;
    while (
      after < Math.min(stored.lastIndex, this.lastIndex) &&
      sameEntry(stored.entryAt(after + 1)!, this.entryAt(after + 1)!)
    )
      after++;
    if (after < Math.max(stored.lastIndex, this.lastIndex))
      writes.push(appendWrite(after, this.entries.slice(after - snapshotIndex)));
    return isFirst && !this.isEmpty
      ? [startingWrite(true), ...writes, startingWrite(false)]
      : writes;
  }

  private hidden(): Others {
    return this.others.filter(([index]) => this.entryAt(index) === undefined);
  }

  private toMap(): Map<number, Entry> {
    const all = new Map(this.others);
    for (const [i, entry] of this.entries.entries()) all.set(this.snapshotIndex + 1 + i, entry);
    return all;
  }

  /** Returns the store with the entries `all`, of which `write` leaves `log` in the disk's log. */
  private changed(
    all: ReadonlyMap<number, Entry>,
    snapshot: Snapshot | null,
    log: readonly Entry[],
    write: Write | null,
    writes: Write[],
    kept: Others = [],
  ): Store {
    const base = snapshot?.index ?? 0;
    const outside = [...all].filter(([index]) => index <= base || index > base + log.length);
    const others = [...outside, ...kept].toSorted(([a], [b]) => a - b);
    if (write === null) writes.push(othersWrite(others, 'entries outside its log'));
    else if (others.length + this.others.length > 0) writes.push(othersWrite(others, null), write);
    else writes.push(write);
    return new Store(this.state, snapshot, log, others);
  }
}

function isChange(entry: Entry): entry is Entry & { readonly kind: 'config' } {
  return entry.kind === 'config';
}

function appendWrite(after: number, entries: readonly Entry[]): Write {
  return { type: 'appendEntries', token: 0, after, entries };
}

function othersWrite(data: Others, says: string | null): Write {
  return { type: 'saveBlob', token: 0, key: 'others', data, says };
}

function startingWrite(data: boolean): Write {
  return { type: 'saveBlob', token: 0, key: 'starting', data, says: null };
}
