/** Writes what happens to a server for its module. `raft_sim.h` describes each part. */
import {
  TIMER_MEANINGS,
  type Durable,
  type Input,
  type LogEntry,
  type PeerConfig,
} from '../../../contract/index.ts';
import { unreachable } from '../../../lib/unreachable.ts';
import { INPUT, KIND_NAMES } from './codes.ts';
import type { WasmMessage } from './messages.ts';
import type { Writer } from './writer.ts';

/** What a server is told at its start, and what it finds on its disk. */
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
