/**
 * The disk of one node: a hard state, a snapshot, a log and files of the peer's own that survive crashes. Writes become
 * durable in the order in which they were issued, each after its latency. A crash may lose a suffix of those still on their
 * way and may tear the first lost one, so that a prefix of its entries is kept; it never reorders, and never harms what was
 * reported durable. A disk that refuses a write refuses all behind it as well; it never drops one in silence.
 */
import {
  NONE,
  type DiskError,
  type Durable,
  type Effect,
  type PeerId,
  type Snapshot,
  type Us,
  type WriteToken,
} from '../../contract/peer.ts';
import { another, below } from '../random/choose.ts';
import type { CrashMode } from '../schedule/config.ts';
import type { Survival, Tear } from '../schedule/survival.ts';
import { fits, NO_BLOBS, written, type Blobs, type SaveBlob } from './blobs.ts';
import { LogImage } from './log-image.ts';

/** The writes of one step, in flight. */
interface PendingWrite {
  /** The step's effects; those that are not writes are skipped. */
  readonly effects: readonly Effect[];
  readonly token: WriteToken;
}

export class Disk {
  term = 0;
  votedFor: PeerId = NONE;
  snapshot: Snapshot | null = null;
  readonly log = new LogImage();
  blobs: Blobs = NO_BLOBS;
  /** All writes up to this token are durable, or were refused: nothing waits for them. */
  durableToken: WriteToken = 0;
  private pending: PendingWrite[] = [];
  /** When the last write under way will be durable. */
  lastCompletionUs: Us = 0;
  /** Number of writes ever issued, over all incarnations; names the next draw. */
  writes = 0;
  /** Extra latency while the disk is stalled. */
  stallUs: Us = 0;
  /** Why the disk refuses writes at present; null: it takes them. */
  refuses: DiskError | null = null;
  /** The newest write that it has refused to this incarnation. */
  refusedToken: WriteToken = 0;
  /** Whether the peer keeps its log in files of its own, so that the world cannot say what it would find there. */
  readonly isOpaque: boolean;

  constructor(isOpaque = false) {
    this.isOpaque = isOpaque;
  }

  /** Queues the writes among `effects`, of which `token` is the last; returns when they will be durable. */
  submit(effects: readonly Effect[], token: WriteToken, nowUs: Us, latencyUs: Us): Us {
    this.pending.push({ effects, token });
    this.writes++;
    this.lastCompletionUs = Math.max(this.lastCompletionUs, nowUs + latencyUs + this.stallUs);
    return this.lastCompletionUs;
  }

  /** The oldest pending write is durable now; returns its token, or 0 if there was none. */
  complete(): WriteToken {
    const write = this.pending.shift();
    if (write === undefined) return 0;
    for (const effect of write.effects) this.store(effect, Infinity);
    this.durableToken = write.token;
    return write.token;
  }

  /**
   * The disk refuses its oldest pending write, and with it all others: none of them takes place. Returns the token of the
   * first one, or 0 if there was none.
   */
  refuse(): WriteToken {
    const { pending } = this;
    if (pending.length === 0) return 0;
    this.refusedToken = pending.at(-1)!.token;
    this.durableToken = this.refusedToken;
    this.pending = [];
    this.lastCompletionUs = 0;
    return pending[0]!.effects.find(isWrite)!.token;
  }

  /** Whether the file that `effects[at]` appends to holds something by then that it can stand behind. */
  canAppend(effects: readonly Effect[], at: number): boolean {
    const { key, data } = effects[at] as SaveBlob;
    const earlier = [...this.pending.flatMap((write) => write.effects), ...effects.slice(0, at)];
    const last = earlier.findLast((each) => each.type === 'saveBlob' && each.key === key);
    return fits(last === undefined ? this.blobs.get(key) : (last as SaveBlob).data, data);
  }

  /** What a crash now leaves of the pending writes, drawn by `word`. */
  drawSurvival(mode: CrashMode, word: number): Survival {
    const { pending } = this;
    const writes = mode === 'keep' ? pending.length : below(word, pending.length + 1);
    const victim = pending[writes];
    const torn = mode === 'tear' && victim !== undefined ? drawTear(victim, another(word)) : null;
    return { writes, torn };
  }

  /**
   * The node crashes: of its pending writes only what `survival` says reaches the disk (at most those that there are).
   * Returns how many writes were lost (wholly or in part), and whether one was torn.
   */
  crash({ writes, torn }: Survival): { readonly lost: number; readonly torn: boolean } {
    const { pending } = this;
    const kept = Math.min(writes, pending.length);
    for (let i = 0; i < kept; i++)
      for (const effect of pending[i]!.effects) this.store(effect, Infinity);
    const victim = pending[kept];
    const tears = torn !== null && victim !== undefined && this.tear(victim, torn);
    this.pending = [];
    this.durableToken = 0;
    this.refusedToken = 0;
    this.lastCompletionUs = 0;
    return { lost: pending.length - kept, torn: tears };
  }

  /** Keeps the beginning of a write. False if nothing of it reaches the disk. */
  private tear(write: PendingWrite, { parts, entries }: Tear): boolean {
    const writes = write.effects.filter(isWrite);
    const whole = Math.min(parts, writes.length - 1);
    for (let i = 0; i < whole; i++) this.store(writes[i]!, Infinity);
    const partial = writes[whole];
    if (partial === undefined || divisionsOf(partial) === null) return whole > 0;
    const cuts = partial.type === 'appendEntries' && partial.after < this.log.lastIndex;
    const begun = entries > 0 || (entries === 0 && cuts);
    if (begun) this.store(partial, entries);
    return whole > 0 || begun;
  }

  private store(effect: Effect, entries: number): void {
    switch (effect.type) {
      case 'appendEntries':
        this.log.append(effect.after, effect.entries, Math.min(entries, effect.entries.length));
        break;
      case 'saveHardState':
        this.term = effect.term;
        this.votedFor = effect.votedFor;
        break;
      case 'saveSnapshot': {
        const { index, term, configuration } = effect.snapshot;
        this.snapshot = effect.snapshot;
        this.log.saveSnapshot(index, term, configuration);
        break;
      }
      case 'saveBlob':
        this.blobs = written(this.blobs, effect, entries);
        break;
      default:
        // Nothing else goes to the disk.
        break;
    }
  }

  /** What a restarting peer finds. */
  load(): Durable {
    const { term, votedFor, snapshot, blobs } = this;
    const durable = { term, votedFor, snapshot, entries: this.log.entries.slice() };
    return blobs.size === 0 ? durable : { ...durable, blobs: Object.fromEntries(blobs) };
  }

  /** The token of the oldest pending write, 0 if there is none. */
  get oldestToken(): WriteToken {
    return this.pending[0]?.token ?? 0;
  }

  /** The tokens of all pending writes, oldest first. */
  get pendingTokens(): readonly WriteToken[] {
    return this.pending.map(({ token }) => token);
  }

  get pendingWrites(): number {
    return this.pending.length;
  }

  clone(): Disk {
    const copy = new Disk(this.isOpaque);
    copy.term = this.term;
    copy.votedFor = this.votedFor;
    copy.snapshot = this.snapshot;
    copy.log.copyFrom(this.log);
    copy.blobs = this.blobs;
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

/** Draws how much of a write reaches the disk: some of its parts, and of the next one its cut and some entries. */
function drawTear(write: PendingWrite, word: number): Tear {
  const writes = write.effects.filter(isWrite);
  const parts = below(word, writes.length);
  const divisions = divisionsOf(writes[parts]!);
  if (divisions === null) return { parts, entries: -1 };
  return { parts, entries: below(another(word), divisions + 1) - 1 };
}

/** Of how many entries, characters, bytes or records a write consists that may reach the disk in part; null: it is atomic. */
function divisionsOf(write: Write): number | null {
  if (write.type === 'appendEntries') return write.entries.length;
  return write.type === 'saveBlob' && write.append === true ? write.data.length : null;
}

/** An effect that goes to the disk. */
export type Write = Extract<Effect, { readonly token: WriteToken }>;

export function isWrite(effect: Effect): effect is Write {
  return (
    effect.type === 'appendEntries' ||
    effect.type === 'saveHardState' ||
    effect.type === 'saveSnapshot' ||
    effect.type === 'saveBlob'
  );
}
