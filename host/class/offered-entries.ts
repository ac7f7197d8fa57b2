/**
 * The entries that leaders have sent, which tell what a class may hold in its memory unseen.
 *
 * A class that queues its writes may append or overwrite entries, and commit them, while its storage still
 * holds the old log. A class that shows its log may append, commit and cut an entry within one step.
 */
import type { LogView } from '../../contract/index.ts';
import { sameCommand } from '../../sim/node/commands.ts';
import { copyOut } from '../realm/copy.ts';
import type { ClassMessage, Vocabulary } from './messages.ts';

export interface Offer {
  readonly term: number;
  /** The term of the leader that has sent it. */
  readonly leaderTerm: number;
  /** The entry as it is in the message. The last entry of a snapshot has none. */
  readonly entry: unknown;
}

export class OfferedEntries {
  /** The highest index among the offers. */
  lastIndex = 0;
  /** Whether the server has received a snapshot whose index is unknown. */
  private hasUnreadSnapshot = false;
  /** The term of the newest leader that has sent entries or a snapshot. */
  private leaderTerm = 0;
  private readonly offers = new Map<number, Offer>();
  private readonly vocabulary: Vocabulary;
  private readonly log: LogView;

  /** `log` is the written one. */
  constructor(vocabulary: Vocabulary, log: LogView) {
    this.vocabulary = vocabulary;
    this.log = log;
  }

  /** Adds a message that the server has received or sent. It rejects those of terms before `ownTerm`. */
  add(message: ClassMessage, ownTerm: number): void {
    const { type, claims, snapshot } = message;
    if (type === 'InstallSnapshot' && snapshot === undefined) this.hasUnreadSnapshot = true;
    if (claims === null || (type !== 'AppendEntries' && snapshot === undefined)) return;
    const leaderTerm = claims.leads ?? claims.term ?? 0;
    if (leaderTerm < Math.max(ownTerm, this.leaderTerm)) return;
    this.leaderTerm = leaderTerm;
    const entries = snapshot
      ? [{ ...snapshot, entry: undefined }]
      : this.vocabulary.entriesIn(message);
    for (const { index, term, entry } of entries) {
      this.offers.set(index, { term, leaderTerm, entry });
      this.lastIndex = Math.max(this.lastIndex, index);
    }
  }

  /** Whether a leader may have sent the entry at `index`. That is true if its messages cannot be read. */
  mayInclude(index: number): boolean {
    const isOffered = Math.max(1, index) <= this.lastIndex;
    return isOffered || this.hasUnreadSnapshot || !this.vocabulary.readsEntries;
  }

  /** Whether `object` equals the entry that a leader has sent for `index`. */
  holds(index: number, object: unknown): boolean {
    return sameCommand(copyOut(object), this.at(index)?.entry);
  }

  at(index: number): Offer | undefined {
    return this.offers.get(index);
  }

  /** Returns the first index after `commitIndex` whose stored entry may differ from the leader's, or Infinity. */
  firstConflictAfter(commitIndex: number): number {
    // A log that ends with an entry of this leader cannot conflict with that leader's log.
    if (this.log.lastTerm === this.leaderTerm) return Infinity;
    let first = Infinity;
    for (const [index, { term }] of this.offers) {
      const differs = index > commitIndex && (this.log.entryAt(index)?.term ?? term) !== term;
      if (differs) first = Math.min(first, index);
    }
    return first;
  }

  /** Forgets the offers up to `index`. */
  forget(index: number): void {
    for (const each of this.offers.keys()) if (each <= index) this.offers.delete(each);
    if (this.lastIndex <= index) this.lastIndex = 0;
    if (index === Infinity) this.hasUnreadSnapshot = false;
  }
}
