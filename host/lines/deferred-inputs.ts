/**
 * Most ticks and completed writes have no effect, and asking a process costs far more than handling
 * them. A program may therefore announce that the next ones will be quiet. The host answers those
 * itself, and delivers them with the next line.
 */
import type { AnyInput, Chance, Effect } from '../../contract/index.ts';
import type { Reply } from './reply.ts';
import { isTick, TICK } from './ticks.ts';

const NO_EFFECTS: readonly Effect[] = [];

/** The state of a {@link DeferredInputs} as plain data. */
export interface Deferral {
  /** The number of ticks that may still be deferred. */
  quietTicks: number;
  quietWrites: boolean;
  /** The `setTimer` of the last tick that the program answered; null if it had none. */
  tickEffects: readonly Effect[] | null;
  /** The `random` of each deferred tick, separated by commas. */
  randoms: string;
  /** The token of the last deferred `persisted`, or 0. */
  token: number;
}

export class DeferredInputs {
  readonly #state: Deferral = {
    quietTicks: 0,
    quietWrites: false,
    tickEffects: null,
    randoms: '',
    token: 0,
  };

  /** Defers `input` and returns its effects. Returns null if it must be sent. */
  defer(input: AnyInput, chance: Chance): readonly Effect[] | null {
    const state = this.#state;
    if (input.type === 'persisted' && state.quietWrites) {
      state.token = input.token;
      return NO_EFFECTS;
    }
    if (state.quietTicks === 0 || state.tickEffects === null || !isTick(input)) return null;
    state.quietTicks--;
    state.randoms += `${state.randoms === '' ? '' : ','}${chance.word()}`;
    return state.tickEffects;
  }

  /** Removes the deferred inputs, and returns them as fields of a line, each after a comma. */
  take(): string {
    const state = this.#state;
    const ticks = state.randoms === '' ? '' : `,"deferredTicks":[${state.randoms}]`;
    const token = state.token === 0 ? '' : `,"deferredToken":${state.token}`;
    state.randoms = '';
    state.token = 0;
    return ticks + token;
  }

  /** Notes the reply to `input`, which is null for `init`, and all effects of its step. */
  follow(input: AnyInput | null, reply: Reply, effects: readonly Effect[]): void {
    const { quietTicks = 0, quietWrites = false } = reply;
    const state = this.#state;
    state.quietTicks = quietTicks;
    state.quietWrites = quietWrites;
    if (input === null || !isTick(input)) return;
    const next = effects.findLast((each) => 'timer' in each && each.timer === TICK);
    state.tickEffects = next?.type === 'setTimer' ? [next] : null;
  }

  save(): Readonly<Deferral> {
    return { ...this.#state };
  }

  restore(saved: Readonly<Deferral>): void {
    Object.assign(this.#state, saved);
  }
}
