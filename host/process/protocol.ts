/**
 * The line protocol between the simulator and a server process: JSON in Maelstrom's envelope
 * (`src`, `dest`, and a `body` with a `type`). Servers are named n1, n2, ... as in reports. Each
 * input line is answered by exactly one output line.
 */
import {
  NONE,
  type Durable,
  type Effect,
  type Input,
  type PeerConfig,
  type PeerId,
  type PeerMessage,
  type Role,
} from '../../contract/index.ts';
import { describeValue } from '../../lib/errors.ts';

/** The `src` of lines that do not come from another server. */
const SIMULATOR = 'sim';

/** The state that a server reports. */
export interface Shown {
  readonly role: Role;
  readonly term: number;
  readonly votedFor: PeerId;
  readonly leader: PeerId;
  readonly commitIndex: number;
}

/** A parsed answer. `shown` is null if the reported state is unchanged. */
export interface Answer {
  readonly effects: readonly Effect[];
  readonly shown: Shown | null;
  /** The number of writes so far. */
  readonly writes: number;
}

/** Thrown for an answer that is valid JSON but has the wrong shape. */
export class ShapeError extends Error {
  readonly path: string;
  readonly found: string;
  readonly wanted: string;

  constructor(path: string, found: unknown, wanted: string) {
    super(path);
    this.path = path;
    this.found = describeValue(found);
    this.wanted = wanted;
  }
}

const WRITES: ReadonlySet<unknown> = new Set([
  'saveHardState',
  'appendEntries',
  'saveSnapshot',
  'saveBlob',
]);

type Fields = Readonly<Record<string, unknown>>;

/** Returns the `init` line, the first that a server reads. */
export function startLine(config: PeerConfig, durable: Durable): string {
  const { peers, bootstrap, electionTimeoutMinUs, electionTimeoutMaxUs, heartbeatUs } = config;
  return lineTo(config, SIMULATOR, {
    type: 'init',
    node_id: serverName(config.id),
    node_ids: peers.map(serverName),
    voters: bootstrap.voters.map(serverName),
    electionTimeoutMinUs,
    electionTimeoutMaxUs,
    heartbeatUs,
    durable: { ...durable, votedFor: serverName(durable.votedFor) },
  });
}

export function inputLine(config: PeerConfig, input: Input): string {
  if (input.type !== 'message') return lineTo(config, SIMULATOR, input);
  return lineTo(config, serverName(input.from), input.message);
}

function lineTo({ id, chance }: PeerConfig, src: string | null, body: object): string {
  return JSON.stringify({ src, dest: serverName(id), body, random: chance!.word() });
}

/**
 * Parses an answer. `writes` is the number of earlier writes. Throws SyntaxError if the line is not
 * JSON, and {@link ShapeError} if it has the wrong shape.
 */
export function readAnswer(line: string, writes: number): Answer {
  const answer = expectObject('the whole', JSON.parse(line));
  const { effects = [], view } = answer;
  if (!Array.isArray(effects)) throw new ShapeError('effects', effects, 'a list');
  let count = writes;
  const read = effects.map((each, i): Effect => {
    const effect = expectObject(`effects[${i}]`, each);
    if (isWrite(effect)) count++;
    return parseEffect(effect, `effects[${i}]`, count);
  });
  return { effects: read, shown: view === undefined ? null : parseView(view), writes: count };
}

function isWrite({ type }: Fields): boolean {
  return WRITES.has(type);
}

/** Converts server names to IDs and numbers the writes. The simulator validates the rest. */
function parseEffect(effect: Fields, path: string, writes: number): Effect {
  const { type, dest, body, requires = writes, votedFor, leader } = effect;
  switch (type) {
    case 'send': {
      const message = expectObject(`${path}.body`, body) as unknown as PeerMessage;
      return {
        type,
        to: parseServerName(`${path}.dest`, dest),
        message,
        requires: Number(requires),
      };
    }
    case 'saveHardState':
      return {
        ...(effect as unknown as Extract<Effect, { type: 'saveHardState' }>),
        votedFor: parseServerName(`${path}.votedFor`, votedFor),
        token: writes,
      };
    case 'requestDropped':
      return {
        ...(effect as unknown as Extract<Effect, { type: 'requestDropped' }>),
        leader: parseServerName(`${path}.leader`, leader),
      };
    default:
      return (isWrite(effect) ? { ...effect, token: writes } : effect) as unknown as Effect;
  }
}

function parseView(view: unknown): Shown {
  const { role, term, votedFor, leader, commitIndex } = expectObject('view', view);
  return {
    role: role as Role,
    term: term as number,
    votedFor: parseServerName('view.votedFor', votedFor),
    leader: parseServerName('view.leader', leader),
    commitIndex: commitIndex as number,
  };
}

function expectObject(path: string, value: unknown): Fields {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Fields;
  throw new ShapeError(path, value, 'an object');
}

function serverName(id: PeerId): string | null {
  return id === NONE ? null : `n${id}`;
}

function parseServerName(path: string, name: unknown): PeerId {
  if (name === null || name === undefined) return NONE;
  const id = typeof name === 'string' ? /^n([1-9][0-9]{0,5})$/.exec(name)?.[1] : undefined;
  if (id === undefined) throw new ShapeError(path, name, 'a server\'s name, such as "n2", or null');
  return Number(id);
}
