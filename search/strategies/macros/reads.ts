/** What clients who read do in a walk with a plan: they ask whoever may not know of the newest state. */
import type { PeerId, PeerMessage } from '../../../contract/peer.ts';
import { bounced, type Director } from './director.ts';
import { elect, reign } from './elections.ts';
import type { Step } from './script.ts';

/** One in this many macros is a read, if the peer handles any. */
export const READS_ONE_IN = 6;

export function isReadable<S, M extends PeerMessage>({ moves }: Director<S, M>): boolean {
  return moves.world.peer.inputs.includes('read');
}

/** Clients are shown something new, and then somebody is asked who may not know of it: best a leader that has been replaced. */
export function read<S, M extends PeerMessage>(director: Director<S, M>): Step[] {
  const leader = director.newestLeader();
  if (leader === 0) return reign(director);
  const hasLeases = director.moves.node(leader).timers.meanings.includes('lease');
  if (hasLeases && director.oneIn(2)) return succeededEarly(director, leader);
  const old = director.oldLeader();
  if (old !== 0) return askedLate(director, leader, old);
  const [successor] = director.some(director.voters(leader), 1);
  if (successor === undefined || director.oneIn(3)) {
    return askedLate(director, leader, director.anyone());
  }
  // It commits something, and is replaced without hearing of it.
  const voters = director.voters(successor).filter((id) => id !== leader);
  return [
    ...committed(director, leader, director.voters(leader)),
    ...elect(director, successor, voters),
    ...askedLate(director, successor, leader),
  ];
}

/**
 * A leader gets a lease, and another server commits something while it runs: because those who granted it restart, or because the
 * leader hands over.
 */
function succeededEarly<S, M extends PeerMessage>(
  director: Director<S, M>,
  leader: PeerId,
): Step[] {
  const [successor, ...others] = director.some(director.voters(leader), director.moves.size);
  if (successor === undefined) return [];
  const granting = others.slice(0, director.needed(leader));
  const handsOver = director.moves.world.peer.inputs.includes('transfer') && director.oneIn(2);
  return [
    { do: 'propose', at: leader },
    ...director.round(leader, [successor, ...granting], true),
    // The first round may only settle what the leader asked for long ago.
    ...renewed(director, leader, granting),
    ...renewed(director, leader, granting),
    ...(handsOver ? handedOver(leader, successor) : granting.flatMap(bounced)),
    ...elect(director, successor, granting),
    ...committed(director, successor, granting),
    { do: 'ask', at: leader, for: 'read' },
    { do: 'settle', at: leader },
  ];
}

function renewed<S, M extends PeerMessage>(
  director: Director<S, M>,
  leader: PeerId,
  granting: readonly PeerId[],
): Step[] {
  return [{ do: 'timeout', at: leader }, ...director.round(leader, granting, true)];
}

/** The successor stands for election. */
function handedOver(leader: PeerId, successor: PeerId): Step[] {
  return [
    { do: 'transfer', at: leader, to: successor },
    { do: 'carry', from: leader, to: successor },
    { do: 'settle', at: successor },
  ];
}

/** A client asks `server`, right after `leader` has shown another one what it committed without that server. */
function askedLate<S, M extends PeerMessage>(
  director: Director<S, M>,
  leader: PeerId,
  server: PeerId,
): Step[] {
  const others = director.voters(leader).filter((id) => id !== server);
  const informed = director.some(others, director.needed(leader));
  const rest = others.filter((id) => !informed.includes(id));
  return [
    ...committed(director, leader, informed),
    { do: 'ask', at: server, for: 'read' },
    ...director.round(server, rest, true),
    { do: 'settle', at: server },
  ];
}

function committed<S, M extends PeerMessage>(
  director: Director<S, M>,
  leader: PeerId,
  followers: readonly PeerId[],
): Step[] {
  return [
    { do: 'propose', at: leader },
    ...director.round(leader, director.some(followers, director.needed(leader)), true),
    { do: 'settle', at: leader },
  ];
}
