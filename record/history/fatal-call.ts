/** A step runs past its blocking calls, but a crash during one of them means that the rest never happened. */
import type { PeerId } from '../../contract/peer.ts';
import { blocks } from '../../sim/engine/blocking-writes.ts';
import type { Recording } from '../recording.ts';
import { keyOfEffect } from './keys.ts';

/** Returns the key of the call in `event` from which `node` never returned, or undefined if the step ended. */
export function fatalCall(recording: Recording, node: PeerId, event: number): string | undefined {
  const calls = recording.effectsOf(node, event).filter(blocks);
  const last = calls.at(-1);
  if (last === undefined) return undefined;
  for (const number of recording.historyOf(node).filter((each) => each >= event)) {
    const { name, happened, crashes } = recording.events[number]!;
    const hasReturned =
      name === 'refused' || (name === 'persisted' && happened.ordinal >= last.token);
    if (number > event && hasReturned) return undefined;
    if (!crashes.some((each) => each.node === node)) continue;
    if (!recording.peer.design.includes('blocking-writes')) return undefined;
    const begun =
      recording
        .touchAt(node, number + 1)
        .files?.crashes()
        .at(-1) ?? [];
    const unfinished = calls.find(
      (each) =>
        each.type === 'saveBlob' &&
        each.file !== undefined &&
        !begun.some(
          ({ call, isInterrupted }) => call === each.file!.call && isInterrupted !== true,
        ),
    );
    // Without files, it is only certain that the last call has not returned.
    return keyOfEffect(unfinished ?? last, recording.peer);
  }
  return undefined;
}
