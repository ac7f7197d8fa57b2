/** Gives a user's observer the arguments and fields that observers first had. */
import type { Effect, PeerMessage } from '../../contract/index.ts';
import { describeDiscarded, describeNote } from './notes.ts';
import type { SimEvent } from '../../sim/node/events.ts';
import {
  observers,
  type Discarded,
  type Happening,
  type Observer,
} from '../../sim/world/observer.ts';
import { proposalDropped } from '../../contract/deprecated.ts';

/** The old fields are getters, so they do not appear when a happening is compared or serialised. */
class CompatibleHappening<M extends PeerMessage> implements Happening<M> {
  readonly number: number;
  readonly event: SimEvent<M>;
  readonly discarded: Discarded | null;
  readonly #effects: readonly Effect<M>[];

  constructor({ number, event, discarded }: Happening<M>, effects: readonly Effect<M>[]) {
    this.number = number;
    this.event = event;
    this.discarded = discarded;
    this.#effects = effects;
  }

  get note(): string | null {
    return this.discarded === null ? null : describeDiscarded(this.discarded);
  }

  get effects(): readonly Effect<M>[] {
    return this.#effects.map((each) =>
      each.type === 'requestDropped' ? proposalDropped(each.leader) : each,
    );
  }
}

/** The hooks whose parameters have changed. */
interface FormerHooks {
  onSend?(...args: readonly unknown[]): void;
  onNote?(text: unknown): void;
}

const NO_EFFECTS: readonly never[] = [];

/**
 * Wraps `observer` for one run. `onSend` and `onNote` get their old arguments only if the observer
 * is recognisably old: it has `onThrown`, or an `onSend` with more than two parameters.
 */
export function upgradeObserver<M extends PeerMessage>(observer: Observer<M>): Observer<M> {
  let effects: readonly Effect<M>[] = NO_EFFECTS;
  const current: Observer<M> = {
    ...observers([observer]),
    onStep(step): void {
      if (step.input !== null) effects = step.effects;
      observer.onStep?.(step);
    },
    onEvent(happening): void {
      const compatible = new CompatibleHappening(happening, effects);
      effects = NO_EFFECTS;
      observer.onEvent(compatible);
    },
  };
  if (observer.onThrown === undefined && (observer.onSend?.length ?? 0) <= 2) return current;

  const former: FormerHooks = observer;
  let threw = false;
  return {
    ...current,
    onSend({ from, to, message, number }, fate): void {
      former.onSend?.(from, to, message, fate, number);
    },
    onNote(note): void {
      if (note.kind === 'threw') threw = true;
      else former.onNote?.(describeNote(note));
    },
    onEvent(happening): void {
      if (threw) observer.onThrown?.(happening.event);
      else current.onEvent(happening);
      threw = false;
    },
  };
}
