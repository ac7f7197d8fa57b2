/** Reads what a module wants to be done. `raft_sim.h` describes each part. */
import {
  TIMER_MEANINGS,
  type Claims,
  type Effect,
  type LogEntry,
  type Snapshot,
} from '../../../contract/index.ts';
import { EFFECT, KIND_NAMES } from './codes.ts';
import type { WasmMessage } from './messages.ts';
import type { Reader } from './reader.ts';

/** The list begins with its length in bytes. */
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

// Fields are read in the order in which they stand here.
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

/** A message that claims no term claims nothing. */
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
