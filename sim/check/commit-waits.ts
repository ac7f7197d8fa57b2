/**
 * Follows a leader that could commit and does not, for Commit Keeps Up.
 *
 * A leader that commits on a timer may take any number of heartbeats, so only a peer that has committed
 * on an acknowledgement, and never on a timer, is followed. Even that may wait for the end of a write, or
 * until its other calls have timed out. So the wait is counted in rounds. A round ends when a timer makes the leader send, every
 * timer that ran at the start of the round has fired or stopped, and its disk and service are idle.
 */
import type { PeerId, PeerMessage } from '../../contract/index.ts';
import type { Node } from '../node/node.ts';
import type { Step } from '../node/step.ts';
import type { CommitWait, Ledger } from './ledger.ts';
import { electorateOf, isQuorum } from './quorum.ts';

/**
 * Updates `ledger.commitWaits` after a step of a leader. Returns its wait if a round has just ended, and
 * otherwise null.
 */
export function trackCommitWait<S, M extends PeerMessage>(
  ledger: Ledger,
  step: Step<M, Node<S, M>>,
): CommitWait | null {
  const { node, input, before, after } = step;
  if (after.commitIndex > before.commitIndex && ledger.commitsOn !== 'timer') {
    if (input?.type === 'timer') ledger.commitsOn = 'timer';
    else if (input?.type === 'message') ledger.commitsOn = 'acknowledgement';
  }
  if (ledger.commitsOn !== 'acknowledgement') return null;
  const { commitWaits } = ledger;
  const old =
    commitWaits.length === 0 ? undefined : commitWaits.find(({ server }) => server === node.id);
  if (old === undefined || old.term !== after.term || old.commitIndex !== after.commitIndex) {
    const isNews = after.progress !== before.progress && after.commitIndex === before.commitIndex;
    const next = isNews ? begin(step) : null;
    if (old !== undefined || next !== null) replace(ledger, old, next);
    return null;
  }
  if (committableIndex(node) === 0) {
    replace(ledger, old, null);
    return null;
  }
  const running = runningTimers(node);
  const fired = input?.type === 'timer' ? input.timer : null;
  const awaited = old.awaited.filter((name) => name !== fired && running.includes(name));
  const isIdle = node.disk.pendingWrites === 0 && node.disk.refuses === null && !node.service.busy;
  const hasSent = fired !== null && step.effects.some((effect) => effect?.type === 'send');
  if (awaited.length > 0 || !isIdle || !hasSent) {
    replace(ledger, old, { ...old, awaited });
    return null;
  }
  const next = { ...old, rounds: old.rounds + 1, awaited: running };
  replace(ledger, old, next);
  return next;
}

/** A wait begins with a step that raises a follower's match index, where every design can commit. */
function begin<S, M extends PeerMessage>({
  node,
  before,
  after,
}: Step<M, Node<S, M>>): CommitWait | null {
  const { id: server } = node;
  const { term, commitIndex, progress } = after;
  if (progress === null) return null;
  for (let follower = 1; follower < progress.length; follower++) {
    const matchIndex = progress[follower]?.matchIndex ?? 0;
    if (follower === server || matchIndex <= commitIndex) continue;
    if (matchIndex <= (before.progress?.[follower]?.matchIndex ?? 0)) continue;
    const index = committableIndex(node);
    if (index === 0) return null;
    const awaited = runningTimers(node);
    return { server, term, commitIndex, index, follower, matchIndex, rounds: 0, awaited };
  }
  return null;
}

/** Returns the index after the commit index if the leader has every reason to commit it, or else 0. */
function committableIndex<S, M extends PeerMessage>(node: Node<S, M>): number {
  const { id: leader, view, memory, durable, disk, design } = node;
  const { term, commitIndex, progress } = view;
  const index = commitIndex + 1;
  // A new leader may hold back its first commit until the lease of its predecessor has expired.
  if (progress === null || memory.termAt(commitIndex) !== term) return 0;
  // Many leaders wait for their own disk, whatever their followers hold.
  if (durable.log.lastIndex < index || (progress[leader]?.matchIndex ?? index) < index) return 0;
  // The voters are changing, or entries that it has not written yet may change them.
  if (memory.changedAt(memory.lastIndex) > view.lastApplied) return 0;
  if (view.log.lastIndex > memory.sharedIndex) return 0;
  const holds = (id: PeerId): boolean =>
    (progress[id]?.matchIndex ?? (id === leader && disk.pendingWrites === 0 ? index : 0)) >= index;
  const { configuration } = node;
  if (!electorateOf(configuration).includes(leader)) return 0;
  return isQuorum(configuration, holds, design.quorums?.progress) ? index : 0;
}

function runningTimers<S, M extends PeerMessage>({ timers }: Node<S, M>): string[] {
  return timers.names.filter(
    (_, slot) => timers.meanings[slot] !== 'election' && timers.isRunning(slot),
  );
}

function replace(ledger: Ledger, old: CommitWait | undefined, next: CommitWait | null): void {
  const others = ledger.commitWaits.filter((each) => each !== old);
  ledger.commitWaits = next === null ? others : [...others, next];
}
