/**
 * What the parts of a campaign came to, taken together: the same as if one machine had done all of it. Each part has left a
 * file, with its failures beside it.
 */
import { readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describeValue, RaftSimError } from '../../lib/errors.ts';
import { describeSystemError } from '../../lib/system-error.ts';
import { fieldOf, isRecord } from '../../sim/schedule/file/errors.ts';
import { readTextFile } from '../../project/files/read-text.ts';
import { checkEngine } from '../kinds/fuzz/definition.ts';
import { isCompatibleVersion } from './compatibility.ts';
import { kindOf, parseJournal, withoutBigints, type JournalFile } from './file.ts';
import type { PartKind, PartName } from './campaign-kind.ts';
import { JOURNAL_ENDING } from './writer.ts';

const RESULT = 'the result of a campaign, as --results leaves it';

export interface Merged<Q, S> {
  /** As one machine would have been asked. */
  readonly request: Q;
  readonly basis: Readonly<Record<string, string>>;
  readonly state: S;
  readonly parts: number;
  /** Parts that have left nothing, or that have not come to their end. */
  readonly missing: readonly number[];
}

/** The results below these directories, and files named themselves, in order. Throws RaftSimError E_FILE. */
export function findResults(paths: readonly string[]): readonly string[] {
  const found = paths.flatMap((path) => resultsAt(path));
  if (found.length > 0) return found.toSorted();
  const source = paths.join(', ');
  throw new RaftSimError('E_FILE', { source, found: 'no journal', expected: RESULT });
}

/** The results below `path`, or the file itself. Throws RaftSimError E_FILE if it cannot be read. */
export function resultsAt(path: string): readonly string[] {
  try {
    if (!statSync(path).isDirectory()) return [path];
    return readdirSync(path, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith(JOURNAL_ENDING) && !/(?:^|[\\/])\.[^\\/]*$/.test(name))
      .map((name) => join(path, name));
  } catch (error) {
    const found = describeSystemError(error);
    throw new RaftSimError('E_FILE', { source: path, found, expected: RESULT });
  }
}

/** Which kind of campaign has left the result. Throws what reading and parsing it throws. */
export function kindOfResult(path: string): PartName {
  return kindOf(readTextFile(path, RESULT), path);
}

/** What a kind asks of the first file: whether this engine can report it. The others are like it. */
export type CheckFirst<Q, S> = (file: JournalFile<Q, S>, source: string) => unknown;

/**
 * Adds up the results in these files, of which there is one at least. Throws RaftSimError: what reading and parsing a file
 * throw, E_OTHER_ENGINE, what `check` throws, and E_SCHEMA at the first file that is of another campaign than the first one, or
 * of a part that was there before.
 */
export function mergeResults<Q, S>(
  kind: PartKind<Q, S>,
  paths: readonly string[],
  check: CheckFirst<Q, S> = () => undefined,
  onRead: (files: number) => void = () => undefined,
): Merged<Q, S> {
  const read = (path: string): JournalFile<Q, S> =>
    parseJournal(readTextFile(path, RESULT), path, kind);
  const source = paths[0]!;
  const first = read(source);
  checkEngine(first, source);
  check(first, source);
  const head = headOf(kind, first);
  /** By the number of the part: the file that it came from. */
  const sources = new Map<number, string>();
  const ended = new Set<number>();
  const request = kind.withShard(first.request, undefined);
  const sum = new PairwiseSum<S>((a, b) => kind.add(a, b, { request, directory: '.' }));
  paths.forEach((path, i) => {
    const file = i === 0 ? first : readLike(source, () => read(path));
    // The first file has a compatible version, so any other compatible one counts as equal.
    const { version } = (isCompatibleVersion(file.engine.version) ? first : file).engine;
    requireSame(path, headOf(kind, { ...file, engine: { ...file.engine, version } }), source, head);
    const { index } = partOf(kind, file);
    const before = sources.get(index);
    if (before !== undefined) {
      throw other(path, PART, String(index), `another part than ${before} has`);
    }
    sources.set(index, path);
    if (file.ended) ended.add(index);
    sum.add(kind.add(kind.nothing, file.state, { request, directory: dirname(path) }));
    onRead(i + 1);
  });
  const { count: parts } = partOf(kind, first);
  const missing: number[] = [];
  for (let index = 1; index <= parts; index++) {
    // There may be fewer seeds than parts, and none for this one.
    const isEmpty = (): boolean =>
      kind.sizeOf(kind.withShard(request, { index, count: parts })) === 0n;
    if (!ended.has(index) && !isEmpty()) missing.push(index);
  }
  return { request, basis: first.basis, state: sum.total(kind.nothing), parts, missing };
}

/** Adds up sums of as many parts each, so that what is there is not copied again for every part of thousands. */
class PairwiseSum<S> {
  /** At place k what 2^k parts come to; undefined: there is none. */
  private readonly sums: (S | undefined)[] = [];
  private readonly plus: (a: S, b: S) => S;

  constructor(plus: (a: S, b: S) => S) {
    this.plus = plus;
  }

  add(state: S): void {
    let sum = state;
    for (let place = 0; ; place++) {
      const before = this.sums[place];
      this.sums[place] = before === undefined ? sum : undefined;
      if (before === undefined) return;
      sum = this.plus(before, sum);
    }
  }

  total(nothing: S): S {
    return this.sums.reduce<S>(
      (all, sum) => (sum === undefined ? all : this.plus(all, sum)),
      nothing,
    );
  }
}

const PART = 'request.shard.index';

function partOf<Q, S>(
  kind: PartKind<Q, S>,
  { request }: JournalFile<Q, S>,
): { readonly index: number; readonly count: number } {
  return kind.shardOf(request) ?? { index: 1, count: 1 };
}

/** What all parts of a campaign have in common. */
function headOf<Q, S>(kind: PartKind<Q, S>, file: JournalFile<Q, S>): unknown {
  const { engine, peer, request, basis } = file;
  const whole = kind.withShard(request, undefined);
  const asked = { ...(kind.requestJson?.(whole) ?? whole), shard: partOf(kind, file).count };
  return withoutBigints({ engine, peer, request: asked, basis });
}

/** Names the first field that differs. */
function requireSame(path: string, found: unknown, source: string, expected: unknown): void {
  const place = differenceOf(found, expected);
  if (place === null) return;
  const [value, wanted] = [found, expected].map((each) =>
    describeValue(place.reduce(fieldOf, each)),
  );
  const field = place.join('.').replace(/^request\.shard$/, 'request.shard.count');
  throw other(path, field, value!, `${wanted}, as in ${source}`);
}

function differenceOf(a: unknown, b: unknown): readonly string[] | null {
  if (JSON.stringify(a) === JSON.stringify(b)) return null;
  if (!isRecord(a) || !isRecord(b)) return [];
  for (const key of new Set([...Object.keys(a), ...Object.keys(b)])) {
    const inside = differenceOf(a[key], b[key]);
    if (inside !== null) return [key, ...inside];
  }
  return null;
}

/** Says of a file of another kind which one decides. */
function readLike<F>(source: string, read: () => F): F {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof RaftSimError) || error.path !== 'kind') throw error;
    throw other(error.source, error.path, error.found, `${error.expected}, as in ${source}`);
  }
}

function other(source: string, path: string, found: string, expected: string): RaftSimError {
  const hint = 'Name the files of one campaign, each part once.';
  return new RaftSimError('E_SCHEMA', { source, path, found, expected, hint });
}
