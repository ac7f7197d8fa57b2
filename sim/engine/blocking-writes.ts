/**
 * Writes that block, for the design `blocking-writes`.
 *
 * A step is one function call, so the peer has already run past its write when the simulator sees
 * it. The simulator makes that unobservable: until the write is durable the server gets no input,
 * its later messages wait, and a commit that counts the write is not shown. A crash meanwhile is a
 * crash inside the write.
 */
import type { Effect, PeerMessage, PeerView, WriteToken } from '../../contract/peer.ts';
import { isWrite, type Write } from '../node/disk.ts';
import type { Node } from '../node/node.ts';

/**
 * Blocks `node` if the step has a write, and returns the effects to execute now. `before` is the
 * view before the step, or null at a start. It may replace `node.view`.
 */
export function block<S, M extends PeerMessage>(
  node: Node<S, M>,
  before: PeerView | null,
  given: readonly Effect<M>[],
): readonly Effect<M>[] {
  const all = node.deferred.length === 0 ? given : [...node.deferred, ...given];
  if (all !== given) node.deferred = [];
  if (!all.some(blocks)) return all;
  const isHidden = hidesCommit(node, before);
  const effects = deferReplies(node, isHidden ? deferAfterCommit(node, all) : all);
  // With files, the commit may not need the write, so even an earlier message may announce it.
  const ordered = isHidden && node.disk.hasFiles ? sendsAfterWrites(effects) : effects;
  return ordered.map((effect) => {
    if (blocks(effect)) node.blockedOn = effect.token;
    const waits = effect?.type === 'send' && effect.requires < node.blockedOn;
    return waits ? { ...effect, requires: node.blockedOn } : effect;
  });
}

/** Moves the sends that precede the last blocking write to just after it, so that they wait for it. */
function sendsAfterWrites<M extends PeerMessage>(effects: readonly Effect<M>[]): Effect<M>[] {
  const end = effects.findLastIndex(blocks) + 1;
  const early = effects.slice(0, end);
  const sends = early.filter(({ type }) => type === 'send');
  return [...early.filter(({ type }) => type !== 'send'), ...sends, ...effects.slice(end)];
}

/**
 * Keeps the entries that a leader is still writing out of its own match index and its commit index.
 * Returns whether it had committed any.
 */
function hidesCommit(node: Node, before: PeerView | null): boolean {
  const { view, disk, id } = node;
  if (view.role !== 'leader') return false;
  const { snapshotIndex } = disk.log;
  // Any entry in the memory of a class with files may be among those that it is writing.
  const lastIndex = disk.hasFiles ? 0 : disk.log.lastIndex;
  const own = view.progress?.[id] ?? null;
  if (own !== null && own.matchIndex > lastIndex && !disk.isOpaque) {
    const progress = view.progress!.with(id, { ...own, matchIndex: lastIndex });
    node.view = withMembers(view, { progress });
  }
  const commitIndex = before?.commitIndex ?? snapshotIndex;
  if (view.commitIndex <= Math.max(commitIndex, lastIndex)) return false;
  node.view = withMembers(node.view, { commitIndex, hiddenCommit: view.commitIndex });
  return true;
}

/** Defers the effects that rest on a hidden commit, and returns the others. */
function deferAfterCommit<S, M extends PeerMessage>(
  node: Node<S, M>,
  effects: readonly Effect<M>[],
): readonly Effect<M>[] {
  const firstWrite = effects.findIndex(blocks);
  const snapshot = effects.findIndex(
    (each, at) => at > firstWrite && each?.type === 'saveSnapshot',
  );
  const isDeferred = (effect: Effect, at: number): boolean =>
    effect?.type === 'apply' ||
    effect?.type === 'applySnapshot' ||
    (snapshot >= 0 && at >= snapshot);
  node.deferred = effects.filter(isDeferred);
  return effects.filter((effect, at) => !isDeferred(effect, at));
}

/** Defers what the server tells the application, which is blocked too. Returns the other effects. */
function deferReplies<S, M extends PeerMessage>(
  node: Node<S, M>,
  effects: readonly Effect<M>[],
): readonly Effect<M>[] {
  if (!effects.some(isReply)) return effects;
  const replies = effects.filter(isReply).map((effect) => ({ ...effect, isDeferred: true }));
  node.deferred = [...node.deferred, ...replies];
  return effects.filter((effect) => !isReply(effect));
}

function isReply(effect: Effect): boolean {
  return effect?.type === 'callReturned' || effect?.type === 'storeApplied';
}

/**
 * Splits a step's effects at each send that follows a blocking write. Each part is one request to
 * the disk, so that a message leaves before the writes that follow it are durable. Each
 * asynchronous system call has a request of its own.
 */
export function diskRequests<M extends PeerMessage>(
  effects: readonly Effect<M>[],
): { readonly writes: readonly Write[]; readonly token: WriteToken }[] {
  const parts: Write[][] = [[]];
  for (const effect of effects) {
    const part = parts.at(-1)!;
    if (effect?.type === 'send' && part.some(blocks)) parts.push([]);
    else if (effect?.type === 'saveBlob' && effect.file?.after === null) parts.push([effect], []);
    else if (effect?.type !== undefined && isWrite(effect)) part.push(effect);
  }
  return parts
    .filter((writes) => writes.length > 0)
    .map((writes) => ({ writes, token: writes.at(-1)!.token }));
}

/** Malformed effects are reported when they are executed. */
export function blocks(effect: Effect): effect is Write {
  return effect?.type !== undefined && isWrite(effect) && effect.background !== true;
}

/** A view may be an instance with getters, which a spread would lose. */
function withMembers(view: PeerView, members: Partial<PeerView>): PeerView {
  const { role, term, votedFor, leader, commitIndex, lastApplied, log, progress } = view;
  const { configuration, preCandidate, tickLease } = view;
  const known = { role, term, votedFor, leader, commitIndex, lastApplied, log, progress };
  return { ...view, ...known, configuration, preCandidate, tickLease, ...members };
}
