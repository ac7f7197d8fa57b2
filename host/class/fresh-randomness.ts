/**
 * The random numbers of a step depend only on its input, so a retried request or a duplicated message
 * would get the same ones again. A class that makes identifiers from them would then confuse two calls.
 */
import { mix32 } from '../../sim/random/mix.ts';

/** Varies the random numbers of one incarnation when an input repeats. */
export class FreshRandomness {
  /** How often a step has begun with each word. */
  private readonly uses = new Map<number, number>();
  /** How often the input of the current step came before; -1 until the step draws a word. */
  private repeats = -1;
  private variesAll = false;

  /**
   * Starts a step. Unless it `variesAll`, only the words of `crypto` vary: nearly every class draws a
   * timeout with `Math.random` for each message, and released seeds must keep their runs.
   */
  begin(variesAll: boolean): void {
    this.repeats = -1;
    this.variesAll = variesAll;
  }

  /** Returns the 32-bit word to use in place of `word`. `isSecure` is set for `crypto`. */
  next(word: number, isSecure: boolean): number {
    if (!isSecure && !this.variesAll) return word;
    if (this.repeats < 0) {
      this.repeats = this.uses.get(word) ?? 0;
      this.uses.set(word, this.repeats + 1);
    }
    return this.repeats === 0 ? word : mix32(word, this.repeats) >>> 0;
  }
}
