/** Runs code as a program of the line protocol, without a process. */
import type {
  AnyInput,
  Configuration,
  Durable,
  Effect,
  LogView,
  Peer,
  PeerConfig,
  PeerView,
} from '../../../contract/index.ts';
import { linePeer, type LineOptions } from '../line-peer.ts';

// oxlint-disable-next-line typescript/no-explicit-any -- parsed JSON
type Json = any;

/** A peer whose servers answer with the functions that `start` returns. */
export function answering(start: () => (line: string) => string, options: LineOptions = {}): Peer {
  return linePeer('test', { name: 'lines', ...options }, () => ({
    ask: start(),
    takeOutput: () => '',
    stop() {},
  }));
}

/**
 * Returns `peer` behind the line protocol. Its servers know nothing but their lines. The conversions
 * follow docs/reference/lines.md, and share no code with the host.
 */
export function overLines(peer: Peer, onLine: (line: string) => void = () => {}): Peer {
  return answering(() => {
    let config: PeerConfig;
    let state: unknown;
    return (line) => {
      const { src, body, clock } = JSON.parse(line);
      const isStart = src === 'sim' && body.type === 'init';
      if (isStart) config = readConfig(body);
      const result = isStart
        ? peer.init({ ...config, clock }, readDurable(body.durable))
        : peer.step({ ...config, clock }, state, readInput(src, body) as never);
      state = result.state;
      const effects = result.effects.map(writeEffect);
      const reply = JSON.stringify({ effects, view: writeView(peer.view(state)) });
      onLine(line);
      onLine(reply);
      return reply;
    };
  }, peer);
}

const id = (server: string | null): number => Number(server?.slice(1) ?? 0);
const name = (server: number): string | null => (server === 0 ? null : `n${server}`);

function readConfig(init: Json): PeerConfig {
  const bootstrap = { voters: init.voters.map(id), outgoing: [], learners: init.learners.map(id) };
  return { ...init, id: id(init.node_id), peers: init.node_ids.map(id), bootstrap };
}

function readDurable({ bytes = {}, ...durable }: Json): Durable {
  const read = (stored: Json): Json => withServers(stored && { ...stored, ...stored.context }, id);
  for (const [key, text] of Object.entries<string>(bytes)) {
    durable.blobs = { ...durable.blobs, [key]: Uint8Array.from(Buffer.from(text, 'base64')) };
  }
  if (durable.trailing !== undefined) durable.trailing = durable.trailing.map(read);
  const { votedFor, snapshot, entries } = durable;
  return {
    ...durable,
    votedFor: id(votedFor),
    snapshot: read(snapshot),
    entries: entries.map(read),
  };
}

function readInput(src: string, body: Json): AnyInput {
  if (src !== 'sim') return { type: 'message', from: id(src), message: body };
  if ('to' in body) return { ...body, to: id(body.to) };
  if ('voters' in body)
    return { ...body, voters: body.voters.map(id), learners: body.learners.map(id) };
  return body;
}

function writeEffect(effect: Effect): object {
  if (effect.type === 'send') {
    return { type: 'send', dest: name(effect.to), body: effect.message, requires: effect.requires };
  }
  const { token: _, ...fields } = effect as Json;
  for (const key of ['votedFor', 'leader', 'to'])
    if (key in fields) fields[key] = name(fields[key]);
  if ('entries' in fields) fields.entries = fields.entries.map(written);
  if ('snapshot' in fields) fields.snapshot = written(fields.snapshot);
  if (!ArrayBuffer.isView(fields.data)) return fields;
  return {
    ...fields,
    data: undefined,
    bytes: Buffer.from(fields.data as Uint8Array).toString('base64'),
  };
}

function writeView(view: PeerView): object {
  const { role, term, commitIndex, preCandidate, tickLease, log, progress } = view;
  const known = progress?.slice(1).map((each, i) => {
    return [name(i + 1), each && { matchIndex: each.matchIndex, nextIndex: each.nextIndex }];
  });
  return {
    ...(written({ configuration: view.configuration }) as object),
    role,
    term,
    votedFor: name(view.votedFor),
    leader: name(view.leader),
    commitIndex,
    preCandidate,
    tickLease,
    log: writeLog(log),
    progress: known === undefined ? null : Object.fromEntries(known),
  };
}

function writeLog(log: LogView): object {
  const { snapshotIndex, snapshotTerm, lastIndex } = log;
  const entries = Array.from({ length: lastIndex - snapshotIndex }, (_, i) =>
    written(log.entryAt(snapshotIndex + 1 + i)),
  );
  return { snapshotIndex, snapshotTerm, after: snapshotIndex, entries };
}

function written(stored: Json): Json {
  if (stored.written === undefined) return withServers(stored, name);
  // LeaseGuard stamps its entries with fields of its own.
  const { term, kind, command, configuration, ...context } = stored;
  return withServers({ term, kind, command, configuration, context }, name);
}

function withServers(stored: Json, convert: (server: Json) => unknown): Json {
  const configuration: Configuration | undefined = stored?.configuration;
  if (configuration === undefined) return stored;
  const lists = Object.entries(configuration).map(([key, list]) => [key, list.map(convert)]);
  return { ...stored, configuration: Object.fromEntries(lists) };
}
