/**
 * One node: a peer's current incarnation with everything that surrounds it - disk, timers, service, the sends that wait
 * for a write. Passive data; the simulation acts on it.
 */
import {
  NONE,
  type Configuration,
  type PeerConfig,
  type PeerId,
  type PeerMessage,
  type PeerView,
  type WriteToken,
  type Command,
  type RequestId,
} from '../../contract/peer.ts';
import { Disk } from './disk.ts';
import type { SimEvent } from './events.ts';
import { LogImage } from './log-image.ts';
import { Service } from './service.ts';
import type { Timers } from './timers.ts';

/** A message that leaves when a write is durable. */
export interface HeldSend<M extends PeerMessage> {
  readonly requires: WriteToken;
  readonly to: PeerId;
  /** Incarnation of the receiver that this answers, or ANY_INCARNATION. */
  readonly incarnation: number;
  readonly message: M;
}

/** What observers see of a server whose peer has yet to show itself; a faulty one may never do. */
const UNSEEN: PeerView = {
  role: 'follower',
  term: 0,
  votedFor: NONE,
  leader: NONE,
  commitIndex: 0,
  lastApplied: 0,
  log: { snapshotIndex: 0, snapshotTerm: 0, lastIndex: 0, lastTerm: 0, entryAt: () => undefined },
  progress: null,
};

export class Node<S, M extends PeerMessage> implements NodeFacts {
  readonly id: PeerId;
  readonly config: PeerConfig;
  /** Counts the starts of this node, from 1. */
  incarnation = 0;
  up = false;
  paused = false;
  /** As the peer returned it; what stands for a mutable one is explained in past/states.ts. */
  state!: S;
  view = UNSEEN;
  readonly memory = new LogImage();
  disk: Disk;
  timers: Timers;
  service: Service;
  held: HeldSend<M>[] = [];
  /** Requests of clients that this incarnation has yet to answer, oldest first; one that was asked twice stands there twice. */
  open: OpenRequest[] = [];
  /** Reads that this incarnation has yet to serve, oldest first. */
  reads: readonly Read[] = [];
  /** What it accepted and has yet to apply; kept if its peer serves reads. */
  accepted: Accepted[] = [];
  /** Steps taken, over all incarnations. */
  steps = 0;
  /** Events that came up while the node was paused. */
  backlog: SimEvent[] = [];
  /** The last write that this incarnation has issued. */
  issuedToken: WriteToken = 0;
  /** The last index that was handed to the service. */
  handedIndex = 0;
  /** Which fault keeps the node paused (an index), -1 if none. */
  pausedBy = -1;
  /** How often it has crashed; names the next draw. */
  crashes = 0;
  /** How much faster its timers run. */
  ratePpm = 0;
  /** How often applying took place, over all incarnations; names the next draw. */
  applications = 0;
  /** Number of the message that carried the newest snapshot installed by this incarnation. */
  snapshotMessage = -1;

  /** `hidesLog`: its peer keeps its log in files of its own. */
  constructor(config: PeerConfig, timers: Timers, service = new Service(), hidesLog = false) {
    this.id = config.id;
    this.disk = new Disk(hidesLog);
    this.config = config;
    this.timers = timers;
    this.service = service;
  }

  get configuration(): Configuration {
    return this.configurationAt(Infinity);
  }

  configurationAt(index: number): Configuration {
    const { memory, view } = this;
    const { sharedIndex } = memory;
    const { log } = view;
    if (index > sharedIndex && log.lastIndex > sharedIndex && this.up && !this.disk.isOpaque) {
      // A configuration takes effect when it is appended, even if the peer delays the write.
      for (let at = Math.min(index, log.lastIndex); at > sharedIndex; at--) {
        const entry = log.entryAt(at);
        // An unwritten snapshot covers this index, and only the peer knows its configuration.
        if (entry === undefined && view.configuration !== undefined) return view.configuration;
        if (entry?.kind === 'config') return entry.configuration;
      }
    }
    return memory.configurationAt(Math.min(index, sharedIndex)) ?? this.config.bootstrap;
  }

  get durable(): Disk {
    return this.disk;
  }

  clone(): Node<S, M> {
    const copy = new Node<S, M>(this.config, this.timers.clone(), this.service.clone());
    copy.incarnation = this.incarnation;
    copy.up = this.up;
    copy.paused = this.paused;
    copy.state = this.state;
    copy.view = this.view;
    copy.memory.copyFrom(this.memory);
    copy.disk = this.disk.clone();
    copy.held = this.held.slice();
    copy.open = this.open.slice();
    copy.reads = this.reads;
    copy.accepted = this.accepted.slice();
    copy.steps = this.steps;
    copy.backlog = this.backlog.slice();
    copy.issuedToken = this.issuedToken;
    copy.handedIndex = this.handedIndex;
    copy.pausedBy = this.pausedBy;
    copy.crashes = this.crashes;
    copy.ratePpm = this.ratePpm;
    copy.applications = this.applications;
    copy.snapshotMessage = this.snapshotMessage;
    return copy;
  }
}

/** What judges and counters may know of a node. */

/** What the world knows of a node without asking its peer. */
export interface NodeFacts {
  readonly id: PeerId;
  readonly up: boolean;
  /** The newest view of the peer (of its last incarnation, while it is down). */
  readonly view: PeerView;
  /** The log the peer believes to have written, rebuilt from its effects. */
  readonly memory: LogImage;
  /** The configuration in effect here: the newest in its log, written or not, else the cluster's first. */
  readonly configuration: Configuration;
  /** The same, as of a place in its log. */
  configurationAt(index: number): Configuration;
  /** What its disk holds for good. */
  readonly durable: {
    readonly term: number;
    readonly votedFor: PeerId;
    readonly log: LogImage;
    /** Whether the peer keeps all of this in files that the world cannot read. */
    readonly isOpaque: boolean;
  };
}

/**
 * What a server has been asked for and has yet to answer. A client that had no answer asks again under the same name. A
 * server may answer each time it was asked, or once for all of them.
 */

export interface OpenRequest {
  readonly id: RequestId;
  /** How many steps the server had taken when it was asked. Infinity: it has answered this name since, and owes nothing more. */
  readonly sinceStep: number;
  readonly asks: 'entry' | 'state';
  /** What a client has proposed. */
  readonly command?: Command;
}

/** A client waits for the state of a server's service. */
export interface Read {
  readonly id: RequestId;
  /** When it began, at whichever server, clients had seen the effect of everything up to this index. */
  readonly shown: number;
  /** The service must have applied everything up to this index; Infinity: the peer has yet to say. */
  readonly from: number;
  /**
   * The oldest term in which a lease that could have allowed the read was running while the read
   * waited for the peer; Infinity if there was none. Tracked only if clocks leave their bounds.
   */
  readonly leaseTerm?: number;
}

/** An entry that a server accepted from a client, and whose application is the answer. */
export interface Accepted {
  readonly index: number;
  readonly term: number;
  /** What the client proposed. A faulty server may have something else at that place. */
  readonly command: Command;
}

/** What is open after an answer to `answered`. If it may have been for another, none is closed. */
export function afterAnswer(
  open: readonly OpenRequest[],
  answered: OpenRequest,
  isAmbiguous = false,
): OpenRequest[] {
  const { id } = answered;
  const rest = isAmbiguous ? open : open.toSpliced(open.lastIndexOf(answered), 1);
  return rest.map((request) => (request.id === id ? { ...request, sinceStep: Infinity } : request));
}
