/**
 * Steers a traffic walk through whole partitions. Random ones rarely last until both sides have done
 * something. In each cycle:
 *
 * 1. A leader is elected and answers a write.
 * 2. An episode starts a few operations and interrupts them, mostly by cutting off the leader.
 * 3. A successor answers a write, and the old leader gets a burst of requests and late messages.
 * 4. The partition heals.
 *
 * Random actions continue throughout.
 */
import type { PeerId, PeerMessage } from '../../../contract/peer.ts';
import type { SimEvent } from '../../../sim/node/events.ts';
import type { Dice } from '../../../sim/scheduler/walk/dice.ts';
import type { Moves } from '../../../sim/scheduler/walk/moves.ts';
import type { Action, Actions, Shape } from './actions.ts';
import type { Delays } from './delays.ts';

type Step =
  | { readonly do: 'act'; readonly action: Action; readonly at: PeerId }
  | { readonly do: 'partition'; readonly shape: Shape; readonly at: PeerId }
  /** Fires the timers that the episode has started at a server, such as that of a transfer. */
  | { readonly do: 'abort'; readonly at: PeerId; readonly wereRunning: readonly number[] }
  /** Delivers what a server sent while it was mute. `first` is the number of the first message. */
  | { readonly do: 'release'; readonly at: PeerId; readonly first: number };

/** A step that is taken after this many further events, or as soon as the cluster is idle. */
type Planned = Step & { readonly afterEvents: number };

const OPERATIONS: readonly Action[] = [
  'read',
  'read',
  'read',
  'propose',
  'propose',
  'heartbeat',
  'reconfigure',
  'transfer',
  'transfer',
];

const CUT_OFF: readonly Shape[] = ['alone', 'alone', 'halves'];

/** The maximum number of actions in a burst at a deposed leader. */
const MAX_BURST = 20;

export class Cycle {
  private readonly dice: Dice;
  private readonly delays: Delays;
  private readonly actions: Actions;
  /** The remaining steps of the episode, and the number of events since the last one. */
  private episode: readonly Planned[] = [];
  private waited = 0;
  /** The term of the last deposed leader that has had its burst. */
  private burstTerm = 0;

  constructor(dice: Dice, delays: Delays, actions: Actions) {
    this.dice = dice;
    this.delays = delays;
    this.actions = actions;
  }

  get isInEpisode(): boolean {
    return this.episode.length > 0;
  }

  /** Takes the steps of the episode that are due, up to the first that yields an event. */
  continueEpisode<S, M extends PeerMessage>(moves: Moves<S, M>, isIdle: boolean): SimEvent | null {
    const [step, ...rest] = this.episode;
    if (step === undefined || (!isIdle && this.waited++ < step.afterEvents)) return null;
    this.episode = rest;
    this.waited = 0;
    return this.take(moves, step) ?? this.continueEpisode(moves, false);
  }

  private take<S, M extends PeerMessage>(moves: Moves<S, M>, step: Step): SimEvent | null {
    const { actions, delays } = this;
    if (step.do === 'act') return actions.take(moves, step.action, step.at);
    if (step.do === 'partition') {
      actions.partition(moves, step.at, step.shape, false);
      return null;
    }
    const slot =
      step.do === 'abort'
        ? runningTimers(moves, step.at).find((each) => !step.wereRunning.includes(each))
        : undefined;
    if (step.do === 'abort') return slot === undefined ? null : moves.timeout(step.at, slot);
    const event = delays.release(moves, step.at, step.first);
    if (event !== null) this.episode = [{ ...step, afterEvents: 0 }, ...this.episode];
    return event;
  }

  /** Takes the next action of the cycle in an idle cluster. Null if it needs no event. */
  steer<S, M extends PeerMessage>(moves: Moves<S, M>): SimEvent | null {
    const { actions, delays, dice } = this;
    const { ledger, nodes } = moves.world;
    const leaders = nodes.filter(({ up, view }) => up && view.role === 'leader');
    const current = leaders.find(({ view }) => view.term === ledger.newestLeaderTerm);
    if (current === undefined || !delays.reachesQuorum(moves, current.id)) {
      const anyone = 1 + dice.below(moves.size);
      const mayElect = nodes.some(({ id, up }) => up && delays.reachesQuorum(moves, id));
      if (this.oneIn(mayElect ? 100 : 6)) actions.partition(moves, anyone, 'none');
      return moves.restart(anyone) ?? actions.take(moves, 'elect', 0);
    }
    const { id, view, configuration } = current;
    const hasAnswered = view.log.entryAt(ledger.answeredIndex)?.term === view.term;
    if (!hasAnswered && !this.oneIn(30)) {
      return actions.take(moves, this.oneIn(4) ? 'heartbeat' : 'propose', id);
    }
    const deposed = leaders.find((each) => each !== current && each.view.term > this.burstTerm);
    if (deposed !== undefined) {
      this.burstTerm = deposed.view.term;
      actions.beginBurst(deposed.id, MAX_BURST);
      return null;
    }
    if (delays.isPartitioned) {
      // A snapshot now means that the servers that are cut off have to install one.
      if (!this.oneIn(3)) return actions.take(moves, dice.pick(MEANWHILE), id);
      actions.partition(moves, id, 'none');
      return moves.runOut(id, false);
    }
    // With fewer than three voters, the others cannot replace the leader.
    if (configuration.voters.length < 3 && moves.size >= 3 && !this.oneIn(4)) {
      return actions.take(moves, 'reconfigure', id);
    }
    this.episode = this.drawEpisode(moves, id);
    return null;
  }

  private drawEpisode<S, M extends PeerMessage>(moves: Moves<S, M>, at: PeerId): Planned[] {
    const { dice } = this;
    const soon = (): number => dice.below(2 * moves.size + 2);
    const anyone = (): PeerId => 1 + dice.below(moves.size);
    const partition = (shape: Shape, afterEvents: number, server = at): Planned => ({
      do: 'partition',
      shape,
      at: server,
      afterEvents,
    });
    const operations = this.drawOperations(at, 1 + dice.below(3), 4);
    const cut = partition(dice.pick(CUT_OFF), soon());
    switch (dice.pick(['cut', 'follower', 'deaf', 'deaf', 'aborted', 'overlap', 'overlap'])) {
      case 'cut':
        return [...operations, cut];
      case 'follower':
        return [...operations, partition('alone', soon(), anyone())];
      case 'deaf':
        // The others receive the operations, and all their replies stay in flight.
        return [partition('deaf', 0), ...operations, { ...cut, afterEvents: cut.afterEvents + 2 }];
      case 'aborted': {
        const heartbeat: Planned = { do: 'act', action: 'heartbeat', at, afterEvents: Infinity };
        return [
          partition('mute', 0),
          ...operations,
          { do: 'abort', at, wereRunning: runningTimers(moves, at), afterEvents: Infinity },
          partition('none', Infinity),
          heartbeat,
          this.oneIn(3) ? partition('none', Infinity) : { ...cut, afterEvents: Infinity },
          { do: 'release', at, first: moves.world.network.sent, afterEvents: 0 },
        ];
      }
      default:
        // Requests at all servers overlap, while the replies of one server are slow.
        return [
          partition(dice.pick(['none', 'mute', 'deaf']), 0, anyone()),
          { do: 'act', action: 'stall', at: anyone(), afterEvents: 0 },
          ...Array.from({ length: 4 + dice.below(6) }, (): Planned => {
            const action = dice.pick(['propose', 'read', 'read', 'late', 'retry'] as const);
            const server = action === 'propose' || this.oneIn(3) ? at : anyone();
            return { do: 'act', action, at: server, afterEvents: dice.below(moves.size + 2) };
          }),
          partition('none', soon()),
        ];
    }
  }

  private drawOperations(at: PeerId, count: number, maxEvents: number): Planned[] {
    const { actions, dice } = this;
    return Array.from({ length: count }, (): Planned => {
      const drawn = dice.pick(OPERATIONS);
      const action = drawn === 'reconfigure' && !actions.isEnabled(drawn) ? 'propose' : drawn;
      return { do: 'act', action, at, afterEvents: dice.below(maxEvents) };
    });
  }

  private oneIn(n: number): boolean {
    return this.dice.below(n) === 0;
  }

  clone(dice: Dice, delays: Delays, actions: Actions): Cycle {
    return Object.assign(new Cycle(dice, delays, actions), this, { dice, delays, actions });
  }
}

/** What a leader does while some servers are cut off. */
const MEANWHILE: readonly Action[] = ['snapshot', 'snapshot', 'propose', 'propose', 'reconfigure'];

/** The slots of a server's running timers that have no declared meaning. */
function runningTimers(moves: Moves, id: PeerId): number[] {
  const { timers } = moves.node(id);
  const slots = timers.names.map((_, slot) => slot);
  return slots.filter((slot) => timers.isRunning(slot) && timers.meanings[slot] === null);
}
