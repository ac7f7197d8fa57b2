/**
 * The simulator cannot see a membership change in a log that lies in blobs, so it assumes the initial members.
 * Seeds depend on that assumption, so the recovery drops it only when it is about to fail.
 */
import { isSameConfiguration } from '../check/quorum.ts';
import type { World } from '../world/world.ts';

/** Takes the members from the views from now on, if those differ. Returns whether the finding is therefore void. */
export function adoptShownMembers({ nodes, peer }: World): boolean {
  const { storage = 'log' } = peer;
  // Without a request, other members are a bug, which must not excuse the stall that it causes.
  if (storage === 'log' || !nodes.some(({ wasAskedToChange }) => wasAskedToChange)) return false;
  const differs = nodes.some(
    ({ view, configuration }) =>
      !isSameConfiguration(view.configuration ?? configuration, configuration),
  );
  if (differs) for (const node of nodes) node.storage = storage;
  return differs;
}
