/**
 * Records any run as a list of decisions whose replay takes the same steps. A lost message is
 * simply one that no decision delivers. Pauses, slow disks and partitions show only in the order of
 * the decisions.
 */
import type {
  Command,
  DiskError,
  PeerId,
  PeerMessage,
  PeerRequest,
} from '../../../contract/peer.ts';
import {
  survivalOf,
  type Survival,
  type Decision,
  type MessageName,
} from '../../schedule/decision.ts';
import { disconnectEnds, EventKind } from '../../node/events.ts';
import type { Happening, Observer, Note } from '../../world/observer.ts';
import type { FaultName } from '../../coverage/tally.ts';
import { messageName, type MessageDescriber, type Envelope } from '../../node/envelope.ts';

/** The part of the simulation that the recorder reads. */
export interface RecorderSource {
  readonly nodes: readonly { readonly timers: { readonly names: readonly string[] } }[];
}

/** Pass it to a simulation as its observer, then {@link attach} the simulation before it runs. */
export class DecisionRecorder<M extends PeerMessage> implements Observer<M> {
  /** The decisions recorded so far. */
  readonly decisions: Decision[] = [];
  /** The number of decisions before the heal phase, or -1 if it has not started. */
  beforeHeal = -1;
  /** The deliveries of messages that were in flight when the heal phase started. */
  readonly inFlight: Decision[] = [];
  /** The number of the newest message: now, and when the heal phase started. */
  private lastSent = -1;
  private lastBeforeHeal = -1;
  private readonly peer: MessageDescriber<M>;
  private source: RecorderSource | null = null;
  /** Indexed by message number. */
  private readonly names: MessageName[] = [];
  private readonly arrived: boolean[] = [];
  /** The crashes, restarts and requests within the current event, in order. */
  private sideEffects: Decision[] = [];
  /** The connections that broke in the current event. */
  private broken: Extract<Decision, { do: 'disconnect' }>[] = [];
  /** The node that crashed between a durable write and its waiting messages, or 0. */
  private diedBeforeSending: PeerId = 0;

  constructor(peer: MessageDescriber<M>) {
    this.peer = peer;
  }

  /** Sets the simulation that the events belong to. */
  attach(source: RecorderSource): void {
    this.source = source;
  }

  onSend(envelope: Envelope<M>): void {
    this.named(envelope.number, messageName(this.peer, envelope));
  }

  /** Replaces {@link onSend} for callers that already have the message's name. */
  named(number: number, name: MessageName): void {
    this.lastSent = number;
    this.names[number] = name;
  }

  onCrash(node: PeerId, survival: Survival, cause: FaultName): void {
    const before = cause === 'crash-before-send';
    if (before) this.diedBeforeSending = node;
    // The write that had just become durable counts as a survivor of the crash.
    const writes = survival.writes + Number(before);
    this.sideEffects.push({ do: 'crash', node, ...survivalOf(survival), writes });
  }

  onRestart(node: PeerId, isEmpty = false): void {
    this.sideEffects.push({ do: 'restart', node, ...(isEmpty && { empty: true }) });
  }

  onProposal(node: PeerId, command: Command): void {
    this.sideEffects.push({ do: 'propose', node, command });
  }

  onRequest(node: PeerId, request: PeerRequest): void {
    this.sideEffects.push({ do: 'ask', node, request });
  }

  onNote(note: Note): void {
    const cause =
      note.kind === 'intervention' ? note.action : note.kind === 'fault-begins' ? note.fault : null;
    if (cause !== null && 'fault' in cause && cause.fault !== undefined)
      this.sideEffects.push({ do: 'fail-disk', node: cause.node, fault: cause.fault });
    if (note.kind !== 'disconnected') return;
    this.broken.push({ do: 'disconnect', node: note.node, other: note.other });
  }

  onEvent({ event, discarded }: Happening<M>): void {
    if (event.kind === EventKind.Heal) {
      this.beforeHeal = this.decisions.length;
      this.lastBeforeHeal = this.lastSent;
      // All connections break when a walk ends. Omit those that a restart breaks anyway.
      const restarted = this.sideEffects.flatMap((each) =>
        each.do === 'restart' ? each.node : [],
      );
      this.decisions.push(
        ...this.broken.filter(
          ({ node, other }) => !restarted.includes(node) && !restarted.includes(other),
        ),
      );
    }
    if (this.broken.length > 0) this.broken = [];
    const decision = discarded === null ? this.decisionOf(event) : null;
    if (decision !== null) this.decisions.push(decision);
    if (this.sideEffects.length > 0) {
      this.decisions.push(...this.sideEffects);
      this.sideEffects = [];
    }
    this.diedBeforeSending = 0;
  }

  /** Returns the decision for an event, or null if the event has none of its own. */
  private decisionOf({ kind, node, ordinal, payload }: Happening<M>['event']): Decision | null {
    switch (kind) {
      case EventKind.Deliver: {
        const name = this.names[ordinal];
        if (name === undefined) return null;
        const again = this.arrived[ordinal] === true;
        const decision = deliveryOf(name, again);
        if (again) return decision;
        this.arrived[ordinal] = true;
        if (ordinal <= this.lastBeforeHeal) this.inFlight.push(decision);
        return decision;
      }
      case EventKind.Timer:
        return {
          do: 'timeout',
          node,
          timer: this.source?.nodes[node]?.timers.names[ordinal] ?? '',
          ...(payload === null ? {} : { repeat: true }),
        };
      case EventKind.Persisted:
        return this.diedBeforeSending === node ? null : { do: 'persist', node };
      case EventKind.WriteFailed:
        return { do: 'fail-write', node, reason: payload as DiskError };
      case EventKind.Applied:
        return { do: 'apply', node };
      case EventKind.Compact:
        return { do: 'snapshot', node };
      case EventKind.Disconnect: {
        const [one, other] = disconnectEnds({ ordinal });
        return { do: 'disconnect', node: one, other };
      }
      default:
        return null;
    }
  }
}

/** Copies only the name's own fields, because the caller's object may have more. */
function deliveryOf({ from, to, kind, nth, says }: MessageName, again: boolean): Decision {
  if (again) return { do: 'deliver', again, from, to, kind, nth, says };
  return { do: 'deliver', from, to, kind, nth, says };
}
