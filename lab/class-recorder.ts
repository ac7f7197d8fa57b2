/**
 * Records lab-style servers in the same form as pure peers, so that the same tools can read both.
 *
 * These servers also run in microtasks between simulator events. What they do there belongs to the
 * preceding event, which woke them, so an event is recorded only when the next one begins. Their
 * actions are recorded as the effects of a pure peer: blob writes, applies and messages.
 */
import {
  NONE,
  type Effect,
  type LogEntry,
  type PeerId,
  type PeerView,
  type SourceAction,
  type SourceNote,
} from '../contract/peer.ts';
import { FullRecorder, type RecordedWorld } from '../record/recorder/run-recorder.ts';
import type { Aside, Touch, MessageNamer } from '../record/recorder/run-event.ts';
import type { HiddenField } from '../record/hidden-fields.ts';
import type { SendOutcome } from '../sim/network/network.ts';
import type { Envelope } from '../sim/node/envelope.ts';
import type { SimEvent } from '../sim/node/events.ts';
import type { Step } from '../sim/node/step.ts';
import type { Happening } from '../sim/world/observer.ts';
import type { LabEvent, Call } from './acts/act.ts';
import { plainIn } from './acts/brief.ts';
import type { ApplyMsg, LabCommand } from './api/api.ts';
import { ownField } from './checks/monitor.ts';
import type { RpcMessage } from './network/rpc-message.ts';

/** What the recorder reads from the simulation. */
export interface ClassWorld extends RecordedWorld<PeerView> {
  /** The event being executed, or null between events. */
  readonly underWay: object | null;
}

type Writable<T> = { -readonly [K in keyof T]: T[K] };
type ObservedServer = Writable<RecordedWorld<PeerView>['nodes'][number]> & { state: ObservedState };

export class ClassRecorder extends FullRecorder<PeerView, RpcMessage> {
  private readonly decode: Decode | undefined;
  private world!: ClassWorld;
  private servers: readonly ObservedServer[] = [];
  /** The last event, to which servers may still be reacting, and the hash after it. */
  private held: {
    readonly happening: Happening<RpcMessage>;
    readonly hash: ClassWorld['hash'];
  } | null = null;
  private heldEffects: Effect<RpcMessage>[] = [];
  /** The server that has acted since the last event, or NONE. */
  private actor: PeerId = NONE;
  private writes = 0;
  /** The command being proposed. `accepted` has the accepted ones, by server and index. */
  private offered: LabCommand | undefined;
  private readonly accepted = new Map<string, LabCommand>();

  /** The lines that have acted since the held event began, and those of each event by its number. */
  private heldSources: Extract<LabEvent, { kind: 'sources' }>[] = [];
  private readonly sources = new Map<number, readonly SourceNote[]>();

  constructor(peer: MessageNamer<RpcMessage>, decode?: Decode) {
    super(peer);
    this.decode = decode;
  }

  override attach(world: ClassWorld): void {
    this.world = world;
    this.servers = world.nodes.map(({ id, up, incarnation, view, timers, service }) => {
      const state = initialState(view);
      return { id, up, incarnation, view: state, state, timers, service };
    });
    const { servers } = this;
    const held = (): ClassRecorder['held'] => this.held;
    super.attach({
      nodes: servers,
      get nowUs() {
        return held()?.happening.event.timeUs ?? world.nowUs;
      },
      get position() {
        return held()?.happening.number ?? world.position;
      },
      get hash() {
        return held()?.hash ?? world.hash;
      },
    });
  }

  /** Must be called for every lab event. */
  readonly onAct = (act: LabEvent): void => {
    this.begin();
    const { server } = act;
    if (act.kind === 'sources') {
      this.heldSources.push(act);
      return;
    }
    // A kill is an action of the test, not of the server.
    if (act.kind !== 'kill') this.actor = server;
    this.setState(server, stateAfter(this.servers[server]!.state, act, this.decode));
    if (act.kind === 'offer') this.offered = act.command;
    else if (act.kind === 'answer' && act.result.isLeader && this.offered !== undefined) {
      this.accepted.set(`${server} ${act.result.index}`, this.offered);
    } else if (act.kind === 'apply') this.recordApply(server, act.message);
    else if (act.kind === 'print') this.heldEffects.push({ type: 'log', text: act.text });
    else if (act.kind === 'store') {
      this.write('raft state', act.state);
      if (act.snapshot !== null) this.write('snapshot', act.snapshot);
    }
  };

  /** Returns the lines that acted in each of `events`, at that event's server. */
  readonly sourcesOf = (events: readonly number[]): (readonly SourceNote[])[] =>
    events.map((number) => this.sources.get(number) ?? []);

  /** Returns the fields that the lab's API does not reveal. A vote is known if the persisted state could be read. @internal */
  hiddenFields(): readonly HiddenField[] {
    const showsVote = this.servers.some(({ state }) =>
      Number.isInteger(ownField(state.stored, 'votedFor')),
    );
    return [
      ...(showsVote ? [] : (['votedFor'] as const)),
      'leader',
      'commitIndex',
      'progress',
      'log',
    ];
  }

  /** Adds to the last event the line that last made `action` at its server, if that was earlier. */
  recallSource(action: SourceAction): void {
    const last = this.events.at(-1);
    const notesOf = ({ number }: { number: number }): readonly SourceNote[] =>
      this.sources.get(number) ?? [];
    const note = this.events
      .flatMap((event) => (event.node === last!.node ? notesOf(event) : []))
      .findLast((each) => each.action === action);
    if (last === undefined || note === undefined || notesOf(last).includes(note)) return;
    this.sources.set(last.number, [
      { ...note, text: `${note.text}, in an earlier step` },
      ...notesOf(last),
    ]);
  }

  override onSend(envelope: Envelope<RpcMessage>, fate: SendOutcome): void {
    this.begin();
    this.actor = envelope.from;
    super.onSend(envelope, fate);
  }

  override onStep({ node, effects }: Step<RpcMessage>): void {
    this.begin();
    this.heldEffects.push(...effects);
    const server = this.servers[node.id]!;
    const { up, incarnation } = this.world.nodes[node.id]!;
    Object.assign(server, { up, incarnation });
    const { role, term, leader } = node.view;
    const { state } = server;
    if (state.role !== role || state.term !== term)
      this.setState(node.id, { ...state, role, term, leader });
  }

  protected override note(aside: Aside): void {
    this.begin();
    if (aside.kind === 'crash') this.servers[aside.crash.node]!.up = false;
    super.note(aside);
  }

  override onEvent(happening: Happening<RpcMessage>): void {
    this.recordHeld();
    const { first, second } = this.world.hash;
    this.held = { happening, hash: { first, second } };
  }

  override finish(): void {
    this.recordHeld();
    super.finish();
  }

  protected override placeOf(
    event: SimEvent,
    offered: PeerId,
    touches: readonly Touch<unknown>[],
  ): PeerId {
    return super.placeOf(event, offered, touches) || this.actor;
  }

  /** Records the held event if a new one has begun. */
  private begin(): void {
    if (this.world.underWay !== null) this.recordHeld();
  }

  private recordHeld(): void {
    const { held } = this;
    if (held === null) return;
    this.effects = this.heldEffects;
    super.onEvent(held.happening);
    const { number, node } = this.events.at(-1)!;
    const notes = this.heldSources.flatMap((each) => (each.server === node ? each.notes : []));
    if (notes.length > 0) this.sources.set(number, notes);
    this.heldSources = [];
    this.held = null;
    this.heldEffects = [];
    this.actor = NONE;
  }

  private setState(id: PeerId, state: ObservedState): void {
    const server = this.servers[id]!;
    // Cause analysis reads `PeerView.state`. Debuggers already show it as `raft`.
    Object.defineProperty(state, 'state', { value: state.raft });
    server.state = state;
    server.view = state;
  }

  private write(key: string, data: Uint8Array): void {
    this.heldEffects.push({
      type: 'saveBlob',
      token: ++this.writes,
      key,
      says: `its ${key}`,
      data,
    });
  }

  private recordApply(server: PeerId, message: ApplyMsg): void {
    const { snapshotValid, snapshotIndex = 0, snapshotTerm = 0, snapshot } = message;
    if (snapshotValid) {
      const handed = { index: snapshotIndex, term: snapshotTerm, data: snapshot };
      this.heldEffects.push({ type: 'applySnapshot', snapshot: handed });
      return;
    }
    const { commandIndex: first = 0, command } = message;
    // An ApplyMsg does not include the entry's term.
    const entry: LogEntry = { term: 0, command };
    this.heldEffects.push({ type: 'apply', first, entries: [entry] });
    const place = `${server} ${first}`;
    if (command !== undefined && this.accepted.get(place) === command) {
      this.accepted.delete(place);
      this.onAnswer(server, command);
    }
  }
}

/** Descriptions of calls, by number: `{ '#12': 'requestVote to n2' }`. */
type Calls = Readonly<Record<string, string>>;

/**
 * The observable state of a lab-style server, in the shape of a pure peer's state. The log and
 * commit index are hidden, so the last applied index serves as a lower bound for the latter.
 */
export interface ObservedState extends PeerView {
  /** The persisted Raft state: decoded if possible, otherwise its size. Null if there is none. */
  readonly stored: unknown;
  /** Bytes of the snapshot in its persister. */
  readonly snapshotBytes: number;
  /** Outgoing calls that have not returned. */
  readonly calls: Calls;
  /** Incoming calls whose handlers have not returned. */
  readonly handles: Calls;
  /** The fields of a Go server's struct. */
  readonly raft?: unknown;
}

/** Decodes persisted Raft state. Returns undefined if it cannot. */
export type Decode = (state: Uint8Array) => unknown;

/** The state of a server that has never run. */
export function initialState(view: PeerView): ObservedState {
  return { ...view, stored: null, snapshotBytes: 0, calls: {}, handles: {} };
}

/** Returns a server's state after one of its events, or the same object if nothing changed. */
export function stateAfter(
  seen: ObservedState,
  act: LabEvent,
  decode: Decode = plainIn,
): ObservedState {
  switch (act.kind) {
    case 'start': {
      // A restarted server applies again from the end of its snapshot.
      const { snapshotIndex } = seen.log;
      return { ...seen, calls: {}, handles: {}, ...upTo(snapshotIndex) };
    }
    case 'store': {
      const stored = decode(act.state) ?? `${act.state.length} bytes`;
      const votedFor = storedVote(stored);
      const snapshotBytes = act.snapshot?.length ?? seen.snapshotBytes;
      return { ...seen, stored, votedFor, snapshotBytes };
    }
    case 'apply': {
      const { snapshotValid, snapshotIndex, commandIndex } = act.message;
      const index = snapshotValid ? snapshotIndex : commandIndex;
      return index === undefined ? seen : { ...seen, ...upTo(index) };
    }
    case 'install':
    case 'capture':
      return { ...seen, log: { ...seen.log, snapshotIndex: act.index } };
    case 'fields':
      return { ...seen, raft: act.fields };
    case 'call':
      return { ...seen, calls: withCall(seen.calls, act, `to n${act.to}`) };
    case 'resume':
      return { ...seen, calls: withoutCall(seen.calls, act) };
    case 'handle':
      return { ...seen, handles: withCall(seen.handles, act, `from n${act.from}`) };
    case 'return':
      return { ...seen, handles: withoutCall(seen.handles, act) };
    default:
      return seen;
  }
}

function upTo(index: number): Pick<ObservedState, 'commitIndex' | 'lastApplied'> {
  return { commitIndex: index, lastApplied: index };
}

/** Reads the paper's `votedFor` and converts it from the lab's 0-based numbering. */
function storedVote(stored: unknown): PeerId {
  const vote = ownField(stored, 'votedFor');
  return Number.isInteger(vote) && Number(vote) >= 0 ? Number(vote) + 1 : NONE;
}

function withCall(calls: Calls, { call, method }: Call, whom: string): Calls {
  return { ...calls, [`#${call}`]: `${method} ${whom}` };
}

function withoutCall(calls: Calls, { call }: Call): Calls {
  const { [`#${call}`]: _, ...others } = calls;
  return others;
}
