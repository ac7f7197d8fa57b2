/** Numeric options and their parsers. A parser throws RaftSimError E_USAGE for a bad value. */
import { createHash } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { Option } from 'commander';
import { MAX_SEED } from '../../campaign/engine/seeds.ts';
import { describeValue, RaftSimError, type ErrorDetails } from '../../lib/errors.ts';

const MAX_PEERS = 15;
const MAX_TIME_MS = 30 * 24 * 3_600_000;

export interface SeedRange {
  readonly first: bigint;
  /** Undefined for an open range. A time limit must then end the campaign. */
  readonly last: bigint | undefined;
}

export interface PeerRange {
  readonly min: number;
  readonly max: number;
}

const FROM = 'from:';

/**
 * Parses `7`, `1..1000`, the open range `1001..`, or `from:TEXT`, which derives the first seed from
 * a text such as a commit hash.
 */
export function parseSeedRange(text: string): SeedRange {
  if (text.startsWith(FROM)) return seedsFrom(text);
  const expected =
    'a seed or a range of seeds up to 18446744073709551615, such as 7, 1..1000 or 1001.., or from:TEXT';
  const [from = '', to, ...rest] = text.split('..');
  const first = parseSeedNumber(from);
  if (first === undefined || rest.length > 0) throw usage('--seeds', text, expected);
  if (to === undefined) return { first, last: first };
  if (to === '') return { first, last: undefined };
  const last = parseSeedNumber(to);
  if (last === undefined) throw usage('--seeds', text, expected);
  if (last >= first) return { first, last };
  throw usage('--seeds', text, 'a range that does not end before it begins');
}

/** The same text always gives the same first seed, and different texts are unlikely to overlap. */
function seedsFrom(text: string): SeedRange {
  const source = text.slice(FROM.length);
  if (source === '') throw usage('--seeds', text, `${FROM}TEXT, such as ${FROM}4f2a91c`);
  const digest = createHash('sha256').update(source).digest('hex');
  // Twelve digits are short enough to read aloud.
  return { first: BigInt(`0x${digest}`) % 1_000_000_000_000n, last: undefined };
}

/** Parses a decimal seed. Returns undefined for anything else. */
export function parseSeedNumber(text: string): bigint | undefined {
  if (!/^(0|[1-9][0-9]{0,19})$/.test(text)) return undefined;
  const value = BigInt(text);
  return value > MAX_SEED ? undefined : value;
}

/** Parses `500ms`, `60s`, `5m` or `2h` into milliseconds. */
export function parseDuration(text: string): number {
  const match = /^([0-9]{1,9})(ms|s|m|h)$/.exec(text);
  const units: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };
  const ms = match === null ? NaN : Number(match[1]) * (units[match[2] ?? ''] ?? NaN);
  if (ms >= 1 && ms <= MAX_TIME_MS) return ms;
  throw usage('--time', text, 'a duration of 1ms to 720h, such as 500ms, 60s, 5m or 2h');
}

/** Parses `5` or `3..7`. */
export function parsePeerRange(text: string): PeerRange {
  const match = /^([1-9][0-9]?)(?:\.\.([1-9][0-9]?))?$/.exec(text);
  const min = Number(match?.[1]);
  const max = Number(match?.[2] ?? match?.[1]);
  if (min >= 1 && min <= max && max <= MAX_PEERS) return { min, max };
  throw usage(
    '--peers',
    text,
    `a number of servers from 1 to ${MAX_PEERS}, or a range such as 3..7`,
  );
}

/** Parses a single number of servers. */
export function parsePeers(text: string): number {
  return parseInteger('--peers', text, 1, MAX_PEERS);
}

export function parseInteger(option: string, text: string, min: number, max: number): number {
  const value = /^(?:0|[1-9][0-9]{0,14})$/.test(text) ? Number(text) : NaN;
  if (value >= min && value <= max) return value;
  throw usage(option, text, `an integer from ${min} to ${max}`);
}

/** An E_USAGE error for a malformed value: `SOURCE: found X, expected Y`. */
export function usage(source: string, found: string, expected: string, hint = ''): RaftSimError {
  return new RaftSimError('E_USAGE', { source, found: describeValue(found), expected, hint });
}

/** An E_USAGE error whose message is a sentence, such as one about options that conflict. */
export function usageError(
  message: string,
  { found, ...details }: Pick<ErrorDetails, 'source' | 'found' | 'expected' | 'hint'>,
): RaftSimError {
  return new RaftSimError('E_USAGE', { ...details, found: describeValue(found), message });
}

/** `--jobs N`: 1..256, by default one for each processor. */
export function jobsOption(description = 'number of worker threads'): Option {
  return new Option('--jobs <N>', description)
    .argParser((text) => parseInteger('--jobs', text, 1, 256))
    .default(availableParallelism(), 'one per core');
}

/** `--seeds A..B` for commands that need a last seed. The default is the first thousand. */
export function boundedSeedsOption(): Option {
  return new Option('--seeds <A..B>', 'the seeds to run, both ends included')
    .argParser((text) => {
      const { first, last } = parseSeedRange(text);
      if (last !== undefined) return { first, last };
      throw usage('--seeds', `${first}..`, 'a range that ends, such as 1..1000');
    })
    .default({ first: 1n, last: 1_000n }, '1..1000');
}
