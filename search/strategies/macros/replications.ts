/** Macros that replicate and compact logs. */
import { crashAndRestart, burst, exchange, type Director } from './director.ts';
import { late } from './disorder.ts';
import { elect } from './elections.ts';
import type { Step } from './script.ts';

/** A leader replicates to some followers. */
export function replicate(director: Director, leader = director.someLeader()): Step[] {
  const { dice, moves } = director;
  if (leader === 0) return [];
  const followers = director.some(director.others(leader), 1 + dice.below(moves.size - 1 || 1));
  const steps: Step[] = [];
  const answered = director.answers();
  for (let round = dice.below(4); round >= 0; round--) {
    steps.push(director.triggerSend(leader));
    steps.push(...director.round(leader, followers, answered));
  }
  return steps;
}

/**
 * A leader's entries are on the disks of some followers before they are on its own, and then it
 * crashes.
 */
export function hasty(director: Director): Step[] {
  const leader = director.someLeader();
  if (leader === 0) return [];
  const needed = director.needed(leader);
  const followers = director.some(director.voters(leader), needed);
  return [
    { do: 'settle', at: leader },
    ...burst(leader, 1 + director.dice.below(2)),
    { do: 'flush', at: leader },
    ...exchange(leader, followers),
    ...crashAndRestart(leader),
  ];
}

/**
 * A follower learns of a new leader only from its entries, restarts as soon as it has them, and
 * then hears from the previous leader. This needs five servers, so that the election can do without
 * the follower's vote.
 */
export function relapse(director: Director): Step[] {
  const leader = director.newestLeader();
  if (leader === 0) return [];
  const needed = director.needed(leader);
  const [successor, follower, ...others] = director.some(
    director.voters(leader),
    director.moves.size,
  );
  if (successor === undefined || follower === undefined || others.length < needed) return [];
  const round = director.round(leader, [follower], true);
  return [
    ...elect(director, successor, others),
    { do: 'propose', at: successor },
    ...director.round(successor, [follower, ...others.slice(0, needed - 1)], true),
    ...crashAndRestart(follower),
    { do: 'propose', at: leader },
    ...round,
    ...round,
  ];
}

/**
 * A deposed leader keeps replicating to a server that may know or may have forgotten its successor.
 */
export function revenant(director: Director): Step[] {
  const leader = director.oldLeader();
  if (leader === 0) return [];
  const followers = director.some(director.others(leader), 1);
  const steps: Step[] = director.oneIn(2) ? followers.flatMap(crashAndRestart) : [];
  if (director.oneIn(3)) {
    // The old leader hears from its successor just before a client proposes a command.
    const successor = director.newestLeader();
    steps.push({ do: 'timeout', at: successor }, { do: 'flush', at: successor });
    steps.push({ do: 'deliverNewest', from: successor, to: leader }, { do: 'propose', at: leader });
  } else steps.push(director.triggerSend(leader));
  for (let i = 0; i < 3; i++) steps.push(...director.round(leader, followers, true));
  return steps;
}

/** A server compacts entries that others may still need; then an old message may reach it. */
export function compact(director: Director): Step[] {
  const leader = director.someLeader();
  const at = leader === 0 || director.oneIn(2) ? director.anyone() : leader;
  const steps: Step[] = director.oneIn(2) ? [{ do: 'settle', at }] : [];
  steps.push({ do: 'capture', at });
  if (at === leader) return [...steps, ...replicate(director, at)];
  return director.oneIn(2) ? steps : [...steps, { do: 'settle', at }, ...late(director, at, 2)];
}

/**
 * A leader commits with a majority, compacts its log, and sends a snapshot to the server left
 * behind. Other messages between the two arrive before or after it.
 */
export function overtake(director: Director): Step[] {
  const { dice, moves } = director;
  const leader = director.someLeader();
  const [laggard, ...others] = director.some(director.others(leader), moves.size);
  if (leader === 0 || laggard === undefined) return [];
  const voters = director.voters(leader);
  const majority = others.filter((id) => voters.includes(id)).slice(0, director.needed(leader));
  const steps: Step[] = [];
  for (let turn = dice.below(2); turn >= 0; turn--) {
    steps.push(...burst(leader, 1 + dice.below(2)), ...director.round(leader, majority, true));
    steps.push({ do: 'timeout', at: leader }, ...director.round(leader, majority, true));
    if (director.oneIn(2)) {
      // The lagging server may get an entry that no other follower has. Its reply stays in flight.
      if (director.oneIn(2)) steps.push({ do: 'propose', at: leader }, { do: 'flush', at: leader });
      steps.push({ do: 'deliverNewest', from: leader, to: laggard }, { do: 'settle', at: laggard });
    }
    steps.push({ do: 'capture', at: leader }, { do: 'settle', at: leader });
    steps.push(director.triggerSend(leader));
    // A leader sends a snapshot again when it has waited for a while.
    const beats = director.oneIn(2) ? 0 : 4;
    for (let i = 0; i < beats; i++) steps.push({ do: 'timeout', at: leader });
    steps.push({ do: 'settle', at: leader });
  }
  for (let i = dice.below(8); i >= 0; i--) {
    const [from, to] = director.oneIn(4) ? [laggard, leader] : [leader, laggard];
    steps.push({ do: 'deliverRandom', from, to }, { do: 'settle', at: to });
  }
  return steps;
}
