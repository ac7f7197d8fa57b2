/** How a script gets a server past the pre-vote, for peers that ask before they raise their terms. */
import { NONE, type PeerId, type PeerMessage } from '../../../contract/peer.ts';
import type { Moves } from '../../../sim/scheduler/walk/moves.ts';
import type { Step } from './script.ts';
import { newestOn } from './protocol-messages.ts';

/** Whether the newest message from `candidate` to `voter` asks for support in a pre-vote. */
export function isAskedFirst<S, M extends PeerMessage>(
  moves: Moves<S, M>,
  candidate: PeerId,
  voter: PeerId,
): boolean {
  const newest = newestOn(moves, candidate, voter);
  if (newest === undefined) return false;
  return moves.world.peer.meanings[newest.envelope!.kind] === 'pre-vote request';
}

/** Each of the supporters gives its leader up, and answers. */
export function preVote<S, M extends PeerMessage>(
  moves: Moves<S, M>,
  candidate: PeerId,
  supporters: readonly PeerId[],
): Step[] {
  return supporters.flatMap((at): Step[] => [
    ...(moves.node(at).view.leader === NONE ? [] : [{ do: 'timeout', at } as const]),
    { do: 'carry', from: candidate, to: at },
    { do: 'settle', at },
    { do: 'carry', from: at, to: candidate },
  ]);
}
