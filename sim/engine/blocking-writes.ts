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
  const effects = all.map((effect) => {
    if (blocks(effect)) node.blockedOn = effect.token;
    const waits = effect?.type === 'send' && effect.requires < node.blockedOn;
    return waits ? { ...effect, requires: node.blockedOn } : effect;
  });
  const { view, disk, id } = node;
  if (view.role !== 'leader') return effects;
  const { lastIndex } = disk.log;
  const own = view.progress?.[id] ?? null;
  if (own !== null && own.matchIndex > lastIndex && !disk.isOpaque) {
    const progress = view.progress!.with(id, { ...own, matchIndex: lastIndex });
    node.view = withMembers(view, { progress });
  }
  const commitIndex = before?.commitIndex ?? disk.log.snapshotIndex;
  if (view.commitIndex <= Math.max(commitIndex, lastIndex)) return effects;
  // The leader has counted an entry that it is still writing.
  node.view = withMembers(node.view, { commitIndex });
  node.deferred = effects.filter(isForService);
  return effects.filter((effect) => !isForService(effect));
}

/**
 * Splits a step's effects at each send that follows a blocking write. Each part is one request to
 * the disk, so that a message leaves before the writes that follow it are durable.
 */
export function diskRequests<M extends PeerMessage>(
  effects: readonly Effect<M>[],
): { readonly writes: readonly Write[]; readonly token: WriteToken }[] {
  const parts: Write[][] = [[]];
  for (const effect of effects) {
    const part = parts.at(-1)!;
    if (effect?.type === 'send' && part.some(blocks)) parts.push([]);
    else if (effect?.type !== undefined && isWrite(effect)) part.push(effect);
  }
  return parts
    .filter((writes) => writes.length > 0)
    .map((writes) => ({ writes, token: writes.at(-1)!.token }));
}

/** Malformed effects are reported when they are executed. */
function blocks(effect: Effect): effect is Write {
  return effect?.type !== undefined && isWrite(effect) && effect.background !== true;
}

function isForService(effect: Effect): boolean {
  return effect?.type === 'apply' || effect?.type === 'applySnapshot';
}

/** A view may be an instance with getters, which a spread would lose. */
function withMembers(view: PeerView, members: Partial<PeerView>): PeerView {
  const { role, term, votedFor, leader, commitIndex, lastApplied, log, progress } = view;
  const { configuration, preCandidate, tickLease } = view;
  const known = { role, term, votedFor, leader, commitIndex, lastApplied, log, progress };
  return { ...view, ...known, configuration, preCandidate, tickLease, ...members };
}
