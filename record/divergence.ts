/**
 * Where two runs of one schedule part. The schedule decides everything but what the code under test answers, so the first
 * answer that differs is where something else decided: a clock, chance, or state kept between runs.
 */
import type { Effect, PeerId, PeerMessage, PeerView, Us } from '../contract/peer.ts';
import type { Envelope } from '../sim/node/envelope.ts';
import type { Step } from '../sim/node/step.ts';
import { Memento } from '../sim/peer/mutable/remembered-peer.ts';
import type { Observer } from '../sim/world/observer.ts';
import { diff, type Difference } from './diff.ts';
import { textOf } from '../sim/node/values.ts';

/** Plain data. */
export interface Parting {
  /** The number of the event; 0 as well for what servers do as they start first. */
  readonly event: number;
  readonly server: PeerId;
  /** What the server was given: the type of an input, or `init`. `send`: a message left between two events. */
  readonly input: string;
  /** What differs: `votedFor`, `state.timeoutUs`, `setTimer.minUs`. */
  readonly field: string;
  /** Its value in the first run and in the second, in words; null: there was none. */
  readonly first: string | null;
  readonly second: string | null;
}

/** Of later ones nothing is kept: runs that differ do so early, and each keeps a state. */
const MOST_ANSWERS = 50_000;

/** What a server did, and with which values. */
interface Answer {
  readonly event: number;
  readonly timeUs: Us;
  readonly server: PeerId;
  readonly input: string;
  readonly view: PeerView | null;
  readonly state: unknown;
  readonly effects: readonly Effect[];
}

/** Pass it to a simulation as its observer, then {@link attach} the simulation before it runs. */
export class AnswerLog<M extends PeerMessage = PeerMessage> implements Observer<M> {
  readonly answers: Answer[] = [];
  private world: { readonly nowUs: Us; readonly position: number } = { nowUs: 0, position: 0 };

  attach(world: { readonly nowUs: Us; readonly position: number }): void {
    this.world = world;
  }

  onStep({ node, input, after, effects }: Step<M>): void {
    const state = 'state' in node ? node.state : null;
    this.add({
      server: node.id,
      input: input?.type ?? 'init',
      view: after,
      // What such a state holds besides the view is how to come back to it.
      state: state instanceof Memento ? null : state,
      effects,
    });
  }

  /** Servers in the lab's own style send whenever they like. */
  onSend({ from, to, message }: Envelope<M>): void {
    const effects = [{ type: 'send', to, message, requires: 0 }] as const;
    this.add({ server: from, input: 'send', view: null, state: null, effects });
  }

  onEvent(): void {}

  private add(answer: Omit<Answer, 'event' | 'timeUs'>): void {
    if (this.answers.length >= MOST_ANSWERS) return;
    const { position: event, nowUs: timeUs } = this.world;
    this.answers.push({ event, timeUs, ...answer });
  }
}

/** The first answer in which two runs differ; null: they have the same ones. */
export function partingOf(first: AnswerLog, second: AnswerLog): Parting | null {
  for (let i = 0; ; i++) {
    const [a, b] = [first.answers[i], second.answers[i]];
    const either = a ?? b;
    if (either === undefined) return null;
    // Whoever threw has not answered.
    const found =
      a && b ? differenceOf(a, b) : { path: 'effects', before: a?.effects, after: b?.effects };
    if (found === null) continue;
    const { event, server, input } = either;
    const { path: field, before, after } = found;
    return { event, server, input, field, first: wordsOf(before), second: wordsOf(after) };
  }
}

function wordsOf(value: unknown): string | null {
  return value === undefined ? null : textOf(value);
}

function differenceOf(a: Answer, b: Answer): Difference | null {
  // Only who acts between events, as in the lab, can do so at another time.
  for (const path of ['timeUs', 'server', 'input'] as const) {
    if (a[path] !== b[path]) return { path, before: a[path], after: b[path] };
  }
  return (
    firstLeaf(a.view, b.view, '') ??
    (a.state === a.view ? null : firstLeaf(a.state, b.state, 'state')) ??
    differentEffect(a.effects, b.effects)
  );
}

function differentEffect(a: readonly Effect[], b: readonly Effect[]): Difference | null {
  for (let i = 0; i < Math.max(a.length, b.length); i++) {
    const type = a[i]?.type;
    if (type === undefined || type !== b[i]?.type) {
      return { path: `effects.${i}`, before: a[i], after: b[i] };
    }
    const leaf = firstLeaf(a[i], b[i], type);
    if (leaf !== null) return leaf;
  }
  return null;
}

function firstLeaf(a: unknown, b: unknown, place: string): Difference | null {
  const [leaf] = diff(a, b, { most: 1 }).leaves;
  if (leaf === undefined) return null;
  const path = [place, leaf.path].filter((part) => part !== '').join('.');
  return { ...leaf, path };
}
