/** What clients do in a walk with a plan when they had no answer: they ask again, where that is hardest to recognise. */
import type { Command, PeerId, PeerMessage } from '../../../contract/peer.ts';
import { bounced, exchanged, type Director } from './director.ts';
import { elect } from './elections.ts';
import type { Step } from './script.ts';

/** A walker does not know what a command does. Of so many, one is likely to change something and one to look at it. */
const COMMANDS = 4;

/**
 * A client repeats commands that are in a snapshot by now, at a server that knows them from there alone. Another client works
 * before and after that, and would see a second effect.
 */
export function retry<S, M extends PeerMessage>(director: Director<S, M>): Step[] {
  const { moves } = director;
  const leader = director.newestLeader();
  // It matters only if the cluster does something for its clients.
  if (leader === 0 || moves.world.ledger.history === null) return [];
  const voters = director.some(director.voters(leader), director.needed(leader));
  const commandsOf = (client: number): Command[] =>
    Array.from({ length: COMMANDS }, () => moves.offers.reserve(client));
  const repeated = commandsOf(1);
  return [
    ...committed(leader, voters, [...repeated, ...commandsOf(2)]),
    { do: 'capture', at: leader },
    { do: 'settle', at: leader },
    ...bounced(leader),
    ...elect(director, leader, voters),
    ...committed(leader, voters, [...repeated, ...commandsOf(2)]),
  ];
}

/** Enough to find where the logs agree, and to send some batches. */
const ROUNDS = 4;

function committed(at: PeerId, voters: readonly PeerId[], commands: readonly Command[]): Step[] {
  return [
    ...commands.map((command): Step => ({ do: 'offer', at, command })),
    { do: 'settle', at },
    ...Array.from({ length: ROUNDS }, () => exchanged(at, voters)).flat(),
    { do: 'settle', at },
  ];
}
