/**
 * Keeps a run of servers in the lab's own style as runs of pure peers are kept, so that whoever reads those reads these.
 *
 * Such servers go on between the events of a simulation, while promises are worked off. What one does then belongs to the
 * event before, which woke it; so an event is recorded when the next one begins. What a server does is told as the effects
 * of the contract: it writes files and hands entries to its service. Calls are messages.
 */
import {
  NONE,
  type Effect,
  type LogEntry,
  type PeerId,
  type PeerView,
} from '../../contract/peer.ts';
import { Keeper } from '../../record/recorder/keeper.ts';
import type { Aside, Touch } from '../../record/recorder/run-event.ts';
import type { Speaker } from '../../record/recorder/run-message.ts';
import type { RecordedWorld } from '../../record/recorder/run-recorder.ts';
import type { Fate } from '../../sim/network/network.ts';
import type { Envelope } from '../../sim/node/envelope.ts';
import type { SimEvent } from '../../sim/node/events.ts';
import type { Step } from '../../sim/node/step.ts';
import type { Happening } from '../../sim/world/observer.ts';
import type { Act } from '../acts/act.ts';
import type { ApplyMsg, LabCommand } from '../api/api.ts';
import type { RpcMessage } from '../network/rpc-message.ts';
import { afterAct, unseen, type Decode, type Seen } from './seen.ts';

/** The parts of a simulation that are read. */
export interface ClassWorld extends RecordedWorld<PeerView> {
  /** The event that is being executed; null between two. */
  readonly underWay: object | null;
}

type Writable<T> = { -readonly [K in keyof T]: T[K] };
type SeenServer = Writable<RecordedWorld<PeerView>['nodes'][number]> & { state: Seen };

export class ClassKeeper extends Keeper<PeerView, RpcMessage> {
  private readonly decode: Decode | undefined;
  private world!: ClassWorld;
  private servers: readonly SeenServer[] = [];
  /** The last event, which servers still act upon, and the hash behind it. */
  private held: {
    readonly happening: Happening<RpcMessage>;
    readonly hash: ClassWorld['hash'];
  } | null = null;
  private did: Effect<RpcMessage>[] = [];
  /** The server that did something since the last event; NONE: none did. */
  private actor: PeerId = NONE;
  private writes = 0;
  /** The command that a server is looking at, and by server and index those that were accepted. */
  private offered: LabCommand | undefined;
  private readonly accepted = new Map<string, LabCommand>();

  constructor(peer: Speaker<RpcMessage>, decode?: Decode) {
    super(peer);
    this.decode = decode;
  }

  override attach(world: ClassWorld): void {
    this.world = world;
    this.servers = world.nodes.map(({ id, up, incarnation, view, timers, service }) => {
      const state = unseen(view);
      return { id, up, incarnation, view: state, state, timers, service };
    });
    const { servers } = this;
    const held = (): ClassKeeper['held'] => this.held;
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

  /** To be told of every act. */
  readonly onAct = (act: Act): void => {
    this.begin();
    const { server } = act;
    // It is the test that kills.
    if (act.kind !== 'kill') this.actor = server;
    this.see(server, afterAct(this.servers[server]!.state, act, this.decode));
    if (act.kind === 'offer') this.offered = act.command;
    else if (act.kind === 'answer' && act.result.isLeader && this.offered !== undefined) {
      this.accepted.set(`${server} ${act.result.index}`, this.offered);
    } else if (act.kind === 'apply') this.applies(server, act.message);
    else if (act.kind === 'store') {
      this.write('raft state', act.state);
      if (act.snapshot !== null) this.write('snapshot', act.snapshot);
    }
  };

  override onSend(envelope: Envelope<RpcMessage>, fate: Fate): void {
    this.begin();
    this.actor = envelope.from;
    super.onSend(envelope, fate);
  }

  override onStep({ node, effects }: Step<RpcMessage>): void {
    this.begin();
    this.did.push(...effects);
    const server = this.servers[node.id]!;
    const { up, incarnation } = this.world.nodes[node.id]!;
    Object.assign(server, { up, incarnation });
    const { role, term, leader } = node.view;
    const { state } = server;
    if (state.role !== role || state.term !== term)
      this.see(node.id, { ...state, role, term, leader });
  }

  protected override note(aside: Aside): void {
    this.begin();
    if (aside.kind === 'crash') this.servers[aside.crash.node]!.up = false;
    super.note(aside);
  }

  override onEvent(happening: Happening<RpcMessage>): void {
    this.release();
    const { first, second } = this.world.hash;
    this.held = { happening, hash: { first, second } };
  }

  override finish(): void {
    this.release();
    super.finish();
  }

  protected override placeOf(
    event: SimEvent,
    offered: PeerId,
    touches: readonly Touch<unknown>[],
  ): PeerId {
    return super.placeOf(event, offered, touches) || this.actor;
  }

  /** Something happens: if that is in another event than the last one, nobody acts upon the last one any more. */
  private begin(): void {
    if (this.world.underWay !== null) this.release();
  }

  private release(): void {
    const { held } = this;
    if (held === null) return;
    this.effects = this.did;
    super.onEvent(held.happening);
    this.held = null;
    this.did = [];
    this.actor = NONE;
  }

  private see(id: PeerId, state: Seen): void {
    const server = this.servers[id]!;
    server.state = state;
    server.view = state;
  }

  private write(key: string, data: Uint8Array): void {
    this.did.push({ type: 'saveBlob', token: ++this.writes, key, data });
  }

  private applies(server: PeerId, message: ApplyMsg): void {
    const { snapshotValid, snapshotIndex = 0, snapshotTerm = 0, snapshot } = message;
    if (snapshotValid) {
      const handed = { index: snapshotIndex, term: snapshotTerm, data: snapshot };
      this.did.push({ type: 'applySnapshot', snapshot: handed });
      return;
    }
    const { commandIndex: first = 0, command } = message;
    // The lab's messages do not say in which term it was appended.
    const entry: LogEntry = { term: 0, command };
    this.did.push({ type: 'apply', first, entries: [entry] });
    const place = `${server} ${first}`;
    if (command !== undefined && this.accepted.get(place) === command) {
      this.accepted.delete(place);
      this.onAnswer(server, command);
    }
  }
}
