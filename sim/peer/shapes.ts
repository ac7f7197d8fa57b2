/**
 * Validates at run time the values that a peer returns. Types do not protect JavaScript users or
 * code with casts, and a NaN would pass every comparison and cause a failure far from its source.
 *
 * The checks that run on every step are optimised for speed. The detailed ones run only after a
 * quick check or a step has failed.
 */
import type {
  Configuration,
  Effect,
  LogEntry,
  PeerView,
  StepResult,
} from '../../contract/index.ts';
import { describeValue } from '../../lib/errors.ts';
import { safeStringify } from '../node/commands.ts';
import type { Claims } from '../../contract/messages.ts';

/** Thrown when a peer returns a value of the wrong shape. */
export class ShapeError extends TypeError {
  override readonly name = 'ShapeError';
  /** The location of the value, such as `view, log.lastIndex`. */
  readonly path: string;
  readonly found: string;
  readonly expected: string;

  constructor(path: string, found: unknown, expected: string) {
    const value = describeValue(found);
    super(`${path}: found ${value}, expected ${expected}`);
    this.path = path;
    this.found = value;
    this.expected = expected;
  }
}

/** No run writes a longer log, so a view that reports one is wrong. */
const MAX_ENTRIES = 10_000_000;

const COUNT = 'a whole number, 0 to 4294967295';

/** Reports whether a value is a valid term, index or server id: an unsigned 32-bit integer. */
export function isCount(value: unknown): boolean {
  return (value as number) >>> 0 === value;
}

/**
 * Returns the result of `init` or `step`. Throws ShapeError unless it has a state and a list of
 * effects. Each effect is validated when it is executed.
 */
export function checkResult<R extends StepResult<unknown>>(of: 'init' | 'step', result: R): R {
  if (typeof result !== 'object' || result === null) {
    throw new ShapeError(of, result, 'an object with a state and a list of effects');
  }
  if (result.state === undefined) {
    throw new ShapeError(`${of}, state`, undefined, 'the state of the server');
  }
  if (!Array.isArray(result.effects)) {
    const expected = 'a list of effects; empty if there are none';
    throw new ShapeError(`${of}, effects`, result.effects, expected);
  }
  return result;
}

/** Whether `claims` has returned null or numbers. It is written so that NaN and undefined fail every comparison. */
export function areValidClaims(claims: Claims | null | undefined): boolean {
  if (claims === null || claims === undefined) return claims === null;
  const { term, vote = 0, match = 0, leads = 0 } = claims;
  // `true` compares as 1, but a peer that claims it has mistaken the field for a flag.
  if ((vote as unknown) === true || (match as unknown) === true) return false;
  return term >= 0 && vote >= 0 && match >= 0 && typeof leads === 'number' && leads >= 0;
}

/** Returns `view`. Throws ShapeError if its log or one of its main numbers is invalid. */
export function checkView(view: PeerView): PeerView {
  if (typeof view !== 'object' || view === null) {
    throw new ShapeError('view', view, 'what observers may read of a state (PeerView)');
  }
  const { log } = view;
  if (typeof log !== 'object' || log === null) {
    throw new ShapeError('view, log', log, 'what observers may read of the log (LogView)');
  }
  const { term, votedFor, commitIndex, lastApplied } = view;
  // Quick check: a non-number or fraction spoils the sum, and a negative number spoils the OR.
  const sum = term + votedFor + commitIndex + lastApplied + log.lastIndex;
  const isWhole = sum >>> 0 === sum && (term | votedFor | commitIndex | lastApplied) >= 0;
  if (!isWhole || log.lastIndex > MAX_ENTRIES) checkNumbers(view);
  return view;
}

/** Throws ShapeError at the first invalid number. */
function checkNumbers(view: PeerView): void {
  for (const name of ['term', 'votedFor', 'leader', 'commitIndex', 'lastApplied'] as const) {
    if (!isCount(view[name])) throw new ShapeError(`view, ${name}`, view[name], COUNT);
  }
  for (const name of ['lastIndex', 'lastTerm', 'snapshotIndex', 'snapshotTerm'] as const) {
    if (!isCount(view.log[name])) throw new ShapeError(`view, log.${name}`, view.log[name], COUNT);
  }
  const { lastIndex, snapshotIndex } = view.log;
  if (lastIndex - snapshotIndex > MAX_ENTRIES) {
    const expected = `at most ${MAX_ENTRIES} entries after the snapshot`;
    throw new ShapeError('view, log.lastIndex', lastIndex, expected);
  }
}

/** Throws ShapeError if a leader's progress holds an invalid index. */
function checkProgress({ progress }: PeerView): void {
  if (progress === null) return;
  if (!Array.isArray(progress)) throw new ShapeError('view, progress', progress, 'a list, or null');
  for (let id = 1; id < progress.length; id++) {
    const known = progress[id] ?? null;
    if (known === null) continue;
    if (isCount(known.matchIndex) && isCount(known.nextIndex)) continue;
    throw new ShapeError(
      `view, progress[${id}]`,
      safeStringify(known),
      'matchIndex and nextIndex, each a whole number from 0 on, or null',
    );
  }
}

/** Checks every number and reads both ends of the log, so that a faulty log throws here. */
function checkLog(view: PeerView): void {
  if (!hasValidNumbers(view)) checkNumbers(view);
  const { log } = view;
  checkEntryAt(log, log.snapshotIndex + 1);
  checkEntryAt(log, log.lastIndex);
}

/** The quick form of {@link checkNumbers}. */
function hasValidNumbers({
  term,
  votedFor,
  leader,
  commitIndex,
  lastApplied,
  log,
}: PeerView): boolean {
  if (!isCount(term) || !isCount(votedFor) || !isCount(leader)) return false;
  if (!isCount(commitIndex) || !isCount(lastApplied)) return false;
  const { lastIndex, lastTerm, snapshotIndex, snapshotTerm } = log;
  if (!isCount(lastIndex) || !isCount(lastTerm)) return false;
  return (
    isCount(snapshotIndex) && isCount(snapshotTerm) && lastIndex - snapshotIndex <= MAX_ENTRIES
  );
}

function checkEntryAt(log: PeerView['log'], index: number): void {
  const entry = log.entryAt(index);
  if (entry === undefined || isCount(entry.term)) return;
  const found = safeStringify(entry);
  throw new ShapeError(`view, log.entryAt(${index})`, found, 'an entry, or undefined');
}

/** Validates the whole view. Throws ShapeError, or whatever the peer's getters throw. */
export function checkWholeView(view: PeerView): void {
  checkProgress(view);
  if (view.configuration !== undefined) checkConfiguration(view.configuration);
  checkLog(view);
}

/** Throws ShapeError if the view of a peer with `applied-configurations` has no configuration. */
export function requireConfiguration({ configuration }: PeerView): void {
  if (configuration !== undefined) return;
  const expected = "the configuration in use, as the design is 'applied-configurations'";
  throw new ShapeError('view, configuration', configuration, expected);
}

/** Validates what may have changed since `before`. It runs after every step. */
export function checkChanged(view: PeerView, before: PeerView): void {
  if (view.progress !== before.progress) checkProgress(view);
  const { configuration } = view;
  if (configuration !== undefined && configuration !== before.configuration) {
    checkConfiguration(configuration);
  }
  if (view.role !== before.role || view.term !== before.term) checkLog(view);
  else if (!isCount(view.commitIndex) || !isCount(view.lastApplied)) checkNumbers(view);
}

/** Returns the error that reading the whole view throws, or null if there is none. */
export function findViewError(view: PeerView): { readonly error: unknown } | null {
  try {
    checkWholeView(checkView(view));
    return null;
  } catch (error) {
    return { error };
  }
}

type Check = (value: never) => string | null;

const count: Check = (value) => (isCount(value) ? null : COUNT);
const optionalCount: Check = (value) => (value === undefined ? null : count(value));
const flag: Check = (value) => (typeof value === 'boolean' ? null : 'true or false');
const text: Check = (value) => (typeof value === 'string' ? null : 'a text');
const optionalText: Check = (value) => (value === undefined ? null : text(value));
const outcome: Check = (value) =>
  ['acknowledged', 'refused', 'unknown'].includes(value)
    ? null
    : 'acknowledged, refused or unknown';
const record: Check = (value) => (typeof value === 'object' && value !== null ? null : 'an object');
const list: Check = (value) => (Array.isArray(value) ? null : 'a list of entries');

/** The field checks for each type of effect. Fields with a dedicated violation are omitted. */
const EFFECTS: Readonly<Record<Effect['type'], Readonly<Record<string, Check>>>> = {
  saveHardState: { term: count, votedFor: count, commitIndex: optionalCount },
  appendEntries: { after: count, entries: list },
  saveSnapshot: { snapshot: record, keep: optionalCount },
  saveBlob: { key: text },
  send: { message: record },
  setTimer: { timer: text },
  cancelTimer: { timer: text },
  apply: { first: count, entries: list },
  applySnapshot: { snapshot: record },
  proposalAccepted: { id: text, index: count, term: count },
  readReady: { id: text, index: count },
  requestDropped: { id: text, leader: count },
  callReturned: { id: text, outcome, reason: optionalText },
  storeApplied: { index: count, previous: count },
  proposalForwarded: { id: text, leader: count },
  transferResult: { to: count, succeeded: flag },
  requestSnapshot: {},
  stop: {},
  log: { text },
};

/** Reports whether a value is a list of log entries. */
export function areEntries(entries: readonly (LogEntry | undefined)[]): boolean {
  if (!Array.isArray(entries)) return false;
  for (let i = 0; i < entries.length; i++) if (!isCount(entries[i]?.term)) return false;
  return true;
}

/**
 * Throws ShapeError at the first invalid field of `effect`, whose list index is `at`. It is slow,
 * so call it only after a quick check has failed, or for rare effects.
 */
export function checkEffect(effect: Effect | undefined, at: number): void {
  const path = `effects[${at}]`;
  if (typeof effect !== 'object' || effect === null)
    throw new ShapeError(path, effect, 'an effect');
  const fields = effect as unknown as Readonly<Record<string, never>>;
  for (const [name, check] of Object.entries(EFFECTS[effect.type] ?? {})) {
    const expected = check(fields[name]!);
    if (expected !== null) throw new ShapeError(`${path}.${name}`, fields[name], expected);
  }
  if ('entries' in effect) {
    effect.entries.forEach((entry, i) => {
      const place = `${path}.entries[${i}]`;
      if (record(entry as never) !== null) throw new ShapeError(place, entry, 'an entry');
      if (!isCount(entry.term)) throw new ShapeError(`${place}.term`, entry.term, COUNT);
    });
  }
  if ('snapshot' in effect) {
    const { index, term } = effect.snapshot;
    if (!isCount(index)) throw new ShapeError(`${path}.snapshot.index`, index, COUNT);
    if (!isCount(term)) throw new ShapeError(`${path}.snapshot.term`, term, COUNT);
  }
}

/** Throws ShapeError unless a configuration has lists of server ids, at most `size` if given. */
export function checkConfiguration(configuration: Configuration, size = 0): void {
  const given = configuration as Partial<Configuration> | null | undefined;
  checkServers('voters', given?.voters, size);
  checkServers('outgoing', given?.outgoing, size);
  checkServers('learners', given?.learners, size);
}

function checkServers(role: keyof Configuration, ids: unknown, size: number): void {
  if (Array.isArray(ids) && ids.every((id) => isServer(id, size))) return;
  const expected = size === 0 ? 'a list of servers' : `servers from 1 to ${size}`;
  throw new ShapeError(`configuration.${role}`, ids, expected);
}

function isServer(id: unknown, size: number): boolean {
  return isCount(id) && Number(id) >= 1 && (size === 0 || Number(id) <= size);
}
