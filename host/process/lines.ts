/**
 * The lines between the world and a server that is a program: JSON, in the envelopes of Maelstrom (`src`, `dest`, and a `body`
 * with a `type`). Servers are called n1, n2, ... as in reports. Each line in is answered by one line out.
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

/** Where lines come from that no other server has sent. */
const WORLD = 'sim';

/** What a server shows of itself. */
export interface Shown {
  readonly role: Role;
  readonly term: number;
  readonly votedFor: PeerId;
  readonly leader: PeerId;
  readonly commitIndex: number;
}

/** An answer in the world's terms. `shown` is null if nothing has changed. */
export interface Answer {
  readonly effects: readonly Effect[];
  readonly shown: Shown | null;
  /** Writes so far. */
  readonly writes: number;
}

/** An answer of another shape. */
export class Misshapen extends Error {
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

/** The first line of a server. */
export function startLine(config: PeerConfig, durable: Durable): string {
  const { peers, bootstrap, electionTimeoutMinUs, electionTimeoutMaxUs, heartbeatUs } = config;
  return lineTo(config, WORLD, {
    type: 'init',
    node_id: nameOf(config.id),
    node_ids: peers.map(nameOf),
    voters: bootstrap.voters.map(nameOf),
    electionTimeoutMinUs,
    electionTimeoutMaxUs,
    heartbeatUs,
    durable: { ...durable, votedFor: nameOf(durable.votedFor) },
  });
}

export function inputLine(config: PeerConfig, input: Input): string {
  if (input.type !== 'message') return lineTo(config, WORLD, input);
  return lineTo(config, nameOf(input.from), input.message);
}

function lineTo({ id, chance }: PeerConfig, src: string | null, body: object): string {
  return JSON.stringify({ src, dest: nameOf(id), body, random: chance!.word() });
}

/** Throws SyntaxError if it is no JSON, and {@link Misshapen}. `writes`: those before. */
export function readAnswer(line: string, writes: number): Answer {
  const answer = fieldsOf('the whole', JSON.parse(line));
  const { effects = [], view } = answer;
  if (!Array.isArray(effects)) throw new Misshapen('effects', effects, 'a list');
  let count = writes;
  const read = effects.map((each, i): Effect => {
    const effect = fieldsOf(`effects[${i}]`, each);
    if (isWrite(effect)) count++;
    return effectOf(effect, `effects[${i}]`, count);
  });
  return { effects: read, shown: view === undefined ? null : shownIn(view), writes: count };
}

function isWrite({ type }: Fields): boolean {
  return WRITES.has(type);
}

/** Only names, and the numbers of writes, differ from the effects of the contract; the world judges the rest. */
function effectOf(effect: Fields, path: string, writes: number): Effect {
  const { type, dest, body, requires = writes, votedFor, leader } = effect;
  switch (type) {
    case 'send': {
      const message = fieldsOf(`${path}.body`, body) as unknown as PeerMessage;
      return { type, to: idOf(`${path}.dest`, dest), message, requires: Number(requires) };
    }
    case 'saveHardState':
      return {
        ...(effect as unknown as Extract<Effect, { type: 'saveHardState' }>),
        votedFor: idOf(`${path}.votedFor`, votedFor),
        token: writes,
      };
    case 'requestDropped':
      return {
        ...(effect as unknown as Extract<Effect, { type: 'requestDropped' }>),
        leader: idOf(`${path}.leader`, leader),
      };
    default:
      return (isWrite(effect) ? { ...effect, token: writes } : effect) as unknown as Effect;
  }
}

function shownIn(view: unknown): Shown {
  const { role, term, votedFor, leader, commitIndex } = fieldsOf('view', view);
  return {
    role: role as Role,
    term: term as number,
    votedFor: idOf('view.votedFor', votedFor),
    leader: idOf('view.leader', leader),
    commitIndex: commitIndex as number,
  };
}

function fieldsOf(path: string, value: unknown): Fields {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Fields;
  throw new Misshapen(path, value, 'an object');
}

function nameOf(id: PeerId): string | null {
  return id === NONE ? null : `n${id}`;
}

function idOf(path: string, name: unknown): PeerId {
  if (name === null || name === undefined) return NONE;
  const id = typeof name === 'string' ? /^n([1-9][0-9]{0,5})$/.exec(name)?.[1] : undefined;
  if (id === undefined) throw new Misshapen(path, name, 'a server\'s name, such as "n2", or null');
  return Number(id);
}
