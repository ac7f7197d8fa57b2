/** Where the tasks of hosted servers wait at the end of a run that has stalled. */
import { HostedTasks } from '../../lib/hosted-code.ts';
import { peerName } from '../../sim/check/explain.ts';
import { ownState } from '../../sim/peer/mutable/replaying-peer.ts';
import type { Recording } from '../recording.ts';

/** Returns a line for each place, with the servers that wait there. Unusual places come first. */
export function findWaits(recording: Recording): readonly string[] {
  if (!recording.canResume || recording.peer.states !== 'mutable') return [];
  const servers = new Map<string, string[]>();
  for (let id = 1; id <= recording.schedule.config.peers; id++) {
    const { up, state } = recording.touchAt(id, recording.length);
    const own = up ? ownState(state) : null;
    for (const text of own instanceof HostedTasks ? own.waits() : [])
      servers.getOrInsert(text, []).push(peerName(id));
  }
  return [...servers]
    .toSorted(([, a], [, b]) => a.length - b.length)
    .map(([text, names]) => `${names.join(', ')}: ${text}`);
}
