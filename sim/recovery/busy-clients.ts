/** With the extra `busy-clients`, a client keeps asking the servers that cannot serve it. */
import type { PeerId } from '../../contract/peer.ts';
import { longestElectionUs } from '../check/liveness/liveness.ts';
import { commandOf, OPERATOR_CLIENT, requestOf, sequenceOf } from '../node/clients.ts';
import { hasExtra } from '../schedule/config.ts';
import type { World } from '../world/world.ts';
import { intervene } from './intervene.ts';
import { pollIntervalUs } from './recovery-requests.ts';

const CLIENT = OPERATOR_CLIENT - 1;

/** With this many requests in each election timeout, a timer that they restart never fires. */
const REQUESTS = 3;

/** Queues proposals and reads for `servers` until the next poll of the recovery. */
export function keepAsking(world: World, servers: readonly PeerId[]): void {
  const { config, nodes, nowUs, peer, size } = world;
  if (!hasExtra(config, 'busy-clients')) return;
  const gapUs = Math.ceil(longestElectionUs(world) / REQUESTS);
  for (let afterUs = gapUs - (nowUs % gapUs); afterUs <= pollIntervalUs(config); afterUs += gapUs) {
    // The time numbers the requests, in a unit that is never longer than the gap.
    const round = Math.floor((REQUESTS * (nowUs + afterUs)) / config.raft.electionTimeoutMaxUs);
    for (const node of servers.filter((id) => nodes[id]!.up)) {
      const command = commandOf(CLIENT, sequenceOf(2 * (round * size + node)));
      intervene(world, { kind: 'propose', node, command }, afterUs);
      const request = { type: 'read', id: requestOf(command + 1) } as const;
      if (peer.surelyHandles.includes('read'))
        intervene(world, { kind: 'ask', node, request }, afterUs + 1);
    }
  }
}
