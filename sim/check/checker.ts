/**
 * Runs the invariants over a simulation. The simulation reports plain facts (a step, a write, a send, ...). The checker
 * derives their meaning (elected, committed, match moved), asks the invariants concerned, and then records the fact in the
 * ledger. Most events change nothing of interest and cost a handful of comparisons.
 *
 * The ledger holds all memory of the run. It is read through the world each time, so that a simulation can swap in a clone.
 * The checker's own state is small: see {@link Findings}.
 */
import { NONE, type LogEntry, type PeerView, type Snapshot } from '../../contract/peer.ts';
import { heldEntry } from './explain.ts';
import type { Envelope } from '../node/envelope.ts';
import type { LogWrite, Step } from '../node/step.ts';
import { Findings } from './findings.ts';
import type { History } from './history.ts';
import type { NodeFacts } from '../node/node-facts.ts';
import type { Read } from '../node/requests.ts';
import type { Handed } from '../node/service.ts';
import { type Violation, violationOf } from './violation.ts';

export class Checker extends Findings {
  /** A peer asks to write `entries` behind `after`; call it before `node.memory` follows. */
  append({ node, before }: Step, after: number, entries: readonly LogEntry[]): void {
    const { memory } = node;
    // A write that leaves a gap or cuts into the snapshot breaks the contract. The contract checks report it, not the
    // invariants.
    if (!(after >= memory.snapshotIndex && after <= memory.lastIndex)) return;
    for (const hook of this.hooks.onAppend) {
      this.note(hook.at, node.id, hook.run(this.world, node, after, entries, before));
    }
    const { ledger } = this.world;
    let prevTerm = memory.termAt(after);
    for (let i = 0; i < entries.length; i++) {
      const entry = entries[i]!;
      ledger.recordAppend(after + 1 + i, entry, prevTerm);
      prevTerm = entry.term;
    }
  }

  /**
   * A peer asks to store a snapshot, or hands one to its service (which may be one it does not store). Call this before
   * `node.memory` is updated. `stateDigest` is undefined if the snapshot is opaque.
   */
  snapshot(
    { node, before }: Step,
    snapshot: Snapshot,
    stateDigest: number | undefined,
    isStored = true,
  ): void {
    for (const hook of this.hooks.onSnapshot) {
      this.note(
        hook.at,
        node.id,
        hook.run(this.world, node, snapshot, stateDigest, before, isStored),
      );
    }
  }

  /**
   * A message that makes claims about its sender leaves. All the writes it waited for are durable, as `node.durable` shows.
   * If it leaves during a step, `view` is the sender's view before that step.
   */
  sent(node: NodeFacts, envelope: Envelope, view: PeerView): void {
    const { world } = this;
    const { term, vote, match } = envelope;
    // A held message of an older term vouches for a log that the peer may since have truncated, with that write still in
    // flight. Its match is no longer binding.
    const binding = term >= view.term ? match : 0;
    const revealed = world.ledger.revealed[node.id]!;
    // Most messages repeat claims that were already checked.
    if (
      vote !== NONE ||
      term !== revealed.term ||
      (match !== 0 && (match > revealed.matchIndex || term !== revealed.matchTerm))
    ) {
      for (const hook of this.hooks.onSend) {
        this.note(hook.at, node.id, hook.run(world, node, envelope, binding));
      }
    }
    if (vote !== NONE) {
      for (const hook of this.hooks.onVote) {
        this.note(hook.at, node.id, hook.run(world, node, term, vote, envelope));
      }
      revealed.recordVote(term, vote);
    }
    if (term > revealed.term) revealed.term = term;
    if (binding > 0) revealed.recordMatch(term, binding);
  }

  /** A step ended, and all its effects have been carried out. */
  stepped({ node, before, after, write }: Step): void {
    if (write !== null) this.judgeWrite(node, before, after, write);
    if (before === after) return;
    const reelected = after.role !== before.role || after.term !== before.term;
    const committed = after.commitIndex !== before.commitIndex;
    const booked = after.progress !== before.progress;
    if (
      reelected ||
      committed ||
      booked ||
      after.lastApplied !== before.lastApplied ||
      after.log !== before.log
    ) {
      this.changed(node, before, after, reelected, booked);
    }
  }

  /** A peer gives `work` to its service, which has been given everything up to `handedIndex`. */
  handed(node: NodeFacts, work: Handed, handedIndex: number): void {
    for (const hook of this.hooks.onHandOver) {
      this.note(hook.at, node.id, hook.run(this.world, node, work, handedIndex));
    }
  }

  /** A replica's service applied `entry` at `index`; `stateDigest` digests its state afterwards. */
  applied(node: NodeFacts, index: number, entry: LogEntry, stateDigest: number): void {
    for (const hook of this.hooks.onApply) {
      this.note(hook.at, node.id, hook.run(this.world, node, index, entry, stateDigest));
    }
    const { ledger } = this.world;
    ledger.recordApply(index, stateDigest);
    ledger.history?.apply(index, entry.command);
  }

  /**
   * A client reads `reply` from a replica that has applied everything up to `index`.
   *
   * A lease on a clock outside its bounds explains one thing: that a deposed leader allowed a stale
   * read. Such a read is excused for its age only. Its value and all other answers are checked.
   */
  read(node: NodeFacts, read: Read, index: number, reply?: unknown): void {
    const { ledger } = this.world;
    const { history } = ledger;
    const isExcusable =
      index < read.shown && (read.leaseTerm ?? Infinity) < ledger.newestLeaderTerm;
    let excused: Violation | null = null;
    if (history !== null) {
      const allowStale = history.read(read.id, reply, index, read.shown);
      if (isExcusable) {
        excused = this.firstAnswerViolation(node, history);
        allowStale();
      }
      this.answered(node, history);
    }
    for (const { at, run } of this.hooks.onRead) {
      const finding = run(this.world, node, read, index);
      const invariant = this.invariants[at]!;
      const isExcused = finding !== null && isExcusable && invariant.trustsClocks === true;
      if (isExcused) excused ??= violationOf(invariant, node.id, finding);
      this.noteStrictly(at, node.id, isExcused ? null : finding);
    }
    if (excused !== null && this.violation === null) this.excuse(excused);
    ledger.recordAnswer(index);
  }

  /** What the invariants that trust clocks find in `history`, without counting or reporting it. */
  private firstAnswerViolation(node: NodeFacts, history: History): Violation | null {
    for (const { at, run } of this.hooks.onAnswer) {
      const invariant = this.invariants[at]!;
      const finding = invariant.trustsClocks === true ? run(this.world, node, history) : null;
      if (finding !== null) return violationOf(invariant, node.id, finding);
    }
    return null;
  }

  /** `node` has answered a client, and `history` includes the answer. */
  answered(node: NodeFacts, history: History): void {
    for (const hook of this.hooks.onAnswer) {
      this.noteStrictly(hook.at, node.id, hook.run(this.world, node, history));
    }
  }

  /** A new incarnation started. None of its effects has been carried out yet, so `node.memory` is a copy of its disk. */
  restarted({ node, after }: Step): void {
    this.shows.configuration ||= after.configuration !== undefined;
    for (const hook of this.hooks.onRestart) {
      this.note(hook.at, node.id, hook.run(this.world, node, after));
    }
  }

  /**
   * The effects of a start have been carried out. A server may start as leader, and may know of
   * commits that it never showed, such as from a stored commit index.
   */
  started({ node, after }: Step): void {
    if (after.role === 'leader') {
      this.elected(node, after.term);
      this.compareMatch(node, null, after);
    }
    const { snapshotIndex } = node.memory;
    if (after.commitIndex > snapshotIndex) this.advanceCommit(node, snapshotIndex, after.term);
  }

  /** Forgets everything below the lowest snapshot on any disk: no peer can be asked about it again. */
  forget(minSnapshotIndex: number): void {
    this.world.ledger.forgetBelow(minSnapshotIndex);
  }

  /** The slow path of `stepped`: something that observers may read has changed. */
  private changed(
    node: NodeFacts,
    before: PeerView,
    after: PeerView,
    reelected: boolean,
    booked: boolean,
  ): void {
    if (after.role === 'leader') {
      if (reelected) this.elected(node, after.term);
      if (booked || reelected) this.compareMatch(node, reelected ? null : before.progress, after);
    }
    if (after.commitIndex > before.commitIndex) {
      // A leader that commits and steps down in one step committed in the term that it led.
      const resigned = before.role === 'leader' && after.role !== 'leader';
      this.advanceCommit(node, before.commitIndex, resigned ? before.term : after.term);
    }
    if (this.shows.configuration === false)
      this.shows.configuration = after.configuration !== undefined;
    const { onStep } = this.hooks;
    for (let i = 0; i < onStep.length; i++) {
      const { at, run } = onStep[i]!;
      this.note(at, node.id, run(this.world, node, before, after));
    }
  }

  private elected(node: NodeFacts, term: number): void {
    for (const hook of this.hooks.onElected) {
      this.note(hook.at, node.id, hook.run(this.world, node));
    }
    this.world.ledger.recordElected(term, node.id);
  }

  private compareMatch(node: NodeFacts, old: PeerView['progress'], after: PeerView): void {
    const { progress } = after;
    this.shows.progress ||= progress !== null;
    if (progress === null) return;
    for (let id = 1; id <= this.world.size; id++) {
      const now = progress[id] ?? null;
      const was = old === null ? null : (old[id] ?? null);
      if (now === was || now === null) continue;
      const matchBefore = was === null ? 0 : was.matchIndex;
      if (now.matchIndex === matchBefore) continue;
      for (const hook of this.hooks.onMatch) {
        this.note(hook.at, node.id, hook.run(this.world, node, id, matchBefore, now.matchIndex));
      }
    }
  }

  /** The commit index of `node` rose from `known` to that of its view, in `term`. */
  private advanceCommit(node: NodeFacts, known: number, term: number): void {
    const { ledger } = this.world;
    const to = node.view.commitIndex;
    const first = to > ledger.committedIndex;
    // A snapshot replaces its entries; Snapshot Truth has already checked it.
    const from = Math.max(known, node.memory.snapshotIndex);
    for (let index = from + 1; index <= to; index++) {
      const entry = heldEntry(node, index);
      // The index lies beyond the end of the log: Commit Within Log reports it.
      if (entry === undefined) return;
      if (entry === null) continue;
      for (const hook of this.hooks.onCommit) {
        this.note(hook.at, node.id, hook.run(this.world, node, index, entry));
      }
      if (first && index === to) {
        for (const hook of this.hooks.onFirstCommit) {
          this.note(hook.at, node.id, hook.run(this.world, node, index));
        }
      }
      ledger.recordCommit(index, entry, term, node.id);
    }
  }

  /** The meaning of a truncation depends on the role and term at the end of the step. */
  private judgeWrite(
    node: NodeFacts,
    before: PeerView,
    now: PeerView,
    { after, lastIndex, sharedIndex }: LogWrite,
  ): void {
    if (before.role === 'leader' && now.role === 'leader' && before.term === now.term) {
      for (const hook of this.hooks.onLeaderWrite) {
        this.note(hook.at, node.id, hook.run(this.world, node, after, sharedIndex));
      }
    }
    if (after < lastIndex) this.world.ledger.revealed[node.id]!.recordCut(now.term, after);
  }
}
