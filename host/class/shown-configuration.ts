/**
 * Follows the configuration that a class shows, which Configuration Truth compares with its log. A class
 * may change the two on either side of an `await`, so a difference counts only once it has settled.
 */
import type { Configuration } from '../../contract/index.ts';
import { isSameConfiguration } from '../../sim/check/quorum.ts';
import type { LogImage } from '../../sim/node/log-image.ts';
import type { ClassShown } from '../realm/runtime.ts';
import type { Storage } from './storage.ts';

export class ShownConfiguration {
  /** The configuration for the view. It is undefined while the class may be halfway through a change. */
  settled: Configuration | undefined = undefined;
  private readonly storage: Storage;
  private readonly bootstrap: Configuration;
  /** A difference from the log, and the timers that were pending when it arose. */
  private difference: { readonly text: string; readonly timers: readonly object[] } | null = null;

  constructor(storage: Storage, bootstrap: Configuration) {
    this.storage = storage;
    this.bootstrap = bootstrap;
  }

  private get logged(): Configuration {
    const { log } = this.storage;
    return log.configurationAt(log.lastIndex) ?? this.bootstrap;
  }

  /**
   * Returns undefined unless the member has the documented shape, because `show` may also return fields
   * of the class's own. A list that it leaves out is taken from the log.
   */
  parse({ configuration }: ClassShown): Configuration | undefined {
    const { logged } = this;
    const { voters, outgoing = logged.outgoing, learners = logged.learners } = configuration ?? {};
    try {
      const used = this.storage.toConfiguration({ voters, outgoing, learners });
      // A server that waits to be added knows no configuration (dissertation §4.4).
      return used.voters.length === 0 ? undefined : used;
    } catch {
      return undefined;
    }
  }

  /**
   * Ends a step. `log` is the one in memory, and `timers` returns the pending ones with which the class may have
   * postponed a write.
   */
  follow(
    shown: ClassShown,
    log: LogImage,
    isWriting: boolean,
    timers: () => readonly object[],
  ): void {
    const { logged } = this;
    const isWritten = isSameConfiguration(log.configuration ?? this.bootstrap, logged);
    const used = isWritten ? this.parse(shown) : undefined;
    const agrees = used !== undefined && isSameConfiguration(used, logged);
    this.settled = agrees ? logged : undefined;
    if (used === undefined || agrees || isWriting) return void (this.difference = null);
    const [text, pending] = [JSON.stringify([used, logged]), timers()];
    if (this.difference?.text !== text) this.difference = { text, timers: pending };
    if (!this.difference.timers.some((timer) => pending.includes(timer))) this.settled = used;
  }
}
