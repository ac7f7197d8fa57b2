/**
 * Simulated clients and their commands. A client proposes one command at a time, and retries it at
 * other servers until one that accepted it has applied it. Clients are outside the cluster's
 * network and reach every running node, even across partitions, so stale leaders get proposals too.
 *
 * A command is the integer `client * 2^24 + sequence`, which is unique, cheap to compare, and
 * printed as `c1.7`. A retried command may be in the log twice; sessions (../clients/sessions.ts)
 * keep it from taking effect twice.
 */
import {
  NONE,
  type Configuration,
  type LogEntry,
  type PeerId,
  type PeerRequest,
  type RequestId,
} from '../../contract/peer.ts';
import { safeStringify, structuralDigest } from './commands.ts';

const SEQUENCES = 16_777_216;

export function commandOf(client: number, sequence: number): number {
  return client * SEQUENCES + sequence;
}

/** Returns a command's sequence number within its client, from 1. */
export function sequenceOf(command: number): number {
  return command % SEQUENCES;
}

/** Formats an entry's content: a command, `no-op`, or `config n1 n2 n3`. */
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

/** The highest sequence number recognised. It is low so that few other numbers match. */
const MAX_RECOGNISED_SEQUENCE = 1_000;
/** The maximum number of clients, not counting recovery probes. */
export const MAX_CLIENTS = 100;
/** The recovery sends single requests under this client number and the 16 after it. */
export const OPERATOR_CLIENT = 110;

/** Guesses whether a number in a peer's state is a command, and not a time in microseconds. */
export function looksLikeCommand(value: number): boolean {
  const sequence = value % SEQUENCES;
  const isClient = value >= SEQUENCES && value < (OPERATOR_CLIENT + 17) * SEQUENCES;
  return isClient && sequence >= 1 && sequence <= MAX_RECOGNISED_SEQUENCE;
}

/** `c1.7` for a client's command, JSON for anything else. */
export function describeCommand(command: unknown): string {
  if (typeof command === 'number' && command >= SEQUENCES) {
    return `c${Math.floor(command / SEQUENCES)}.${command % SEQUENCES}`;
  }
  if (!isScriptedCall(command)) return safeStringify(command);
  return `${describeCommand(command.scriptedCall)} ${safeStringify(command.operation)}`;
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

/**
 * Returns a command's request id. It depends only on the command, so removing one command renames
 * no other.
 */
export function requestOf(command: unknown): RequestId {
  if (isScriptedCall(command)) return describeCommand(command.scriptedCall);
  return ownerOf(command) < 0
    ? (structuralDigest(command) >>> 0).toString(16).padStart(8, '0')
    : describeCommand(command);
}

export class Client {
  readonly number: number;
  /** The newest command, answered or not. 0 before the first. */
  command = 0;
  sequence = 0;
  /** Whether the current operation is a read. In that case `command` only identifies it. */
  reads = false;
  /** The highest index whose effect any client had seen when this operation began. */
  shown = 0;
  /** Whether `command` still waits for its answer. */
  waiting = false;
  /** The server asked last. */
  target: PeerId = NONE;
  /**
   * The index at which `target` appended the command: 0 if it did not, -1 if it has not answered.
   */
  index = 0;
  /** The number of redirects since a server last accepted a command. */
  hints = 0;
  /** The service's reply at each server that has applied `command`. */
  replies = new Map<PeerId, unknown>();
  /** The generation of the client's pending event. Rescheduling makes earlier events stale. */
  plan = 0;
  /** The number of random draws so far. */
  draws = 0;
  answered = 0;
  /** Whether the client has stopped permanently. */
  stopped = false;
  /** A fixed pause between operations, or 0 to draw pauses as configured. */
  paceUs = 0;
  /** The operations that it sends. With `either`, each is drawn as configured. */
  asks: 'commands' | 'reads' | 'either' = 'either';

  constructor(number: number) {
    this.number = number;
  }

  /** Targets the next server, round robin. */
  turnToNext(peers: number): void {
    this.target = this.target >= peers ? 1 : this.target + 1;
  }

  /**
   * Follows the leader hint in a rejection. Removed servers may redirect to each other forever, so
   * the client periodically ignores hints and tries every server in turn.
   */
  turnTo(leader: PeerId, peers: number): void {
    const isHint = leader !== NONE && leader !== this.target;
    if (isHint && this.hints++ % (3 * peers) < 2 * peers) this.target = leader;
    else this.turnToNext(peers);
  }

  clone(): Client {
    return Object.assign(new Client(this.number), this, { replies: new Map(this.replies) });
  }
}

/** Returns the index in `clients` of the command's client, or -1 if no client sent it. */
export function ownerOf(command: unknown): number {
  return typeof command === 'number' && command >= SEQUENCES
    ? Math.floor(command / SEQUENCES) - 1
    : -1;
}

/** Returns the number of the client that sends a command or a read such as `c2.7`, or 0 if none does. */
export function clientOf(asked: number | RequestId): number {
  return typeof asked === 'number' ? ownerOf(asked) + 1 : Number(/^c(\d+)\./.exec(asked)?.[1] ?? 0);
}

/** The command with which a schedule asks the service for an operation of its own choice. */
export interface ScriptedCall {
  /** The name of the call, which is a client's command. */
  readonly scriptedCall: number;
  readonly operation: unknown;
}

export function isScriptedCall(command: unknown): command is ScriptedCall {
  if (typeof command !== 'object' || command === null) return false;
  return ownerOf((command as Partial<ScriptedCall>).scriptedCall) >= 0;
}
