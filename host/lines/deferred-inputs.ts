/**
 * Most ticks and completed writes have no effect, and asking a process costs far more than handling
 * them. A program may therefore announce that the next ones will be quiet. The host answers those
 * itself, and delivers them with the next line.
 */
import type { AnyInput, Chance, Effect } from '../../contract/index.ts';
import type { Reply } from './reply.ts';
import { isTick, TICK } from './ticks.ts';

const NO_EFFECTS: readonly Effect[] = [];

/** A mirror saves it with a shallow copy of its fields. */
export class DeferredInputs {
  /** The number of ticks that may still be deferred. */
  private quietTicks = 0;
  private quietWrites = false;
  /** The `setTimer` of the last tick that the program answered; null if it had none. */
  private tickEffects: readonly Effect[] | null = null;
  /** The `random` of each deferred tick, separated by commas. */
  private randoms = '';
  /** The token of the last deferred `persisted`, or 0. */
  private token = 0;

  /** Defers `input` and returns its effects. Returns null if it must be sent. */
  defer(input: AnyInput, chance: Chance): readonly Effect[] | null {
    if (input.type === 'persisted' && this.quietWrites) {
      this.token = input.token;
      return NO_EFFECTS;
    }
    if (this.quietTicks === 0 || this.tickEffects === null || !isTick(input)) return null;
    this.quietTicks--;
    this.randoms += `${this.randoms === '' ? '' : ','}${chance.word()}`;
    return this.tickEffects;
  }

  /** Removes the deferred inputs, and returns them as fields of a line, each after a comma. */
  take(): string {
    const ticks = this.randoms === '' ? '' : `,"deferredTicks":[${this.randoms}]`;
    const token = this.token === 0 ? '' : `,"deferredToken":${this.token}`;
    this.randoms = '';
    this.token = 0;
    return ticks + token;
  }

  /** Notes the reply to `input`, which is null for `init`, and all effects of its step. */
  follow(input: AnyInput | null, reply: Reply, effects: readonly Effect[]): void {
    const { quietTicks = 0, quietWrites = false } = reply;
    this.quietTicks = quietTicks;
    this.quietWrites = quietWrites;
    if (input === null || !isTick(input)) return;
    const next = effects.findLast((each) => 'timer' in each && each.timer === TICK);
    this.tickEffects = next?.type === 'setTimer' ? [next] : null;
  }
}
