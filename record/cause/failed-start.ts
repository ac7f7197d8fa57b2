/** Recognises a server that cannot restart from its files, which gets the history of its disk. */
import type { PeerId } from '../../contract/index.ts';
import type { Recording } from '../recording.ts';
import { ownState } from '../../sim/peer/mutable/replaying-peer.ts';

/** Whether the violation is that a class could not restart from its own files. */
export function hasFailedStart(recording: Recording): boolean {
  const { violation, violationAt, peer } = recording;
  if (peer.adapterTraits?.files === undefined || violationAt < 0) return false;
  if (violation!.facts['during'] === 'init') return true;
  // A start that waits for a timer throws in a later step.
  const hasRestarted = (): boolean =>
    recording.events.some(({ crashes }) => crashes.some(({ node }) => node === violation!.peer));
  return (
    violation!.code === 'threw' &&
    !hasRecovered(recording, violation!.peer, violationAt) &&
    hasRestarted()
  );
}

/** Whether a server is up at `position`. The view of a class with files is empty until the class has started. */
export function hasRecovered(recording: Recording, node: PeerId, position: number): boolean {
  const { up, view, state } = recording.touchAt(node, position);
  const traits = recording.peer.adapterTraits;
  if (!up || traits?.files === undefined || view.term > 0) return up;
  return traits.shownBy!(ownState(state)) !== undefined;
}
