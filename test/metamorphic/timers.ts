/** Wrappers that change a peer's timers. */
import type { Effect } from '../../contract/index.ts';
import { type AnyPeer, isTimer, layered, meaningOf, setTimer } from './layer.ts';

/** Adds timers that do nothing, and sets them before all others. */
export function withIdleTimers(peer: AnyPeer, count: number): AnyPeer {
  const names = Array.from({ length: count }, (_, i) => `metrics ${i + 1} of ${count}`);
  const periodUs = count * 1_000_000;
  return layered(peer, {
    initial: {},
    beforeStart: ({ effects }) =>
      void effects.push(...names.map((name) => setTimer(name, periodUs))),
    onInput(turn, input) {
      const name = names.find((each) => isTimer(input, each));
      if (name === undefined) turn.step(input);
      else turn.effects.push(setTimer(name, periodUs));
    },
  });
}

const PREFIX = 'my ';

/** Gives every timer another name, and declares its meaning. */
export function withRenamedTimers(peer: AnyPeer): AnyPeer {
  return layered(peer, {
    initial: {},
    members: {
      timer: (name) =>
        name.startsWith(PREFIX) ? meaningOf(peer, name.slice(PREFIX.length)) : null,
    },
    onInput: (turn, input) =>
      turn.step(
        input.type === 'timer' ? { ...input, timer: input.timer.slice(PREFIX.length) } : input,
      ),
    onEffect: ({ effects }, effect) =>
      void effects.push('timer' in effect ? { ...effect, timer: PREFIX + effect.timer } : effect),
  });
}

/** Mentions the timers in the reverse of their usual order, which gives them other slots. */
export function withReorderedTimers(peer: AnyPeer): AnyPeer {
  const names = ['flush', 'transfer', 'quorum', 'heartbeat'];
  return layered(peer, {
    initial: {},
    beforeStart: ({ effects }) =>
      void effects.push(...names.map((timer): Effect => ({ type: 'cancelTimer', timer }))),
  });
}

/** Declares no meaning but `lease` and `tick`, which a correct peer with leases must declare. */
export function withUndeclaredTimers(peer: AnyPeer): AnyPeer {
  return {
    ...peer,
    timer(name) {
      const meaning = meaningOf(peer, name);
      return meaning === 'lease' || meaning === 'tick' ? meaning : null;
    },
  };
}

/** Never cancels its election and heartbeat timers, and ignores them in the wrong role. */
export function withPermanentTimers(peer: AnyPeer): AnyPeer {
  return layered<{ ignored: readonly string[] }>(peer, {
    initial: { ignored: [] },
    onEffect({ own, effects }, effect) {
      if ('timer' in effect) {
        const { timer } = effect;
        own.ignored = own.ignored.filter((name) => name !== timer);
        const meaning = meaningOf(peer, timer);
        if (effect.type === 'cancelTimer' && (meaning === 'election' || meaning === 'heartbeat')) {
          own.ignored = [...own.ignored, timer];
          return;
        }
      }
      effects.push(effect);
    },
    onInput(turn, input) {
      const timer = turn.own.ignored.find((name) => isTimer(input, name));
      if (timer === undefined) turn.step(input);
      else turn.effects.push(setTimer(timer, turn.config.electionTimeoutMaxUs));
    },
  });
}

const TICKS_PER_TIMEOUT = 10;

interface Countdowns {
  /** The ticks until each timer fires. */
  left: Readonly<Record<string, number>>;
}

export interface TickOptions {
  /** Whether leases are counted in ticks too. By default they keep their own timers. */
  readonly countsLeases?: boolean;
}

/** Counts time in ticks of one periodic timer. */
export function withTicks(peer: AnyPeer, { countsLeases = false }: TickOptions = {}): AnyPeer {
  const isLease = (timer: string): boolean => meaningOf(peer, timer) === 'lease';
  const ticked = layered<Countdowns>(peer, {
    initial: { left: {} },
    members: { needs: [...new Set([...(peer.needs ?? []), 'chance' as const])] },
    timers: { tick: 'tick' },
    beforeStart: ({ config, effects }) => void effects.push(setTimer('tick', tickUs(config))),
    onEffect({ config, own, effects }, effect) {
      if (!('timer' in effect) || (isLease(effect.timer) && !countsLeases)) {
        effects.push(effect);
        return;
      }
      const { [effect.timer]: _, ...others } = own.left;
      own.left = others;
      if (effect.type === 'cancelTimer' || effect.maxUs === 0) {
        effects.push(effect);
        return;
      }
      const delayUs = effect.minUs + config.chance!.below(effect.maxUs - effect.minUs + 1);
      // Heartbeats and leases may end early; timeouts must not, and the next tick may be imminent.
      const ticks = delayUs / tickUs(config);
      const mayBeEarly = isLease(effect.timer) || meaningOf(peer, effect.timer) === 'heartbeat';
      own.left = {
        ...others,
        [effect.timer]: mayBeEarly ? Math.floor(ticks) : Math.ceil(ticks) + 1,
      };
      // It may be running without a delay.
      if (meaningOf(peer, effect.timer) === 'election') {
        effects.push({ type: 'cancelTimer', timer: effect.timer });
      }
    },
    onInput(turn, input) {
      if (!isTimer(input, 'tick')) return turn.step(input);
      const { own } = turn;
      turn.effects.push(setTimer('tick', tickUs(turn.config)));
      const left = Object.entries(own.left).map(([name, ticks]) => [name, ticks - 1] as const);
      own.left = Object.fromEntries(left);
      for (const [timer, ticks] of left) {
        // An earlier timer of this tick may have set or cancelled it.
        if (ticks > 0 || own.left[timer] !== ticks) continue;
        const { [timer]: _, ...others } = own.left;
        own.left = others;
        turn.step({ type: 'timer', timer });
      }
    },
  });
  if (!countsLeases) return ticked;
  return {
    ...ticked,
    view: (state) => ({
      ...ticked.view(state),
      tickLease: Object.keys((state as { own: Countdowns }).own.left).some(isLease),
    }),
  };
}

function tickUs({ electionTimeoutMinUs }: { readonly electionTimeoutMinUs: number }): number {
  return Math.ceil(electionTimeoutMinUs / TICKS_PER_TIMEOUT);
}

/** The first server of a new cluster stands for election as it starts. */
export function withCampaignAtStart(peer: AnyPeer): AnyPeer {
  return layered(peer, {
    initial: {},
    afterStart(turn, { term }) {
      const timer = turn.effects.findLast(
        (effect) => effect.type === 'setTimer' && meaningOf(peer, effect.timer) === 'election',
      );
      if (turn.config.id !== 1 || term > 0 || timer?.type !== 'setTimer') return;
      turn.effects.push({ type: 'cancelTimer', timer: timer.timer });
      turn.step({ type: 'timer', timer: timer.timer });
    },
  });
}

/** Has one timer, named `election`, on which a leader sends its heartbeats. */
export function withOneTimer(peer: AnyPeer): AnyPeer {
  return layered(peer, {
    initial: {},
    onInput(turn, input) {
      const isBeat = isTimer(input, 'election') && turn.view().role === 'leader';
      turn.step(isBeat ? { type: 'timer', timer: 'heartbeat' } : input);
    },
    onEffect(turn, effect) {
      if (!('timer' in effect) || !['election', 'heartbeat'].includes(effect.timer))
        return void turn.effects.push(effect);
      const wanted = turn.view().role === 'leader' ? 'heartbeat' : 'election';
      if (effect.timer === wanted) turn.effects.push({ ...effect, timer: 'election' });
    },
  });
}
