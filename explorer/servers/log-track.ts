/**
 * Encodes the history of a server's log as versions. Each version records how much of its
 * predecessor it keeps and which entries follow. Logs are compared entry by entry, because a peer
 * under test may violate the Log Matching property.
 */
import type { LogEntry, LogView } from '../../contract/peer.ts';
import { describeEntry } from '../../sim/node/clients.ts';
import { sameEntry } from '../../sim/node/commands.ts';
import { shownTerm } from '../../sim/node/shown-term.ts';
import type { Packer } from '../columns/pack.ts';
import { shorten } from '../data/shorten.ts';

/** Longer logs are truncated. A peer that reports more entries is certainly faulty. */
const MAX_ENTRIES = 1_000_000;
const COMMAND_LENGTH = 200;
/** The placeholder for an entry that a log should have but does not return. */
const MISSING: LogEntry = { term: -1, command: 'missing' };

/** Interns the log entries of a run. */
export class EntryPool {
  private readonly places = new Map<string, number>();
  /** Logs share entry objects, so most entries are found by identity without being formatted. */
  private readonly known = new WeakMap<LogEntry, number>();
  private readonly terms: number[] = [];
  private readonly commands: string[] = [];

  placeOf(entry: LogEntry): number {
    const known = this.known.get(entry);
    if (known !== undefined) return known;
    const command = shorten(describeEntry(entry), COMMAND_LENGTH);
    const key = `${shownTerm(entry)} ${command}`;
    const place = this.places.getOrInsertComputed(key, () => {
      this.commands.push(command);
      return this.terms.push(shownTerm(entry)) - 1;
    });
    this.known.set(entry, place);
    return place;
  }

  pack(packer: Packer): void {
    packer.numbers(this.terms);
    packer.texts(this.commands);
  }
}

/** Each version compares only the last `TAIL` entries. Every `BLOCK` versions, all are compared. */
const TAIL = 512;
const BLOCK = 64;

/** A log as of a moment. */
interface Version {
  readonly moment: number;
  readonly log: LogView;
}

export class LogTrack {
  private readonly moments: number[] = [];
  private readonly bases: number[] = [];
  private readonly baseTerms: number[] = [];
  /** The last index that each version shares with its predecessor. */
  private readonly kept: number[] = [];
  private readonly added: number[] = [];
  private readonly places: number[] = [];
  private readonly pool: EntryPool;
  private block: Version[] = [];
  private newest: LogView | null = null;
  /** The contents of the newest encoded version. */
  private base = 0;
  private baseTerm = NaN;
  private entries: LogEntry[] = [];

  constructor(pool: EntryPool) {
    this.pool = pool;
  }

  /** Records the log as of `moment`. */
  add(log: LogView, moment: number): void {
    if (log === this.newest) return;
    this.newest = log;
    this.block.push({ moment, log });
    if (this.block.length === BLOCK) this.finish();
  }

  /** Encodes the pending versions. Call it after the last `add`. */
  finish(): void {
    const { block, base, baseTerm, entries } = this;
    if (block.length === 0) return;
    this.block = [];
    const encoded = this.moments.length;
    const placed = this.places.length;
    // Comparing long logs in full is slow. Assume that entries far from the end did not change,
    // verify that on the block's last version, and redo the block in full if it was wrong.
    const before = entries.slice();
    for (const version of block) this.encode(version, TAIL);
    if (this.equalsNewest(block.at(-1)!.log)) return;
    for (const column of [this.moments, this.bases, this.baseTerms, this.kept, this.added]) {
      column.length = encoded;
    }
    this.places.length = placed;
    this.base = base;
    this.baseTerm = baseTerm;
    this.entries = before;
    for (const version of block) this.encode(version, Infinity);
  }

  pack(packer: Packer): void {
    packer.numbers(this.moments);
    packer.numbers(this.bases);
    packer.numbers(this.baseTerms);
    packer.numbers(this.kept);
    packer.numbers(this.added);
    packer.numbers(this.places);
  }

  private encode({ moment, log }: Version, tail: number): void {
    const base = log.snapshotIndex;
    const last = lastIndexOf(log);
    const keep = this.commonWith(log, last, tail);
    const end = this.base + this.entries.length;
    const isSame =
      base === this.base && log.snapshotTerm === this.baseTerm && keep === end && keep === last;
    if (isSame) return;
    this.moments.push(moment);
    this.bases.push(base);
    this.baseTerms.push(log.snapshotTerm);
    this.kept.push(keep);
    if (base === this.base) this.entries.length = keep - base;
    else
      this.entries = base > this.base ? this.entries.slice(base - this.base, keep - this.base) : [];
    for (let index = keep + 1; index <= last; index++) {
      const entry = log.entryAt(index) ?? MISSING;
      this.entries.push(entry);
      this.places.push(this.pool.placeOf(entry));
    }
    this.added.push(Math.max(0, last - keep));
    this.base = base;
    this.baseTerm = log.snapshotTerm;
  }

  /** Returns the last index up to which `log`, from its snapshot on, equals the newest version. */
  private commonWith(log: LogView, last: number, tail: number): number {
    const { base, entries } = this;
    const from = log.snapshotIndex;
    if (from < base) return from;
    const end = Math.min(last, base + entries.length);
    const first = Math.max(from + 1, end - tail);
    let index = first;
    while (index <= end && this.hasAt(log, index)) index++;
    if (index > first || first === from + 1) return index - 1;
    return this.commonWith(log, last, Infinity);
  }

  private equalsNewest(log: LogView): boolean {
    const last = lastIndexOf(log);
    const end = this.base + this.entries.length;
    return (
      Math.max(end, log.snapshotIndex) === Math.max(last, log.snapshotIndex) &&
      this.commonWith(log, last, Infinity) === Math.max(last, log.snapshotIndex)
    );
  }

  private hasAt(log: LogView, index: number): boolean {
    const mine = this.entries[index - this.base - 1]!;
    const other = log.entryAt(index) ?? MISSING;
    return mine === other || (sameEntry(mine, other) && shownTerm(mine) === shownTerm(other));
  }
}

function lastIndexOf({ snapshotIndex, lastIndex }: LogView): number {
  return Math.min(lastIndex, snapshotIndex + MAX_ENTRIES);
}
