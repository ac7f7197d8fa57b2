/** Macros for requests from outside the cluster: reads, client retries and operator requests. */
import type { PeerId, Command } from '../../../contract/peer.ts';
import { crashAndRestart, exchange, type Director } from './director.ts';
import { elect, reign } from './elections.ts';
import { replicate } from './replications.ts';
import type { Step } from './script.ts';

/** One in this many macros is a read, if the peer handles any. */
export const READS_ONE_IN = 6;

export function isReadable({ moves }: Director): boolean {
  return moves.world.peer.inputs.includes('read');
}

/**
 * Commits a new entry, then reads from a server that may not know of it, preferably a deposed
 * leader.
 */
export function read(director: Director): Step[] {
  const leader = director.newestLeader();
  if (leader === 0) return reign(director);
  const hasLeases = director.moves.node(leader).timers.meanings.includes('lease');
  if (hasLeases && director.oneIn(2)) return overlapLease(director, leader);
  const old = director.oldLeader();
  if (old !== 0) return readAfterCommit(director, leader, old);
  const [successor] = director.some(director.voters(leader), 1);
  if (successor === undefined || director.oneIn(3)) {
    return readAfterCommit(director, leader, director.anyone());
  }
  // The leader commits an entry and is then replaced without noticing.
  const voters = director.voters(successor).filter((id) => id !== leader);
  return [
    ...commitEntry(director, leader, director.voters(leader)),
    ...elect(director, successor, voters),
    ...readAfterCommit(director, successor, leader),
  ];
}

/**
 * A leader obtains a lease, and a successor commits before it expires, either because the servers
 * that granted it restart or because leadership is transferred.
 */
function overlapLease(director: Director, leader: PeerId): Step[] {
  const [successor, ...others] = director.some(director.voters(leader), director.moves.size);
  if (successor === undefined) return [];
  const granting = others.slice(0, director.needed(leader));
  const handsOver = director.moves.world.peer.inputs.includes('transfer') && director.oneIn(2);
  return [
    { do: 'propose', at: leader },
    ...director.round(leader, [successor, ...granting], true),
    // The first round may only complete an earlier request.
    ...renewLease(director, leader, granting),
    ...renewLease(director, leader, granting),
    ...(handsOver ? transferLeadership(leader, successor) : granting.flatMap(crashAndRestart)),
    ...elect(director, successor, granting),
    ...commitEntry(director, successor, granting),
    { do: 'ask', at: leader, for: 'read' },
    { do: 'settle', at: leader },
  ];
}

function renewLease(director: Director, leader: PeerId, granting: readonly PeerId[]): Step[] {
  return [{ do: 'timeout', at: leader }, ...director.round(leader, granting, true)];
}

/** Transfers leadership, so that the successor starts an election. */
function transferLeadership(leader: PeerId, successor: PeerId): Step[] {
  return [
    { do: 'transfer', at: leader, to: successor },
    { do: 'deliverNewest', from: leader, to: successor },
    { do: 'settle', at: successor },
  ];
}

/** Reads from `server` right after `leader` has committed an entry without it. */
function readAfterCommit(director: Director, leader: PeerId, server: PeerId): Step[] {
  const others = director.voters(leader).filter((id) => id !== server);
  const informed = director.some(others, director.needed(leader));
  // The reply to a call counts for its request, even if it comes from a later term.
  const asksAll = director.moves.world.peer.adapterTraits?.isBlocking === true && director.oneIn(2);
  const rest = asksAll ? others : others.filter((id) => !informed.includes(id));
  return [
    ...commitEntry(director, leader, informed),
    { do: 'ask', at: server, for: 'read' },
    ...director.round(server, rest, true),
    { do: 'settle', at: server },
  ];
}

function commitEntry(director: Director, leader: PeerId, followers: readonly PeerId[]): Step[] {
  return [
    { do: 'propose', at: leader },
    ...director.round(leader, director.some(followers, director.needed(leader)), true),
    { do: 'settle', at: leader },
  ];
}

/**
 * The walker does not know what a command does. Among this many, there is probably a write and a
 * read.
 */
const COMMANDS = 4;

/**
 * A client retries commands at a server that knows them only from its snapshot. A second client
 * sends commands before and after the retry, and would observe a repeated execution.
 */
export function retry(director: Director): Step[] {
  const { moves } = director;
  const leader = director.newestLeader();
  // Retries matter only if the peer has a service whose history is checked.
  if (leader === 0 || moves.world.ledger.history === null) return [];
  const voters = director.some(director.voters(leader), director.needed(leader));
  const commandsOf = (client: number): Command[] =>
    Array.from({ length: COMMANDS }, () => moves.offers.reserve(client));
  const repeated = commandsOf(1);
  return [
    ...commitCommands(leader, voters, [...repeated, ...commandsOf(2)]),
    { do: 'capture', at: leader },
    { do: 'settle', at: leader },
    ...crashAndRestart(leader),
    ...elect(director, leader, voters),
    ...commitCommands(leader, voters, [...repeated, ...commandsOf(2)]),
  ];
}

/** Enough rounds to find where the logs match and to send a few batches. */
const ROUNDS = 4;

function commitCommands(
  at: PeerId,
  voters: readonly PeerId[],
  commands: readonly Command[],
): Step[] {
  const steps = commands.map((command): Step => ({ do: 'offer', at, command }));
  steps.push({ do: 'settle', at });
  for (let round = 0; round < ROUNDS; round++) steps.push(...exchange(at, voters));
  steps.push({ do: 'settle', at });
  return steps;
}

/** One in this many macros is an operation, if the peer handles any. */
export const OPERATES_ONE_IN = 3;

/** Whether the peer supports membership changes or leadership transfer. */
export function isOperable({ moves }: Director): boolean {
  const { inputs } = moves.world.peer;
  return inputs.includes('reconfigure') || inputs.includes('transfer');
}

/**
 * Requests a membership change or a transfer, and replicates it to some servers. The leader may
 * then crash or be replaced, leaving the operation half done.
 */
export function operate(director: Director): Step[] {
  const { inputs } = director.moves.world.peer;
  const leader = director.someLeader();
  if (leader === 0) return reign(director);
  const isChange = inputs.includes('reconfigure') && !director.oneIn(4);
  const asked = isChange || !inputs.includes('transfer') ? 'reconfigure' : 'transfer';
  const steps: Step[] = [{ do: 'ask', at: leader, for: asked }];
  if (!director.oneIn(4)) steps.push(...replicate(director, leader));
  if (director.oneIn(4)) steps.push(...crashAndRestart(leader));
  return director.oneIn(2) ? [...steps, ...reign(director)] : steps;
}
