/**
 * The ABI between the host and a module: inputs, effects, views and messages. `raft_sim.h`
 * describes each structure. The numeric codes are part of the ABI: add new ones, but never change
 * one.
 */
import {
  TIMER_MEANINGS,
  ROLES,
  type MessageMeaning,
  type Claims,
  type PeerMessage,
  type Durable,
  type Input,
  type LogEntry,
  type PeerConfig,
  type Effect,
  type Snapshot,
  type LogView,
  type PeerView,
  type ProgressView,
} from '../../contract/index.ts';
import { unreachable } from '../../lib/unreachable.ts';
import type { Writer, Reader } from './encoding.ts';

const INPUT = {
  message: 1,
  timer: 2,
  propose: 3,
  persisted: 4,
  applied: 5,
  snapshot: 6,
} as const;

const EFFECT = {
  saveHardState: 1,
  appendEntries: 2,
  saveSnapshot: 3,
  send: 4,
  setTimer: 5,
  cancelTimer: 6,
  apply: 7,
  applySnapshot: 8,
  proposalAccepted: 9,
  requestDropped: 10,
} as const;

/** The message kinds with their meanings. A kind's code is its position in this object. */
export const KINDS = {
  Other: null,
  RequestVote: 'vote request',
  RequestVoteReply: 'vote reply',
  PreVote: 'pre-vote request',
  PreVoteReply: 'pre-vote reply',
  AppendEntries: 'append',
  AppendEntriesReply: 'append reply',
  Heartbeat: 'heartbeat',
  InstallSnapshot: 'snapshot',
  InstallSnapshotReply: 'snapshot reply',
} as const satisfies Readonly<Record<string, MessageMeaning | null>>;

export const KIND_NAMES = Object.keys(KINDS) as readonly (keyof typeof KINDS)[];

/** A message between modules: an opaque body, and the metadata that the simulator needs. */
export interface WasmMessage extends PeerMessage {
  readonly type: keyof typeof KINDS;
  readonly claims: Claims | null;
  readonly body: Uint8Array;
}

/** For each message kind, the names of the 64-bit numbers at the start of its body. */
export type Fields = Readonly<Partial<Record<WasmMessage['type'], readonly string[]>>>;

/**
 * Describes a message as `AppendEntries term 3 prev 5 prevTerm 2, 40 bytes`, or as
 * `AppendEntries t3, 64 bytes` if no fields are named.
 */
export function describeMessage({ type, claims, body }: WasmMessage, fields: Fields): string {
  const view = new DataView(body.buffer, body.byteOffset, body.byteLength);
  const names = fields[type] ?? [];
  const named = names
    .filter((_, i) => 8 * i + 8 <= body.length)
    .map((name, i) => ` ${name} ${view.getBigUint64(8 * i, true)}`);
  const term = claims === null || names.includes('term') ? '' : ` t${claims.term}`;
  const rest = body.length - 8 * named.length;
  return `${type}${term}${named.join('')}${rest === 0 ? '' : `, ${rest} bytes`}`;
}

export function digestMessage({ type, claims, body }: WasmMessage): number {
  let digest = type.length + (claims === null ? 0 : mixed(claims.term, claims.vote ?? 0));
  digest = mixed(digest, claims?.match ?? 0);
  for (const byte of body) digest = mixed(digest, byte);
  return digest;
}

/** One step of FNV-1a, with a rotation so that the high bits also affect the low ones. */
function mixed(digest: number, value: number): number {
  const product = Math.imul(digest ^ value, 0x0100_0193);
  return (product << 13) | (product >>> 19);
}

/** Writes the input of `init`: the server's configuration and its durable state. */
export function writeStart(to: Writer, config: PeerConfig, durable: Durable): void {
  to.number(config.id);
  to.number(config.electionTimeoutMinUs);
  to.number(config.electionTimeoutMaxUs);
  to.number(config.heartbeatUs);
  to.number(config.noopOnElection ? 1 : 0);
  to.number(config.maxEntriesPerMessage);
  to.number(config.maxInflight);
  to.number(config.clockDriftPpm);
  writeNumbers(to, config.peers);
  writeNumbers(to, config.bootstrap.voters);
  writeNumbers(to, Object.values(config.options ?? {}).map(Number));
  to.number(durable.term);
  to.number(durable.votedFor);
  to.number(durable.snapshot?.index ?? 0);
  to.number(durable.snapshot?.term ?? 0);
  if (durable.snapshot === null) to.text('');
  else to.json(durable.snapshot.data);
  writeEntries(to, durable.entries);
}

export function writeInput(to: Writer, input: Input<WasmMessage>): void {
  to.number(INPUT[input.type]);
  switch (input.type) {
    case 'message':
      to.number(input.from);
      to.number(KIND_NAMES.indexOf(input.message.type));
      return to.bytes(input.message.body);
    case 'timer':
      return to.number(1 + TIMER_MEANINGS.findIndex((name) => name === input.timer));
    case 'propose':
      to.text(input.id);
      return to.json(input.command);
    case 'persisted':
      return to.number(input.token);
    case 'applied':
      return to.number(input.index);
    case 'snapshot':
      to.number(input.index);
      return to.json(input.data);
    default:
      return unreachable(input);
  }
}

function writeNumbers(to: Writer, numbers: readonly number[]): void {
  to.number(numbers.length);
  for (const number of numbers) to.number(number);
}

function writeEntries(to: Writer, entries: readonly LogEntry[]): void {
  to.number(entries.length);
  for (const entry of entries) {
    to.number(entry.term);
    to.number(entry.kind === 'noop' ? 1 : 0);
    if (entry.kind === undefined || entry.kind === 'command') to.json(entry.command);
    else to.text('');
  }
}

/** Reads a list of effects, which starts with its length in bytes. */
export function readEffects(from: Reader): Effect<WasmMessage>[] {
  const effects: Effect<WasmMessage>[] = [];
  const length = from.count();
  const end = from.address + length;
  while (from.address < end) {
    from.part = `effects[${effects.length}]`;
    effects.push(readEffect(from));
  }
  if (from.address !== end) {
    throw from.unexpected(`${from.address - end} bytes more`, `a list of ${length} bytes`);
  }
  return effects;
}

// The order of the properties determines the order in which fields are read.
function readEffect(from: Reader): Effect<WasmMessage> {
  const type = from.number();
  switch (type) {
    case EFFECT.saveHardState:
      return {
        type: 'saveHardState',
        token: from.number(),
        term: from.number(),
        votedFor: from.number(),
      };
    case EFFECT.appendEntries:
      return {
        type: 'appendEntries',
        token: from.number(),
        after: from.number(),
        entries: readEntries(from),
      };
    case EFFECT.saveSnapshot:
      return { type: 'saveSnapshot', token: from.number(), snapshot: readSnapshot(from) };
    case EFFECT.send:
      return readSend(from);
    case EFFECT.setTimer:
      return {
        type: 'setTimer',
        timer: readTimer(from),
        minUs: from.number(),
        maxUs: from.number(),
      };
    case EFFECT.cancelTimer:
      return { type: 'cancelTimer', timer: readTimer(from) };
    case EFFECT.apply:
      return { type: 'apply', first: from.number(), entries: readEntries(from) };
    case EFFECT.applySnapshot:
      return { type: 'applySnapshot', snapshot: readSnapshot(from) };
    case EFFECT.proposalAccepted:
      return {
        type: 'proposalAccepted',
        id: from.text(),
        index: from.number(),
        term: from.number(),
      };
    case EFFECT.requestDropped:
      return { type: 'requestDropped', id: from.text(), leader: from.number() };
    default:
      throw from.unexpected(`an effect of type ${type}`, 'one of those in raft_sim.h');
  }
}

function readSend(from: Reader): Effect<WasmMessage> {
  const to = from.number();
  const requires = from.number();
  const kind = from.number();
  const type = KIND_NAMES[kind];
  if (type === undefined) {
    throw from.unexpected(`a message of kind ${kind}`, 'one of those in raft_sim.h');
  }
  const claims = readClaims(from);
  return { type: 'send', to, message: { type, claims, body: from.bytes() }, requires };
}

/** Term 0 means that the message makes no claims. */
function readClaims(from: Reader): Claims | null {
  const claims = { term: from.number(), vote: from.number(), match: from.number() };
  return claims.term === 0 ? null : claims;
}

function readTimer(from: Reader): string {
  const number = from.number();
  const name = TIMER_MEANINGS[number - 1];
  if (name === undefined) throw from.unexpected(`timer ${number}`, 'one of those in raft_sim.h');
  return name;
}

function readSnapshot(from: Reader): Snapshot {
  return { index: from.number(), term: from.number(), data: from.json() };
}

function readEntries(from: Reader): LogEntry[] {
  const entries: LogEntry[] = [];
  for (let left = from.count(); left > 0; left--) entries.push(readEntry(from));
  return entries;
}

export function readEntry(from: Reader): LogEntry {
  const term = from.number();
  if (from.number() === 0) return { term, command: from.json() };
  from.text();
  return { term, kind: 'noop' };
}

/** Reads the entry at an index that is in the log of `server`. */
export type EntryAt<S> = (server: S, index: number) => LogEntry;

export function readView<S>(from: Reader, server: S, entryAt: EntryAt<S>): PeerView {
  const number = from.number();
  const role = ROLES[number];
  if (role === undefined) {
    throw from.unexpected(`role ${number}`, '0 (follower), 1 (candidate) or 2 (leader)');
  }
  return {
    role,
    term: from.number(),
    votedFor: from.number(),
    leader: from.number(),
    commitIndex: from.number(),
    lastApplied: from.number(),
    log: new ShownLog(from, server, entryAt),
    progress: readProgress(from),
  };
}

/** A log view that reads entries from the module on demand. */
class ShownLog<S> implements LogView {
  readonly snapshotIndex: number;
  readonly snapshotTerm: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly #server: S;
  readonly #entryAt: EntryAt<S>;

  constructor(from: Reader, server: S, entryAt: EntryAt<S>) {
    this.snapshotIndex = from.number();
    this.snapshotTerm = from.number();
    this.lastIndex = from.number();
    this.lastTerm = from.number();
    this.#server = server;
    this.#entryAt = entryAt;
  }

  entryAt(index: number): LogEntry | undefined {
    if (index <= this.snapshotIndex || index > this.lastIndex) return undefined;
    return this.#entryAt(this.#server, index);
  }
}

/** Reads the progress of servers 1 to n. A nextIndex of 0 means that it is unknown. */
function readProgress(from: Reader): PeerView['progress'] {
  const servers = from.count();
  if (servers === 0) return null;
  const progress: (ProgressView | null)[] = [null];
  for (let id = 1; id <= servers; id++) {
    const matchIndex = from.number();
    const nextIndex = from.number();
    progress.push(nextIndex === 0 ? null : { matchIndex, nextIndex });
  }
  return progress;
}
