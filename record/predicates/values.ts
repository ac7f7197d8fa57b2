/** Parses, type-checks and evaluates the operands of a comparison in a predicate. */
import { NONE, ROLES, type PeerId } from '../../contract/peer.ts';
import { lacks, placeOf, valueAt, type PlaceType } from '../paths.ts';
import type { PredicateFacts } from './facts.ts';
import { unexpectedToken, type PredicateSource, type Token } from './tokens.ts';

type ValueType = Exclude<PlaceType, 'whole'>;

export interface Operand {
  readonly type: ValueType;
  read(facts: PredicateFacts): unknown;
  /** For a peer-defined field, whether it cannot exist in these facts. */
  isNowhere?(facts: PredicateFacts): boolean;
  /** The source text. */
  readonly name?: string;
}

/** A token to parse, with the number of servers. */
export interface ValueToken {
  readonly source: PredicateSource;
  readonly token: Token;
  readonly peers: number;
}

export const OPERATORS: readonly string[] = ['==', '!=', '<', '<=', '>', '>='];

/** What each type can be compared with. */
const WANTED: Readonly<Record<ValueType, string>> = {
  number: 'a number',
  time: 'a time such as 1.5s, 150ms or 20us',
  role: ROLES.join(', '),
  peer: 'a server such as n1, or none',
  boolean: 'true or false',
  open: 'a number, true, false, null, none, a server, or a text in quotation marks',
};

const UNITS: Readonly<Record<string, number>> = { us: 0, ms: 3, s: 6 };

/**
 * Parses an operand. `other` is the left operand, if this is the right one. Throws RaftSimError
 * E_USAGE.
 */
export function parseOperand(from: ValueToken, other?: Operand): Operand {
  const { source, token } = from;
  switch (token.kind) {
    case 'number':
      return constant(...parseNumberToken(source, token));
    case 'text':
      return constant('open', token.text);
    case 'word':
      return parseWord(from, other);
    default:
      throw unexpectedToken(source, token, WANTED[other?.type ?? 'open']);
  }
}

function constant(type: ValueType, value: unknown): Operand {
  return { type, read: () => value };
}

/** Parses a time into microseconds. Throws RaftSimError E_USAGE if the token is not a time. */
export function parseTime(source: PredicateSource, token: Token): number {
  const [type, value = 0] = token.kind === 'number' ? parseNumberToken(source, token) : [];
  if (type === 'time') return value;
  throw unexpectedToken(source, token, WANTED.time);
}

/** Shifts digits rather than multiplying, so that `1.1s` is exactly 1,100,000 us. */
function parseNumberToken(source: PredicateSource, token: Token): [type: ValueType, value: number] {
  const [, whole = '', fraction = '', unit] = /^(-?\d+)(?:\.(\d+))?(?:n|(us|ms|s))?$/.exec(
    token.text,
  )!;
  const places = unit === undefined ? 0 : UNITS[unit]!;
  const value = Number(whole + fraction.padEnd(places, '0'));
  if (fraction.length > places || !Number.isSafeInteger(value)) {
    const expected = unit === undefined ? 'a whole number' : 'a time in whole microseconds';
    throw unexpectedToken(source, token, expected);
  }
  return [unit === undefined ? 'number' : 'time', value];
}

function parseWord({ source, token, peers }: ValueToken, other: Operand | undefined): Operand {
  const [first = '', ...path] = token.text.split('.');
  const id = /^n([0-9]{1,2})$/.exec(first)?.[1];
  if (id !== undefined && (Number(id) < 1 || Number(id) > peers)) {
    throw unexpectedToken(source, token, `a server, n1 to n${peers}`);
  }
  if (path.length === 0) {
    if (id !== undefined && other !== undefined) return constant('peer', Number(id));
    return bareWord(source, token, other);
  }
  if (id !== undefined) return parseServerField(source, token, Number(id), path);
  if (first !== 'message') {
    throw unexpectedToken(source, token, 'a server before the dot, such as n1, or message', [
      'message',
    ]);
  }
  return {
    type: 'open',
    name: token.text,
    read: ({ message }) => valueAt(message?.body, path),
    isNowhere: ({ message }) => lacks(message?.body, path),
  };
}

function bareWord(source: PredicateSource, token: Token, other: Operand | undefined): Operand {
  const { text } = token;
  if (text === 'event') return { type: 'number', read: ({ number }) => number };
  if (text === 'time') return { type: 'time', read: ({ timeUs }) => timeUs };
  if (text === 'term') return { type: 'number', read: termOf };
  if (other !== undefined) {
    if (ROLES.some((role) => role === text)) return constant('role', text);
    if (text === 'true' || text === 'false') return constant('boolean', text === 'true');
    if (text === 'none') return constant('peer', NONE);
    if (text === 'null') return constant('open', null);
  }
  const words = other?.type === 'role' ? ROLES : [...ROLES, 'none', 'null', 'true', 'false'];
  throw unexpectedToken(source, token, WANTED[other?.type ?? 'open'], words);
}

/** The term of the message received, or else of the event's server. */
function termOf(facts: PredicateFacts): unknown {
  if (facts.message !== null) return facts.message.term;
  return facts.node === NONE ? undefined : facts.valueAt(facts.node, ['term']);
}

function parseServerField(
  source: PredicateSource,
  token: Token,
  peer: PeerId,
  path: readonly string[],
): Operand {
  const place = placeOf(path);
  if ('names' in place) {
    const head = [`n${peer}`, ...place.below].join('.');
    const words = place.names.map((name) => `${head}.${name}`);
    const expected =
      words.length === 0
        ? `${head}, which has no parts`
        : `${head}. and one of ${place.names.join(', ')}`;
    throw unexpectedToken(source, token, expected, words);
  }
  if (place.type === 'whole') {
    throw unexpectedToken(source, token, 'one of its parts, a single value');
  }
  const read = (facts: PredicateFacts): unknown =>
    facts.comparedAt === undefined ? facts.valueAt(peer, path) : facts.comparedAt(peer, path);
  if (place.type !== 'open') return { type: place.type, read };
  const isNowhere = (facts: PredicateFacts): boolean => facts.lacks(peer, path);
  return { type: 'open', read, isNowhere, name: token.text };
}

/** Returns null if the comparison is well typed, and otherwise what the right operand should be. */
export function checkComparison(left: Operand, order: string, right: Operand): string | null {
  const isEquality = order === '==' || order === '!=';
  if (!isEquality && !['number', 'time', 'open'].includes(left.type)) {
    return `${WANTED[left.type]}, after == or !=`;
  }
  if (left.type === right.type) return null;
  // Peer-defined fields are never times.
  const isOpen = left.type === 'open' || right.type === 'open';
  return isOpen && left.type !== 'time' && right.type !== 'time' ? null : WANTED[left.type];
}

/** Evaluates a comparison. Every comparison with a missing value is false. */
export function compareValues(left: unknown, order: string, right: unknown): boolean {
  if (left === undefined || right === undefined) return false;
  if (!isNumeric(left) || !isNumeric(right))
    return order === '==' ? left === right : order === '!=' && left !== right;
  // oxlint-disable-next-line eqeqeq -- a bigint must equal its number
  const isEqual = left == right;
  if (order === '==' || order === '!=') return isEqual === (order === '==');
  if (order === '<') return left < right;
  if (order === '<=') return left <= right;
  return order === '>' ? left > right : left >= right;
}

function isNumeric(value: unknown): value is number | bigint {
  return typeof value === 'number' || typeof value === 'bigint';
}
