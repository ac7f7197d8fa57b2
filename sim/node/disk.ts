/**
 * The disk of one node. It stores the hard state, a snapshot, the log and the peer's blobs.
 *
 * Writes become durable in the order in which they were issued, each after its latency. A crash may
 * lose a suffix of the pending writes, and may tear the first lost one so that a prefix of it
 * survives. The disk never reorders writes or damages what it reported durable. When a write fails,
 * all later pending writes fail too, and the failure is always reported.
 *
 * A class with files stores only those. Its hard state and log here are a copy of its memory.
 */
import type { DiskFault } from '../../contract/disk-faults.ts';
import {
  NONE,
  type DiskError,
  type Durable,
  type Effect,
  type LogEntry,
  type PeerId,
  type Snapshot,
  type StoredFiles,
  type Us,
  type WriteToken,
} from '../../contract/peer.ts';
import { another, below } from '../random/choose.ts';
import type { CrashMode } from '../schedule/config.ts';
import type { Survival, Tear } from '../schedule/decision.ts';
import { canConcatenate, NO_BLOBS, applyBlobWrite, type Blobs, type SaveBlob } from './blobs.ts';
import { LogImage } from './log-image.ts';

/** The writes of one step, in flight. */
interface PendingWrite {
  /** The step's effects; those that are not writes are skipped. */
  readonly effects: readonly Effect[];
  readonly token: WriteToken;
}

const NO_ENTRIES: readonly LogEntry[] = [];

export class Disk {
  term = 0;
  votedFor: PeerId = NONE;
  /** Undefined until the peer stores one. */
  commitIndex: number | undefined = undefined;
  snapshot: Snapshot | null = null;
  /** The entries that were kept although the snapshot covers them. They end at its index. */
  trailing: readonly LogEntry[] = NO_ENTRIES;
  readonly log = new LogImage();
  blobs: Blobs = NO_BLOBS;
  /** All writes up to this token have either become durable or failed. */
  durableToken: WriteToken = 0;
  private pending: PendingWrite[] = [];
  /** When the last pending write will be durable. */
  lastCompletionUs: Us = 0;
  /** The number of writes issued over all incarnations, which keys the next draw. */
  writes = 0;
  /** Extra latency while the disk is stalled. */
  stallUs: Us = 0;
  /** The error with which writes currently fail, or null if they succeed. */
  refuses: DiskError | null = null;
  /** The newest write of this incarnation that failed. */
  refusedToken: WriteToken = 0;
  /** Whether the peer keeps its log in blobs, which the simulator cannot interpret. */
  readonly isOpaque: boolean;
  /** Whether the peer is a class with files. */
  readonly hasFiles: boolean;
  /** @internal Whether a crash that is drawn or listed for those files may be a power loss. */
  readonly losesPower: boolean;
  /** @internal Its files, once it has changed any. */
  files: StoredFiles | null = null;
  /** @internal The fault of a class's running process, or of its next one while it is down. */
  fault: DiskFault | null = null;
  /** @internal Whether the process has met that fault. It stays set until the restart if that has exited. */
  hasFailed = false;
  /** Whether it has restarted, and has yet to show what it has recovered. */
  isRecovering = false;
  /** What it had in memory when it crashed. It is set only in the step in which it recovers. */
  previous: { readonly term: number; readonly log: LogImage } | null = null;

  constructor(isOpaque = false, hasFiles = false, losesPower = false) {
    this.isOpaque = isOpaque;
    this.hasFiles = hasFiles;
    this.losesPower = losesPower;
  }

  /** Replaces the hard state and the log by those that `effects` write to an empty disk. */
  recover(effects: readonly Effect[]): void {
    this.previous = { term: this.term, log: this.log.clone() };
    this.isRecovering = false;
    this.snapshot = null;
    this.log.copyFrom(new LogImage());
    for (const effect of effects) this.store(effect);
  }

  /**
   * Queues the writes among `effects`, of which `token` is the last; returns when they will be
   * durable.
   */
  submit(effects: readonly Effect[], token: WriteToken, nowUs: Us, latencyUs: Us): Us {
    this.pending.push({ effects, token });
    this.writes++;
    this.lastCompletionUs = Math.max(this.lastCompletionUs, nowUs + latencyUs + this.stallUs);
    return this.lastCompletionUs;
  }

  /** Makes the oldest pending write durable. Returns its token, or 0 if there was none. */
  complete(): WriteToken {
    const write = this.pending.shift();
    if (write === undefined) return 0;
    for (const effect of write.effects) this.store(effect);
    this.durableToken = write.token;
    return write.token;
  }

  /** Fails all pending writes. Returns the token of the first, or 0 if there was none. */
  refuse(): WriteToken {
    const { pending } = this;
    if (pending.length === 0) return 0;
    this.refusedToken = pending.at(-1)!.token;
    this.durableToken = this.refusedToken;
    this.pending = [];
    this.lastCompletionUs = 0;
    return pending[0]!.effects.find(isWrite)!.token;
  }

  /** Reports whether the append `effects[at]` matches the type that its blob will have by then. */
  canAppend(effects: readonly Effect[], at: number): boolean {
    const { key, data } = effects[at] as SaveBlob;
    const earlier = [...this.pending.flatMap((write) => write.effects), ...effects.slice(0, at)];
    const last = earlier.findLast((each) => each.type === 'saveBlob' && each.key === key);
    return canConcatenate(last === undefined ? this.blobs.get(key) : (last as SaveBlob).data, data);
  }

  /** Draws from `word` which pending writes would survive a crash now. */
  drawSurvival(mode: CrashMode, word: number): Survival {
    if (this.hasFiles) return this.drawFileCrash(mode, word);
    const { pending } = this;
    const writes = mode === 'keep' ? pending.length : below(word, pending.length + 1);
    const victim = pending[writes];
    const torn = mode === 'tear' && victim !== undefined ? drawTear(victim, another(word)) : null;
    return { writes, torn };
  }

  private drawFileCrash(mode: CrashMode, word: number): Survival {
    const kills = this.kills();
    if (mode === 'keep') return kills.at(-1)!.survival;
    const { survival, files } = kills[below(word, kills.length)]!;
    const power = this.losesPower ? files?.drawLoss(another(word)) : undefined;
    return power === undefined ? survival : { ...survival, power };
  }

  /** @internal Lists a kill between each two pending changes of the files, with the files that it leaves. */
  kills(): { readonly survival: Survival; readonly files: StoredFiles | null }[] {
    const kills = [{ survival: { writes: 0, torn: null } as Survival, files: this.files }];
    this.pending.forEach(({ effects }, writes) => {
      effects.forEach((effect, at) => {
        const files = effect.type === 'saveBlob' ? effect.file?.after : null;
        if (files == null) return;
        const survival =
          at === effects.length - 1
            ? { writes: writes + 1, torn: null }
            : { writes, torn: { parts: at + 1, entries: -1 } };
        kills.push({ survival, files });
      });
    });
    return kills;
  }

  /**
   * Applies a crash: only the pending writes that `survival` selects reach the disk. Returns the
   * number of writes lost, wholly or in part, and whether one was torn.
   */
  crash({ writes, torn, power }: Survival): { readonly lost: number; readonly torn: boolean } {
    const { pending } = this;
    const kept = Math.min(writes, pending.length);
    for (let i = 0; i < kept; i++) for (const effect of pending[i]!.effects) this.store(effect);
    const victim = pending[kept];
    const tears = torn !== null && victim !== undefined && this.tear(victim, torn);
    if (this.files !== null) {
      const next = victim?.effects[Math.min(torn?.parts ?? 0, victim.effects.length - 1)];
      this.files = this.files.crashed(power, (next as SaveBlob | undefined)?.file?.call);
    }
    this.pending = [];
    this.hasFailed = false;
    this.close();
    return { lost: pending.length - kept, torn: tears };
  }

  /** @internal Ends a process without a crash, so its pending writes become durable. */
  close(): void {
    while (this.pending.length > 0) this.complete();
    this.durableToken = 0;
    this.refusedToken = 0;
    this.lastCompletionUs = 0;
    this.fault = null;
  }

  /** Stores a prefix of a write. Returns false if that prefix is empty. */
  private tear(write: PendingWrite, { parts, entries }: Tear): boolean {
    const writes = write.effects.filter(isWrite);
    const whole = Math.min(parts, writes.length - 1);
    for (let i = 0; i < whole; i++) this.store(writes[i]!);
    const partial = writes[whole];
    if (partial === undefined || tearableUnits(partial) === null) return whole > 0;
    const cuts = partial.type === 'appendEntries' && partial.after < this.log.lastIndex;
    const begun = entries > 0 || (entries === 0 && cuts);
    if (begun) this.store(partial, entries);
    return whole > 0 || begun;
  }

  /** Stores a write at once. `units` is how much of a torn one is stored. By default it is all. */
  store(effect: Effect, units?: number): void {
    switch (effect.type) {
      case 'appendEntries': {
        const { length } = effect.entries;
        this.log.append(effect.after, effect.entries, Math.min(units ?? length, length));
        break;
      }
      case 'saveHardState':
        this.term = effect.term;
        this.votedFor = effect.votedFor;
        this.commitIndex = effect.commitIndex ?? this.commitIndex;
        break;
      case 'saveSnapshot': {
        const { index, term, configuration } = effect.snapshot;
        this.trailing = this.coveredBy(effect.snapshot, effect.keep ?? 0);
        this.snapshot = effect.snapshot;
        this.log.saveSnapshot(index, term, configuration);
        break;
      }
      case 'saveBlob':
        if (effect.file !== undefined) this.files = effect.file.after ?? this.files;
        else this.blobs = applyBlobWrite(this.blobs, effect, units ?? Infinity);
        break;
      default:
        // The other effects are not writes.
        break;
    }
  }

  /** Returns the last `count` stored entries that a new snapshot covers, if the log agrees with it. */
  private coveredBy({ index, term }: Snapshot, count: number): readonly LogEntry[] {
    const { log } = this;
    if (count === 0 || log.termAt(index) !== term) return NO_ENTRIES;
    return [...this.trailing, ...log.entries.slice(0, index - log.snapshotIndex)].slice(-count);
  }

  /** Returns the durable state from which a peer restarts. */
  load(): Durable {
    const { term, votedFor, commitIndex, snapshot, trailing, blobs } = this;
    let durable: Durable = { term, votedFor, snapshot, entries: this.log.entries.slice() };
    if (commitIndex !== undefined) durable = { ...durable, commitIndex };
    if (trailing.length > 0) durable = { ...durable, trailing: trailing.slice() };
    if (this.files !== null) durable = { ...durable, files: this.files };
    return blobs.size === 0 ? durable : { ...durable, blobs: Object.fromEntries(blobs) };
  }

  /** The token of the oldest pending write, 0 if there is none. */
  get oldestToken(): WriteToken {
    return this.pending.length === 0 ? 0 : this.pending[0]!.token;
  }

  /** The writes of the oldest step that is pending. @internal */
  get oldestWrites(): readonly Write[] {
    return this.pending[0]?.effects.filter(isWrite) ?? [];
  }

  /** The tokens of all pending writes, oldest first. */
  get pendingTokens(): readonly WriteToken[] {
    return this.pending.map(({ token }) => token);
  }

  get pendingWrites(): number {
    return this.pending.length;
  }

  /** Returns an empty disk that is under the same faults and continues the same random draws. */
  replacement(): Disk {
    const empty = new Disk(this.isOpaque, this.hasFiles, this.losesPower);
    empty.writes = this.writes;
    empty.stallUs = this.stallUs;
    empty.refuses = this.refuses;
    return empty;
  }

  clone(): Disk {
    const copy = new Disk(this.isOpaque, this.hasFiles, this.losesPower);
    copy.term = this.term;
    copy.votedFor = this.votedFor;
    copy.commitIndex = this.commitIndex;
    copy.snapshot = this.snapshot;
    copy.trailing = this.trailing;
    copy.log.copyFrom(this.log);
    copy.blobs = this.blobs;
    copy.fault = this.fault;
    copy.hasFailed = this.hasFailed;
    copy.files = this.files;
    copy.isRecovering = this.isRecovering;
    copy.durableToken = this.durableToken;
    copy.pending = this.pending.slice();
    copy.lastCompletionUs = this.lastCompletionUs;
    copy.writes = this.writes;
    copy.stallUs = this.stallUs;
    copy.refuses = this.refuses;
    copy.refusedToken = this.refusedToken;
    return copy;
  }
}

/** Draws a tear: the number of whole parts that survive, and how much of the next part does. */
function drawTear(write: PendingWrite, word: number): Tear {
  const writes = write.effects.filter(isWrite);
  const parts = below(word, writes.length);
  const divisions = tearableUnits(writes[parts]!);
  if (divisions === null) return { parts, entries: -1 };
  return { parts, entries: below(another(word), divisions + 1) - 1 };
}

/**
 * Returns the number of entries, characters, bytes or records at which a write can be torn, or null
 * if it is atomic.
 */
function tearableUnits(write: Write): number | null {
  if (write.type === 'appendEntries') return write.entries.length;
  return write.type === 'saveBlob' && write.append === true ? write.data.length : null;
}

/** An effect that goes to the disk. */
export type Write = Extract<Effect, { readonly token: WriteToken }>;

/** An instant write is never pending, so it does not count. */
export function isWrite(effect: Effect): effect is Write {
  return (
    (effect.type === 'appendEntries' ||
      effect.type === 'saveHardState' ||
      effect.type === 'saveSnapshot' ||
      effect.type === 'saveBlob') &&
    effect.isInstant !== true
  );
}
