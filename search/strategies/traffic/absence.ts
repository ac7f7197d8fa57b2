/**
 * The script in which one server is away while a leader takes commands, and then catches up. With
 * thousands of commands it reaches the code behind realistic constants, such as the size of a batch
 * or a cache, or the distance between snapshots.
 */
import type { PeerId } from '../../../contract/peer.ts';
import { withCommands } from '../../../sim/check/long-log.ts';
import {
  act,
  currentLeader,
  elect,
  endStalls,
  endWalk,
  filterBy,
  isolate,
  reconnect,
  releaseLate,
  restart,
  some,
  timeOut,
  withLeader,
  type Context,
  type Step,
} from './script.ts';

/** The commands that a leader gets before any of its messages arrives. */
const BURST = 20;

const WAYS = ['cut off', 'down'] as const;

/** The most commands for a leader that is cut off. None of them is ever answered. */
const MAX_UNCOMMITTED = 300;

/**
 * Some leaders send their whole backlog with every command, which takes quadratic time and memory.
 * Once the messages to the absent server have carried this many items, it catches up whenever it
 * lacks more than a few bursts, and then leaves again. Until then, such a leader's backlog grows to
 * over 300 entries, or in the longest runs to over 1,024.
 */
function allowanceFor(commands: number): number {
  return commands < 2_000 ? 60_000 : 600_000;
}

const SHORT_BACKLOG = 3 * BURST;

/** The most heartbeats with which a server is helped to catch up. */
const MAX_HEARTBEATS = 50;

/**
 * A server misses `commands` commands, or fewer if the leader compacts them away before. Then it
 * returns, or with `endsWalk` is left to the recovery.
 */
export function absence(commands: number, endsWalk = false): Step {
  return withLeader((context, leader, others) => {
    const { dice } = context;
    const how = dice.pick(commands > MAX_UNCOMMITTED ? WAYS : [...WAYS, 'deposed', 'deposed']);
    const absent = how === 'deposed' ? leader : dice.pick(others);
    const leave = how === 'down' ? act('crash', absent) : isolate(absent);
    const successor = dice.pick(others.filter((id) => id !== absent));
    // Without a successor, a deposed leader's long log would win, and nothing be overwritten.
    const isReplaced = how === 'deposed' || dice.below(3) === 0;
    return [
      leave,
      fill(leader, absent, commands, leave, allowanceFor(commands)),
      ...(isReplaced
        ? [elect(successor, null, some(context, 1, 3, [act('propose', successor)]))]
        : []),
      endsWalk ? endWalk : comeHome(absent, dice.below(4) < (how === 'deposed' ? 1 : 3)),
    ];
  });
}

const offerSnapshot: Step = (context) => [act('snapshot', currentLeader(context))];

function snapshotIndexOf(context: Context): number {
  return context.moves.node(currentLeader(context)).view.log.snapshotIndex;
}

/**
 * A leader that has compacted its log is made to do so again. It gets one burst of commands, and if that
 * is too little, as many as its first snapshot holds.
 */
export const secondSnapshot: Step = withLeader(() => [
  offerSnapshot,
  (context) => {
    const first = snapshotIndexOf(context);
    const extendBy =
      (commands: number): Step =>
      (later) =>
        snapshotIndexOf(later) > first ? null : [absence(commands), offerSnapshot];
    return first === 0 ? null : [extendBy(BURST), extendBy(first + BURST)];
  },
]);

/**
 * Gives `leader` commands in bursts. `leave` sends the absent server away again, and `allowance` is what
 * is left of {@link allowanceFor}.
 */
function fill(leader: PeerId, absent: PeerId, left: number, leave: Step, allowance: number): Step {
  return (context) => {
    const { moves, script } = context;
    const [own, behind] = [moves.node(leader).view.log, moves.node(absent).view.log];
    // A server that needs a snapshot needs no more than that later.
    const isCompacted = own.snapshotIndex > behind.lastIndex;
    const { ledger } = moves.world;
    const canCommit = absent !== leader;
    if (ledger.longLog !== null && (isCompacted || !canCommit))
      ledger.longLog = { ...ledger.longLog, planned: 0 };
    if (left <= 0 || isCompacted || currentLeader(context) !== leader) return null;
    const count = Math.min(left, BURST);
    if (ledger.longLog !== null) {
      ledger.longLog = withCommands(ledger.longLog, canCommit ? count : 0, own.lastIndex);
      if (ledger.longLog.stoppedAt > 0) return null;
    }
    const isCostly = allowance < 0 && own.lastIndex - behind.lastIndex > SHORT_BACKLOG;
    script.isInBurst = true;
    return [
      ...Array.from({ length: count }, () => act('propose', leader)),
      (later) => {
        const missed = later.moves.loseAllButNewest(leader, absent);
        const items = missed.reduce((sum, { envelope }) => sum + sizeOf(envelope!.message), 0);
        return [
          endBurst(leader),
          ...(isCostly ? [reconnect, restart(absent), catchUp(absent), leave] : []),
          fill(leader, absent, left - BURST, leave, allowance - items),
        ];
      },
    ];
  };
}

/** Most messages of a burst are lost, which saves their events. The leader makes up for them. */
function endBurst(leader: PeerId): Step {
  return ({ moves, script }) => {
    for (let to = 1; to <= moves.size; to++) moves.loseAllButNewest(leader, to);
    return [
      // The burst then commits while a later entry is in the log, which a snapshot must keep.
      ...(script.hasLongTail ? [act('propose', leader)] : []),
      (later) => void (later.script.isInBurst = false),
      heartbeatUnlessCommitted(leader),
    ];
  };
}

function heartbeatUnlessCommitted(leader: PeerId): Step {
  return ({ moves }) => {
    const { commitIndex, log } = moves.node(leader).view;
    return commitIndex === log.lastIndex ? null : [timeOut(leader)];
  };
}

/** Estimates the items in a message of any format: the length of its longest list or text. */
function sizeOf(value: unknown, depth = 4): number {
  if (typeof value === 'string') return value.length >> 5;
  if (typeof value !== 'object' || value === null || depth === 0) return 0;
  if (Array.isArray(value)) return value.length;
  return Object.values(value).reduce<number>(
    (most, each) => Math.max(most, sizeOf(each, depth - 1)),
    0,
  );
}

/**
 * The absent server returns, with `compacts` to a compacted log. While it catches up, clients go on,
 * and some of its messages are late. Its service or its disk may be slow, and the leader may reach
 * nobody else.
 */
function comeHome(absent: PeerId, compacts: boolean): Step {
  return (context) => {
    const { dice } = context;
    const leader = currentLeader(context);
    const [propose, heartbeat] = [act('propose', leader), act('heartbeat', leader)];
    const slow = dice.pick(['slowService', 'slowService', 'slowDisk', null] as const);
    const lateOneIn = dice.pick([2, 3, 6]);
    const isNeeded = dice.below(2) === 0;
    return [
      ...(compacts ? [act('snapshot', leader)] : []),
      restart(absent),
      reconnect,
      ({ delays }) => void (slow !== null && (delays[slow] = absent)),
      filterBy(({ node }, drawn) => {
        if (node === absent) return drawn.below(lateOneIn) === 0 ? 'late' : null;
        return isNeeded && node !== leader ? 'held' : null;
      }),
      heartbeat,
      ...some(context, 2, 6, [heartbeat, propose, propose, act('read', absent)]),
      releaseLate,
      endStalls,
      catchUp(absent),
    ];
  };
}

function catchUp(id: PeerId, heartbeats = MAX_HEARTBEATS): Step {
  return (context) => {
    const { moves } = context;
    const leader = currentLeader(context);
    const gap = moves.node(leader).view.log.lastIndex - moves.node(id).view.log.lastIndex;
    return gap <= BURST || heartbeats === 0 ? null : [timeOut(leader), catchUp(id, heartbeats - 1)];
  };
}
