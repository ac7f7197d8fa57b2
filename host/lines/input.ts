/**
 * The input lines of the line protocol, version 2: JSON in Maelstrom's envelope (`src`, `dest`, and
 * a `body` with a `type`). Servers are named n1, n2, ... as in reports. schema.ts describes them.
 */
import type {
  AnyInput,
  Configuration,
  Durable,
  LogEntry,
  PeerConfig,
  Snapshot,
} from '../../contract/index.ts';
import { serverName } from './shape.ts';
import { tickSettings } from './ticks.ts';

/** The `src` of lines that do not come from another server. */
export const SIMULATOR = 'sim';

/** Returns the `init` line, the first that a server reads. */
export function startLine(config: PeerConfig, durable: Durable): string {
  const body = {
    type: 'init',
    protocol: 2,
    node_id: serverName(config.id),
    node_ids: config.peers.map(serverName),
    voters: config.bootstrap.voters.map(serverName),
    learners: config.bootstrap.learners.map(serverName),
    electionTimeoutMinUs: config.electionTimeoutMinUs,
    electionTimeoutMaxUs: config.electionTimeoutMaxUs,
    heartbeatUs: config.heartbeatUs,
    ...tickSettings(config),
    noopOnElection: config.noopOnElection,
    maxEntriesPerMessage: config.maxEntriesPerMessage,
    maxInflight: config.maxInflight,
    clockDriftPpm: config.clockDriftPpm,
    options: config.options ?? {},
    diagnostics: config.diagnostics === true,
    ...(config.sources === true && { sources: true }),
    durable: encodeDurable(durable),
  };
  return envelope(config, SIMULATOR, JSON.stringify(body), '');
}

/** Returns the line of an input. `fields` are further fields of it, each with a leading comma. */
export function inputLine(config: PeerConfig, input: AnyInput, fields: string): string {
  const src = input.type === 'message' ? `n${input.from}` : SIMULATOR;
  return envelope(config, src, encodeBody(input), fields);
}

function encodeBody(input: AnyInput): string {
  switch (input.type) {
    case 'message':
      return JSON.stringify(input.message);
    // These two are frequent, and JSON.stringify is slow to enter.
    case 'persisted':
      return `{"type":"persisted","token":${input.token}}`;
    case 'timer':
      return input.timer === 'tick' ? '{"type":"timer","timer":"tick"}' : JSON.stringify(input);
    case 'reconfigure': {
      const { type, id } = input;
      const voters = input.voters.map(serverName);
      const learners = input.learners.map(serverName);
      return JSON.stringify({ type, id, voters, learners });
    }
    case 'transfer':
    case 'sendFailed':
      return JSON.stringify({ ...input, to: serverName(input.to) });
    default:
      return JSON.stringify(input);
  }
}

/** Returns a line, without its newline. */
function envelope(config: PeerConfig, src: string, json: string, fields: string): string {
  const { id, chance, clock } = config;
  const time =
    clock === undefined
      ? ''
      : `,"clock":{"earliestUs":${clock.earliestUs},"latestUs":${clock.latestUs}}`;
  return `{"src":"${src}","dest":"n${id}","body":${json},"random":${chance!.word()}${time}${fields}}`;
}

/** Returns the `random` field of a line that {@link envelope} wrote. */
export function randomOf(line: string): number {
  const key = '"random":';
  return Number.parseInt(line.slice(line.lastIndexOf(key) + key.length), 10);
}

function encodeDurable(durable: Durable): object {
  const { term, votedFor, commitIndex, snapshot, entries, trailing } = durable;
  const blobs: [string, unknown][] = [];
  const bytes: [string, string][] = [];
  for (const [key, data] of Object.entries(durable.blobs ?? {})) {
    if (ArrayBuffer.isView(data)) bytes.push([key, (data as Uint8Array).toBase64()]);
    else blobs.push([key, data]);
  }
  // JSON omits the members that are undefined.
  return {
    term,
    votedFor: serverName(votedFor),
    commitIndex,
    snapshot: snapshot && withNames(snapshot),
    trailing: trailing?.map(withNames),
    entries: entries.map(withNames),
    blobs: blobs.length === 0 ? undefined : Object.fromEntries(blobs),
    bytes: bytes.length === 0 ? undefined : Object.fromEntries(bytes),
  };
}

function withNames(stored: LogEntry | Snapshot): object {
  const { configuration } = stored as { readonly configuration?: Configuration };
  if (configuration === undefined) return stored;
  const { voters, outgoing, learners } = configuration;
  return {
    ...stored,
    configuration: {
      voters: voters.map(serverName),
      outgoing: outgoing.map(serverName),
      learners: learners.map(serverName),
    },
  };
}
