/**
 * The line protocol, version 1. Programs written for it get the same bytes as ever, and may put
 * fields of their own into a reply. It has no reads, membership changes, progress or options.
 */
import {
  NONE,
  type AnyInput,
  type Durable,
  type Effect,
  type PeerConfig,
  type PeerId,
  type PeerMessage,
  type Role,
} from '../../contract/index.ts';
import { isRecord } from '../../lib/arguments.ts';
import { closest } from '../../lib/errors.ts';
import { envelope, SIMULATOR } from './input.ts';
import { UNNUMBERED, type Reply, type ViewChange } from './reply.ts';
import { reject, serverName, serverOrNone, ShapeError, unknownField } from './shape.ts';

type Fields = Readonly<Record<string, unknown>>;

export function startLine(config: PeerConfig, durable: Durable): string {
  const { peers, bootstrap, electionTimeoutMinUs, electionTimeoutMaxUs, heartbeatUs } = config;
  return envelope(config, SIMULATOR, {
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

export function inputLine(config: PeerConfig, input: AnyInput): string {
  if (input.type !== 'message') return envelope(config, SIMULATOR, input);
  return envelope(config, `n${input.from}`, input.message);
}

const REPLY_FIELDS = ['effects', 'view'];

/** Converts a parsed reply. Throws {@link ShapeError}; the simulator validates the rest. */
export function readReply(value: unknown): Reply {
  const fields = expectObject('', value);
  const { effects = [], view } = fields;
  for (const name in fields) {
    if (name !== 'effects' && name !== 'view') checkOwnField(fields, name);
  }
  if (!Array.isArray(effects)) reject(effects, 'a list', 'effects');
  const read = effects.map((each, i) => readEffect(each, `effects[${i}]`));
  return view === undefined ? { effects: read } : { effects: read, view: readView(view) };
}

/** Rejects a field that stands in for `effects` or `view`: ignoring it would discard the reply. */
function checkOwnField(fields: Fields, name: string): void {
  const meant = closest(name, REPLY_FIELDS);
  if (meant !== undefined && !(meant in fields) && typeof fields[name] === 'object') {
    throw unknownField(name, REPLY_FIELDS);
  }
  if (name === 'body' && !('effects' in fields) && !('view' in fields)) {
    const found = `the unknown fields ${Object.keys(fields).join(', ')}`;
    throw new ShapeError('', found, "effects and view; only inputs use Maelstrom's envelope");
  }
}

function readEffect(value: unknown, path: string): Effect {
  const effect = expectObject(path, value);
  const { type, dest, body, requires = UNNUMBERED, votedFor, leader } = effect;
  switch (type) {
    case 'send': {
      const message = expectObject(`${path}.body`, body) as unknown as PeerMessage;
      return { type, to: readServer(`${path}.dest`, dest), message, requires: Number(requires) };
    }
    case 'saveHardState':
      return { ...effect, votedFor: readServer(`${path}.votedFor`, votedFor) } as Effect;
    case 'requestDropped':
      return { ...effect, leader: readServer(`${path}.leader`, leader) } as Effect;
    case 'saveSnapshot':
      expectObject(`${path}.snapshot`, effect['snapshot']);
      return effect as Effect;
    default:
      return effect as Effect;
  }
}

/** Every member is replaced, so an omitted vote or leader means none. */
function readView(view: unknown): ViewChange {
  const { role, term, votedFor, leader, commitIndex, state } = expectObject('view', view);
  return {
    role: role as Role,
    term: term as number,
    votedFor: readServer('view.votedFor', votedFor),
    leader: readServer('view.leader', leader),
    commitIndex: commitIndex as number,
    ...(state === undefined ? {} : { state }),
  };
}

function expectObject(path: string, value: unknown): Fields {
  return isRecord(value) ? (value as Fields) : reject(value, 'an object', path);
}

function readServer(path: string, name: unknown): PeerId {
  try {
    return name === undefined ? NONE : serverOrNone.read(name);
  } catch (error) {
    if (error instanceof ShapeError) error.path = path;
    throw error;
  }
}
