/**
 * Finds where two runs of one schedule diverge. The schedule determines everything except the
 * output of the code under test, so the first output that differs reveals nondeterminism: a clock,
 * randomness, or state kept between runs.
 */
import type { Effect, PeerId, PeerMessage, PeerView, Us } from '../contract/peer.ts';
import type { Envelope } from '../sim/node/envelope.ts';
import type { Step } from '../sim/node/step.ts';
import { Memento } from '../sim/peer/mutable/replaying-peer.ts';
import type { Observer } from '../sim/world/observer.ts';
import { diff, leafText, type Difference } from './diff.ts';

/** The first difference between two runs, as plain data. */
export interface RunDivergence {
  /** The event number. The servers' first start also counts as 0. */
  readonly event: number;
  readonly server: PeerId;
  /** The type of the server's input, `init`, or `send` for a message sent between two events. */
  readonly input: string;
  /** What differs: `votedFor`, `state.timeoutUs`, `setTimer.minUs`. */
  readonly field: string;
  /** The field's value in each run as text, or null if it had none. */
  readonly first: string | null;
  readonly second: string | null;
}

/** Later outputs are not kept: runs that diverge do so early, and each output retains a state. */
const MAX_OUTPUTS = 50_000;

/** One step of a server and its output. */
interface StepOutput {
  readonly event: number;
  readonly timeUs: Us;
  readonly server: PeerId;
  readonly input: string;
  readonly view: PeerView | null;
  readonly state: unknown;
  readonly effects: readonly Effect[];
}

/**
 * Records the output of every step. Pass it to a simulation as its observer, then {@link attach}
 * the simulation before it runs.
 */
export class OutputLog<M extends PeerMessage = PeerMessage> implements Observer<M> {
  readonly answers: StepOutput[] = [];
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
      // Apart from the view, a memento holds only the means to restore the state.
      state: state instanceof Memento ? null : state,
      effects,
    });
  }

  /** Lab-style servers can send at any time, not only in a step. */
  onSend({ from, to, message }: Envelope<M>): void {
    const effects = [{ type: 'send', to, message, requires: 0 }] as const;
    this.add({ server: from, input: 'send', view: null, state: null, effects });
  }

  onEvent(): void {}

  private add(answer: Omit<StepOutput, 'event' | 'timeUs'>): void {
    if (this.answers.length >= MAX_OUTPUTS) return;
    const { position: event, nowUs: timeUs } = this.world;
    this.answers.push({ event, timeUs, ...answer });
  }
}

/** Returns the first output in which two runs differ, or null if there is none. */
export function compareOutputLogs(first: OutputLog, second: OutputLog): RunDivergence | null {
  for (let i = 0; ; i++) {
    const [a, b] = [first.answers[i], second.answers[i]];
    const either = a ?? b;
    if (either === undefined) return null;
    // An output is missing if the peer threw.
    const found =
      a && b ? compareOutputs(a, b) : { path: 'effects', before: a?.effects, after: b?.effects };
    if (found === null) continue;
    const { event, server, input } = either;
    const { path: field, before, after } = found;
    return { event, server, input, field, first: leafText(before), second: leafText(after) };
  }
}

function compareOutputs(a: StepOutput, b: StepOutput): Difference | null {
  // Only servers that act between events, as in the lab, can differ in time.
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
