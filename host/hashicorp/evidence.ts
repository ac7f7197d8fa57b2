/** The look-ups in a failing run with which defects.ts recognises the library's known defects. */
import {
  NONE,
  type Effect,
  type PeerId,
  type PeerView,
  type SourceAction,
} from '../../contract/index.ts';
import { resolveReference, type Side } from '../../record/cause/references.ts';
import type { ServerStep, Steps } from '../../record/cause/steps.ts';
import type { CallMessage } from '../goroutines/messages.ts';
import type { Property } from '../../sim/check/violation.ts';

export class Evidence {
  readonly steps: Steps;
  readonly violation: NonNullable<Steps['recording']['violation']>;
  /** The last steps of a run that fails a liveness check; none of any other run. */
  readonly stall: readonly ServerStep[];
  /** The term of each entry that a server has applied, by index. */
  readonly appliedTerms = new Map<number, number>();

  /** The fields of the library's configuration that the user has set. */
  readonly config: Readonly<Record<string, unknown>>;

  constructor(steps: Steps, config: Evidence['config'] = {}) {
    this.config = config;
    const { violation, events } = steps.recording;
    this.steps = steps;
    this.violation = violation!;
    const healed = events.findIndex(({ name }) => name === 'heal');
    // What happens in the last half of the time without faults repeats indefinitely.
    const fromUs = ((events[healed]?.timeUs ?? 0) + (events[steps.end - 1]?.timeUs ?? 0)) / 2;
    const isStalled = violation!.kind === 'liveness';
    this.stall = isStalled ? steps.all.filter(({ event }) => event.timeUs >= fromUs) : [];
    for (const { first, entries } of steps.all.flatMap((step) => effectsOf(step, 'apply'))) {
      for (const [i, { term }] of entries.entries()) this.appliedTerms.getOrInsert(first + i, term);
    }
  }

  /** Whether an event can have caused the violation. A defect that merely occurred explains nothing. */
  mayHaveCaused({ event }: Side): boolean {
    const { steps, violation } = this;
    const { recording, causality } = steps;
    // A finding about a missing event, or about the whole cluster, depends on every server.
    if (violation.compares === undefined && violation.kind !== 'contract') return true;
    const detection = recording.violationAt;
    const compared = violation.refersTo.flatMap((each) =>
      resolveReference(recording, each, detection),
    );
    // The end of the faults belongs to no server, but may restart one.
    const own = recording.events[detection]?.node === NONE ? steps.of(violation.peer) : [];
    const roots = [
      detection,
      own.at(-1)?.number ?? -1,
      ...compared.map((each) => each.event),
    ].filter((root) => root >= 0 && root < recording.length);
    return roots.length === 0 || causality.coneOf(roots)[event] === true;
  }

  option(name: string): unknown {
    const { schedule, peer } = this.steps.recording;
    return schedule.config.options?.[name] ?? peer.options[name]?.default;
  }

  violates(...checks: readonly Property[]): boolean {
    return checks.some(({ name }) => name === this.violation.property);
  }

  /** The steps of the server of `step` since it last started, up to and including `step`. */
  past({ node, number }: Pick<ServerStep, 'node' | 'number'>): readonly ServerStep[] {
    return this.steps.of(node, this.steps.restartOf(node, number)?.number ?? 0, number);
  }

  /** The steps of the last incarnation of `node`. */
  lastLife(node: PeerId): readonly ServerStep[] {
    return this.past({ node, number: Infinity });
  }

  /** The server that leads the highest term at the end, with its view. */
  get leader(): { readonly node: PeerId; readonly view: PeerView } | undefined {
    const leaders = this.steps.ids.flatMap((node) => {
      const view = this.steps.finalView(node);
      return view?.role === 'leader' ? { node, view } : [];
    });
    return leaders.toSorted((a, b) => b.view.term - a.view.term)[0];
  }

  /** The steps of the stall in which a server that lags behind the leader logs such a line. */
  laggardLogs(pattern: RegExp): readonly ServerStep[] {
    const { log, commitIndex = 0 } = this.leader?.view ?? {};
    return this.stall.filter((step) => {
      const { log: own, commitIndex: reached = 0 } = this.steps.finalView(step.node) ?? {};
      // A server that rejects every append may hold the whole log, and still never learn of commits.
      const lags =
        own?.lastIndex !== log?.lastIndex ||
        own?.lastTerm !== log?.lastTerm ||
        reached < commitIndex;
      return lags && logged(step, pattern) !== undefined;
    });
  }

  /** Whether the server of `step` is the one at which a safety check failed. */
  failsAt({ node }: Pick<ServerStep, 'node'>): boolean {
    return this.violation.kind !== 'liveness' && this.violation.peer === node;
  }
}

export function effectsOf<T extends Effect['type']>(
  { event }: Pick<ServerStep, 'event'>,
  type: T,
): readonly Extract<Effect<CallMessage>, { readonly type: T }>[] {
  return event.effects.filter((each) => each.type === type) as never;
}

/** The message that a step received, if it has one of these types. */
export function received(step: ServerStep, ...types: readonly string[]): CallMessage | undefined {
  const message = step.arrived?.message as CallMessage | undefined;
  return message !== undefined && types.includes(message.type) ? message : undefined;
}

/** The first message of this type that a step sent. */
export function sent(
  step: ServerStep,
  type: string,
): { to: PeerId; message: CallMessage } | undefined {
  return effectsOf(step, 'send').find(({ message }) => message.type === type);
}

/** The first match of `pattern` in the lines that the library logged in a step. */
export function logged(step: ServerStep, pattern: RegExp): RegExpExecArray | undefined {
  for (const effect of step.event.effects) {
    const match = effect.type === 'log' ? pattern.exec(effect.text) : null;
    if (match !== null) return match;
  }
  return undefined;
}

/** Describes a step, if there is one. `actions` are those whose line a report should name. */
export function blame<T extends Pick<ServerStep, 'node' | 'number'>>(
  step: T | undefined,
  actions: readonly SourceAction[],
  words: string | ((step: T) => string),
): Side | undefined {
  if (step === undefined) return undefined;
  const text = `n${step.node} ${typeof words === 'string' ? words : words(step)}`;
  return { event: step.number, node: step.node, text, focus: { actions } };
}
