/**
 * The workload: clients that propose one command at a time and repeat it elsewhere until a server that accepted it has
 * applied it. A client reaches every node that is up, also across partitions (it stands outside the cluster network), so
 * stale leaders get proposals too.
 *
 * Commands are integers, `client * 2^24 + sequence`: distinct, cheap to compare, and readable as `c1.7`. A repeated
 * command may stand in the log twice; sessions keep it from taking effect twice (../clients/sessions.ts).
 */
import {
  NONE,
  type Configuration,
  type LogEntry,
  type PeerId,
  type PeerRequest,
  type RequestId,
} from '../../contract/peer.ts';
import { spell, structuralDigest } from './commands.ts';

const SEQUENCES = 16_777_216;

export function commandOf(client: number, sequence: number): number {
  return client * SEQUENCES + sequence;
}

/** How many commands its client had sent up to this one. */
export function sequenceOf(command: number): number {
  return command % SEQUENCES;
}

/** What an entry holds: a command, `no-op`, or `config n1 n2 n3`. */
export function describeEntry(entry: LogEntry): string {
  if (entry.kind === 'noop') return 'no-op';
  if (entry.kind === 'config') return `config ${describeConfiguration(entry.configuration)}`;
  return describeCommand(entry.command);
}

/** `n1 n2 n3`, `n1 n3 -> n1 n2 (joint)`, `n1 n2 with learner n4`. */
export function describeConfiguration({ voters, outgoing, learners }: Configuration): string {
  const deciding =
    outgoing.length === 0 ? list(voters) : `${list(outgoing)} -> ${list(voters)} (joint)`;
  const noun = learners.length === 1 ? 'learner' : 'learners';
  return learners.length === 0 ? deciding : `${deciding} with ${noun} ${list(learners)}`;
}

function list(ids: readonly PeerId[]): string {
  return ids.map((id) => `n${id}`).join(' ');
}

/** Fewer than a client sends in a long run, and so few that hardly any other number is taken for a command. */
const SEQUENCES_SHOWN = 1_000;
/** Besides those that look whether the cluster has recovered. */
export const MOST_CLIENTS = 100;

/** Whether a number that a peer keeps somewhere must be a client's command: a time in microseconds may be as large. */
export function looksLikeCommand(value: number): boolean {
  const sequence = value % SEQUENCES;
  const isClient = value >= SEQUENCES && value < (MOST_CLIENTS + 3) * SEQUENCES;
  return isClient && sequence >= 1 && sequence <= SEQUENCES_SHOWN;
}

/** `c1.7` for a client's command, JSON for anything else. */
export function describeCommand(command: unknown): string {
  if (typeof command === 'number' && command >= SEQUENCES) {
    return `c${Math.floor(command / SEQUENCES)}.${command % SEQUENCES}`;
  }
  return spell(command);
}

/** `read c1.7`, `transfer to n3`, `reconfigure to n1 n2 with learner n4`. */
export function describeRequest(request: PeerRequest): string {
  switch (request.type) {
    case 'read':
      return `read ${request.id}`;
    case 'transfer':
      return `transfer to n${request.to}`;
    case 'reconfigure': {
      const { voters, learners } = request;
      return `reconfigure to ${describeConfiguration({ voters, learners, outgoing: [] })}`;
    }
  }
}

/** The name under which a command is asked for: what it is decides it, so that leaving one out renames no other. */
export function requestOf(command: unknown): RequestId {
  return ownerOf(command) < 0
    ? (structuralDigest(command) >>> 0).toString(16).padStart(8, '0')
    : describeCommand(command);
}

export class Client {
  readonly number: number;
  /** Its newest command, 0 before the first; answered or not. */
  command = 0;
  sequence = 0;
  /** Whether it asks for the state of the service; `command` only names the request then. */
  reads = false;
  /** When it first asked for `command`, clients had seen the effect of everything up to this index. */
  shown = 0;
  /** Whether `command` still waits for its answer. */
  waiting = false;
  /** The server asked last. */
  target: PeerId = NONE;
  /** Where `target` appended the command, 0 if it did not. */
  index = 0;
  /** How often it was sent to another server since one took a command. */
  hints = 0;
  /** What the service of each server that has applied `command` replied, by server. */
  replies = new Map<PeerId, unknown>();
  /** Only the event with this number counts: each new plan of the client outdates the one before. */
  plan = 0;
  /** How many decisions it has drawn. */
  draws = 0;
  answered = 0;
  /** Whether it has fallen silent for good. */
  stopped = false;
  /** Fixed pause between its operations; 0: drawn, as configured. */
  paceUs = 0;
  /** What it asks for; `either`: drawn, as configured. */
  asks: 'commands' | 'reads' | 'either' = 'either';

  constructor(number: number) {
    this.number = number;
  }

  /** Turns to the next of so many servers. */
  turnToNext(peers: number): void {
    this.target = this.target >= peers ? 1 : this.target + 1;
  }

  /**
   * Was refused: turns to whom the server takes for the leader. Those who were removed from the cluster may name each other
   * for ever, so now and then it asks everybody in turn.
   */
  turnTo(leader: PeerId, peers: number): void {
    const isHint = leader !== NONE && leader !== this.target;
    if (isHint && this.hints++ % (3 * peers) < 2 * peers) this.target = leader;
    else this.turnToNext(peers);
  }

  clone(): Client {
    const copy = new Client(this.number);
    copy.command = this.command;
    copy.sequence = this.sequence;
    copy.reads = this.reads;
    copy.shown = this.shown;
    copy.waiting = this.waiting;
    copy.target = this.target;
    copy.index = this.index;
    copy.hints = this.hints;
    copy.replies = new Map(this.replies);
    copy.plan = this.plan;
    copy.draws = this.draws;
    copy.answered = this.answered;
    copy.stopped = this.stopped;
    copy.paceUs = this.paceUs;
    copy.asks = this.asks;
    return copy;
  }
}

/** The client whose command this is, as a place in `clients`; -1 if it is nobody's. */
export function ownerOf(command: unknown): number {
  return typeof command === 'number' && command >= SEQUENCES
    ? Math.floor(command / SEQUENCES) - 1
    : -1;
}
