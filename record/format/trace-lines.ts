/**
 * Prints a run as text, one line per event: the server's resulting role and term, and the
 * event's sentence. The wake-ups of tests are omitted, and simultaneous link changes share a line.
 *
 * People read a failure backwards from its end, so each line repeats what they would otherwise have
 * to look up: the delivery outcome of each message, the write that it waits for, and what a crash
 * lost.
 *
 * Lines go to a sink as they are produced, or the last few are kept. Events are not kept.
 */
import { NONE, type PeerId, type PeerMessage, type PeerView } from '../../contract/peer.ts';
import { printable } from '../../lib/errors.ts';
import { EventKind } from '../../sim/node/events.ts';
import type { Fault } from '../../sim/schedule/fault.ts';
import type { Note } from '../../sim/world/observer.ts';
import { effectChanges, statusChanges, dropRedundant, type ServerStatus } from '../changes.ts';
import { waitingIn, type RunEvent, type MessageNamer } from '../recorder/run-event.ts';
import { RunRecorder, type RecordedWorld } from '../recorder/run-recorder.ts';
import { LinkChangeGrouper } from './grouping.ts';
import {
  describeServerChange,
  describeEvent,
  withOutcome,
  sentText,
  waitingText,
  describeActor,
  describeLogLine,
} from './events.ts';
import { formatAside, formatHead, formatRoleMark, formatSends, formatState } from './format.ts';
import { describeNote } from './notes.ts';

/** The parts of a `Simulation` that trace lines read. */
export interface TraceSource extends RecordedWorld {
  readonly nodes: readonly (RecordedWorld['nodes'][number] & {
    readonly view: PeerView;
    readonly durable: { readonly log: { readonly lastIndex: number; readonly lastTerm: number } };
  })[];
}

export interface TraceOptions {
  /** Keep this many events' lines; 0 (for a sink) keeps none. */
  readonly keep: number;
  /** The first event whose lines are wanted. Default: 0. @internal */
  readonly from?: number;
  /** Receives the lines of each event. */
  readonly sink?: (number: number, lines: readonly string[]) => void;
}

type TracedNode = TraceSource['nodes'][number];

/** A server's state after the previous event. */
interface Remembered<M> extends ServerStatus {
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** Messages that wait for a write. */
  readonly waiting: readonly { readonly to: PeerId; readonly message: M }[];
}

/** Events that are best described by their first note: `fault: crash n3 for 120 ms`. */
const DESCRIBED_BY_NOTE: readonly EventKind[] = [
  EventKind.Fault,
  EventKind.Client,
  EventKind.Disconnect,
  EventKind.Intervention,
];

/** Pass it to a simulation as its observer, then {@link attach} the simulation before it runs. */
export class TraceLines<M extends PeerMessage = PeerMessage> extends RunRecorder<
  unknown,
  M,
  TraceSource
> {
  private readonly options: TraceOptions;
  /** The list is indexed by server id; servers that never started are missing. */
  private readonly memory: (Remembered<M> | undefined)[] = [];
  private readonly kept: (readonly string[])[] = [];
  private readonly inEffect = new Set<Fault>();
  private readonly linkChanges = new LinkChangeGrouper(({ number, timeUs }, words) =>
    this.print(number, [formatHead(number, timeUs, '', `world ${words}`)]),
  );

  constructor(peer: MessageNamer<M>, options: TraceOptions) {
    super(peer);
    this.options = options;
    this.unread = ['states'];
  }

  override attach(source: TraceSource): void {
    super.attach(source);
    for (const node of source.nodes) this.remember(node, []);
  }

  /** The lines kept, oldest first. */
  lines(): readonly string[] {
    this.linkChanges.flush();
    return this.kept.flat();
  }

  /** The faults that have begun and not ended. */
  faultsInEffect(): readonly Fault[] {
    return [...this.inEffect];
  }

  override onNote(note: Note): void {
    super.onNote(note);
    if (note.kind === 'fault-begins' && note.fault.forUs > 0) this.inEffect.add(note.fault);
    if (note.kind === 'fault-ends') this.inEffect.delete(note.fault);
  }

  protected override take(event: RunEvent<unknown, M>): void {
    // A waiting test wakes up constantly, and whatever it then does is a separate event.
    if (event.happened.kind === EventKind.Wake) return;
    if (event.number < (this.options.from ?? 0)) {
      // Later lines depend on what this remembers.
      for (const node of this.source.nodes) this.describeLifecycle(node, event);
      return;
    }
    if (event.logs.length === 0 && this.linkChanges.add(event.notes[0], event)) return;
    this.linkChanges.flush();
    this.print(event.number, this.linesOf(event));
  }

  private print(number: number, raw: readonly string[]): void {
    const lines = raw.map((line) => printable(line.trimEnd()));
    this.options.sink?.(number, lines);
    if (this.options.keep === 0) return;
    this.kept.push(lines);
    if (this.kept.length > this.options.keep) this.kept.shift();
  }

  private linesOf(event: RunEvent<unknown, M>): string[] {
    const { happened, number, timeUs } = event;
    const notes = event.notes.map(describeNote);
    const isNoted = DESCRIBED_BY_NOTE.includes(happened.kind);
    const note = isNoted ? notes.shift() : undefined;
    const subject = affectedServer(event);
    const head =
      note === undefined || event.name === 'propose' || event.name === 'ask'
        ? describeEvent(event)
        : `${describePlace(event)} ${note}`;
    const { up, view } = this.source.nodes[subject]!;
    const mark = subject === NONE ? '' : formatRoleMark(up ? view : null);
    const shownUs = (subject !== NONE && up ? view.clockUs : undefined) ?? timeUs;
    return [
      formatHead(number, shownUs, mark, withOutcome(head, this.outcome(event, subject))),
      ...notes.map(formatAside),
      ...event.logs.map((line) => formatAside(describeLogLine(line))),
      ...this.source.nodes.flatMap((each) => this.describeLifecycle(each, event)).map(formatAside),
    ];
  }

  /** Describes the consequences, most important first: role, commit index, writes, messages. */
  private outcome(event: RunEvent<unknown, M>, subject: PeerId): string[] {
    const before = this.memory[subject];
    const node = this.source.nodes[subject]!;
    // Crashes and restarts get separate lines.
    const isSame = node.incarnation === before?.incarnation;
    const became = isSame ? statusChanges(subject, before, { ...node, up: true }) : [];
    const did = effectChanges(subject, before, event.effects);
    const left = event.sent.filter(({ from }) => from === subject || subject === NONE);
    const sends = [
      ...left.map(sentText),
      ...waitingIn(event).map((each) => waitingText(this.peer, each, event)),
    ];
    return [
      ...[...became, ...dropRedundant(became, did)].map(describeServerChange),
      ...formatSends(sends),
    ];
  }

  /**
   * Describes a server's crash, with the messages that it never sent, and its restart. Also updates
   * its remembered state.
   */
  private describeLifecycle(node: TracedNode, event: RunEvent<unknown, M>): string[] {
    const { id, incarnation, up } = node;
    const before = this.memory[id];
    if (before === undefined) {
      this.remember(node, []);
      return [];
    }
    const begun = id === affectedServer(event) ? waitingIn(event) : [];
    // These messages were waiting for the write that failed.
    const lost = event.name === 'refused' && id === event.node ? before.waiting : [];
    const waiting = [...(lost.length > 0 ? [] : before.waiting), ...begun].filter(
      ({ to, message }) => !event.sent.some((sent) => sent.to === to && sent.message === message),
    );
    const restarted = incarnation !== before.incarnation;
    const crashed = before.up && (!up || restarted);
    this.remember(node, crashed ? [] : waiting);
    const words: string[] = [];
    if (lost.length > 0) words.push(`n${id} never sends: ${this.unsent(lost)}`);
    if (crashed) {
      const { role, term } = before.view;
      const unsent = this.unsent(waiting);
      words.push(`n${id} was ${role} of t${term}${unsent === '' ? '' : `, never sent: ${unsent}`}`);
    }
    // A server whose start has failed is down again, and has no state.
    if (restarted && up)
      words.push(
        `n${id} restarts (start ${incarnation}) as ${formatState(node.view, node.durable.log)}`,
      );
    return words;
  }

  private unsent(waiting: Remembered<M>['waiting']): string {
    const texts = waiting.map(({ to, message }) => ({ to, text: this.peer.describe(message) }));
    return formatSends(texts).join('; ');
  }

  private remember(
    { id, incarnation, up, view: shown }: TracedNode,
    waiting: Remembered<M>['waiting'],
  ): void {
    // Before its first start a server has no state; the placeholder for no server never has one.
    if (incarnation === 0) return;
    // Copy the fields, because a mutable peer changes its view in place.
    const { role, term, votedFor, commitIndex, configuration, preCandidate, log } = shown;
    const view = { role, term, votedFor, commitIndex, configuration, preCandidate };
    this.memory[id] = {
      incarnation,
      up,
      view,
      lastIndex: log.lastIndex,
      lastTerm: log.lastTerm,
      waiting,
    };
  }
}

/**
 * The server whose state the line shows, or NONE. For a client event, it is the server only if that
 * accepted the command.
 */
function affectedServer({ happened, node, effects }: RunEvent): PeerId {
  if (happened.kind !== EventKind.Client) return happened.node;
  return effects.some(({ type }) => type === 'proposalAccepted' || type === 'proposalForwarded')
    ? node
    : NONE;
}

function describePlace(event: RunEvent): string {
  const { kind, ordinal } = event.happened;
  return kind === EventKind.Client && event.node === NONE
    ? `client ${ordinal + 1}`
    : describeActor(event);
}
