/** Chooses who takes part in a macro, and composes the short exchanges that macros consist of. */
import type { PeerId, PeerMessage } from '../../../contract/peer.ts';
import { newestLeader } from '../../../sim/check/liveness/liveness.ts';
import { threshold } from '../../../sim/random/choose.ts';
import { electorateOf } from '../../../sim/check/quorum.ts';
import { serverIds } from '../../../sim/schedule/bootstrap.ts';
import type { Dice } from '../../../sim/scheduler/walk/dice.ts';
import type { Moves } from '../../../sim/scheduler/walk/moves.ts';
import { removeAt } from '../../../lib/arrays.ts';
import type { Step } from './script.ts';

/** The probabilities that shape the exchanges of one walk. */
export interface Habits {
  /** The probability that replies are not delivered. */
  readonly unansweredPpm: number;
  /** The probability that writes stay pending or are lost in a crash. */
  readonly unwrittenPpm: number;
  /** The preferred candidates. */
  readonly cast: readonly PeerId[];
}

export class Director<S = unknown, M extends PeerMessage = PeerMessage> {
  readonly moves: Moves<S, M>;
  readonly dice: Dice;
  readonly cast: readonly PeerId[];
  private readonly unansweredLimit: number;
  private readonly unwrittenLimit: number;

  constructor(moves: Moves<S, M>, dice: Dice, habits: Habits) {
    this.moves = moves;
    this.dice = dice;
    this.cast = habits.cast;
    this.unansweredLimit = threshold(habits.unansweredPpm);
    this.unwrittenLimit = threshold(habits.unwrittenPpm);
  }

  /** True once in `n` times. */
  oneIn(n: number): boolean {
    return this.dice.below(n) === 0;
  }

  anyone(): PeerId {
    return 1 + this.dice.below(this.moves.size);
  }

  /** All servers but `id`. */
  others(id: PeerId): PeerId[] {
    const ids: PeerId[] = [];
    for (let other = 1; other <= this.moves.size; other++) if (other !== id) ids.push(other);
    return ids;
  }

  /** All servers but `id` whose votes count at `id`. */
  voters(id: PeerId): PeerId[] {
    return electorateOf(this.moves.node(id).configuration).filter((voter) => voter !== id);
  }

  /** Returns the number of votes that a server needs besides its own. */
  needed(id: PeerId): number {
    return electorateOf(this.moves.node(id).configuration).length >> 1;
  }

  /** Returns up to `count` of the servers, in random order. */
  some(servers: readonly PeerId[], count: number): PeerId[] {
    const rest = servers.slice();
    const chosen: PeerId[] = [];
    while (chosen.length < count && rest.length > 0) {
      const place = this.dice.below(rest.length);
      chosen.push(rest[place]!);
      removeAt(rest, place);
    }
    return chosen;
  }

  /** The leader of the highest term; 0 if there is none. */
  newestLeader(): PeerId {
    const { nodes, size } = this.moves.world;
    return newestLeader(serverIds(size), (id) => (nodes[id]!.up ? nodes[id]!.view : null));
  }

  /** A leader that does not know of its successor; 0 if there is none. */
  oldLeader(): PeerId {
    const { newestLeaderTerm } = this.moves.world.ledger;
    const first = this.dice.below(this.moves.size);
    for (let i = 0; i < this.moves.size; i++) {
      const id = 1 + ((first + i) % this.moves.size);
      const { up, view } = this.moves.node(id);
      if (up && view.role === 'leader' && view.term < newestLeaderTerm) return id;
    }
    return 0;
  }

  /** Returns a leader, usually the newest, or 0 if there is none. */
  someLeader(): PeerId {
    return (this.oneIn(4) ? this.oldLeader() : 0) || this.newestLeader();
  }

  /** Randomly decides whether replies are delivered. */
  answers(): boolean {
    return !this.dice.happens(this.unansweredLimit);
  }

  /** Appends steps in which a server's writes complete, stay pending, or are lost in a crash. */
  private appendWrites(steps: Step[], at: PeerId): void {
    if (!this.dice.happens(this.unwrittenLimit)) steps.push({ do: 'settle', at });
    else if (this.oneIn(3)) steps.push({ do: 'crash', at }, { do: 'restart', at });
  }

  /** Gives a leader a reason to send: a command, or its heartbeat timer. */
  triggerSend(leader: PeerId): Step {
    return { do: this.oneIn(2) ? 'propose' : 'timeout', at: leader };
  }

  /** Delivers a leader's messages to its followers, and their replies if `answered` is set. */
  round(leader: PeerId, followers: readonly PeerId[], answered: boolean): Step[] {
    const steps: Step[] = [{ do: 'flush', at: leader }];
    this.appendWrites(steps, leader);
    for (const follower of followers) {
      steps.push({ do: 'deliverNewest', from: leader, to: follower });
      this.appendWrites(steps, follower);
      if (answered) steps.push({ do: 'deliverNewest', from: follower, to: leader });
    }
    if (answered) this.appendWrites(steps, leader);
    return steps;
  }

  /** Restarts those of the servers that are down. */
  restartDown(servers: readonly PeerId[]): Step[] {
    const steps: Step[] = [];
    for (const at of servers) if (!this.moves.node(at).up) steps.push({ do: 'restart', at });
    return steps;
  }

  /** Deposes any leader among the servers. */
  deposeLeaders(servers: readonly PeerId[]): Step[] {
    const steps: Step[] = [];
    for (const at of servers) {
      const { up, view } = this.moves.node(at);
      if (up && view.role === 'leader') steps.push(...crashAndRestart(at));
    }
    return steps;
  }
}

/** A server crashes and restarts at once. */
export function crashAndRestart(at: PeerId): Step[] {
  return [
    { do: 'crash', at },
    { do: 'restart', at },
  ];
}

/** Each of the others in turn gets a message from `from`, finishes its writes, and answers. */
export function exchange(from: PeerId, others: readonly PeerId[]): Step[] {
  const steps: Step[] = [];
  for (const at of others) {
    steps.push(
      { do: 'deliverNewest', from, to: at },
      { do: 'settle', at },
      { do: 'deliverNewest', from: at, to: from },
    );
  }
  return steps;
}

/** Clients propose this many commands. */
export function burst(at: PeerId, count: number): Step[] {
  const steps: Step[] = [];
  for (let i = 0; i < count; i++) steps.push({ do: 'propose', at });
  return steps;
}
