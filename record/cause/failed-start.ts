/** Recognises a server that cannot restart from its files, which gets the history of its disk. */
import type { Recording } from '../recording.ts';

/** Whether the violation is that a class could not restart from its own files. */
export function hasFailedStart({ violation, violationAt, peer }: Recording): boolean {
  const hasFiles = peer.adapterTraits?.files !== undefined;
  return hasFiles && violationAt >= 0 && violation!.facts['during'] === 'init';
}
