/**
 * Guards around the code of lab-style servers. They validate its return values, and catch its stray
 * errors and its use of the host's timers and randomness.
 */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers';
import promises from 'node:timers/promises';
import { AmbientNondeterminismError, codeUnderWay } from '../../sim/peer/purity-guard.ts';
import type { LabRaft, StartResult, StateResult, LabServer } from '../api/api.ts';

/** The replacement for each forbidden function. Any other source is a clock. */
const REPLACEMENTS: Readonly<Record<string, string>> = {
  'Math.random': 'env.int',
  'crypto.getRandomValues': 'env.int',
  'crypto.randomUUID': 'env.int',
  'crypto.randomInt': 'env.int',
  'crypto.randomBytes': 'env.int',
  setTimeout: 'env.sleep',
  setInterval: 'env.sleep',
  setImmediate: 'env.go',
  queueMicrotask: 'env.go',
  'process.nextTick': 'env.go',
  fetch: 'a call to another server',
};

/** Makes a nondeterminism error name the `env` function to use instead. The stack is kept. */
export function addEnvHint(error: unknown): unknown {
  if (!(error instanceof AmbientNondeterminismError)) return error;
  const { source } = error;
  error.message = `called ${source}; use ${REPLACEMENTS[source] ?? 'env.nowMs'} instead, so that runs can be replayed`;
  return error;
}

/** Runs a server's code, and passes its errors through {@link addEnvHint}. */
export function withEnvHint<T>(code: () => T): T {
  try {
    return code();
  } catch (error) {
    throw addEnvHint(error);
  }
}

// User code may return anything, whatever its declared types, so results are validated.

/** Calls `getState`. Throws TypeError if the result is malformed. */
export function checkedState(raft: LabRaft): StateResult {
  const state = raft.getState();
  if (isState(state)) return state;
  throw new TypeError(`getState returned ${describeUserValue(state)}, not { term, isLeader }`);
}

/** Validates the result of `start`. Throws TypeError if it is malformed. */
export function checkedStart(result: StartResult): StartResult {
  if (isState(result) && Number.isInteger(result.index)) return result;
  throw new TypeError(`start returned ${describeUserValue(result)}, not { index, term, isLeader }`);
}

/** Validates the result of `startServer`. Throws TypeError if it has no `raft`. */
export function checkedServer(server: unknown): LabServer {
  const raft: unknown =
    typeof server === 'object' && server !== null && 'raft' in server && server.raft;
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- other members fail when called
  if (typeof raft === 'object' && raft !== null) return server as LabServer;
  throw new TypeError(
    `startServer returned ${describeUserValue(server)}, not a server with the raft that it has made`,
  );
}

/** Validates the result of `condInstallSnapshot`. A promise would otherwise count as true. */
export function checkedInstallResult(answer: unknown): boolean {
  if (typeof answer === 'boolean') return answer;
  throw new TypeError(
    `condInstallSnapshot returned ${describeUserValue(answer)}, not true or false`,
  );
}

function isState(value: unknown): value is StateResult {
  return (
    typeof value === 'object' &&
    value !== null &&
    'term' in value &&
    Number.isInteger(value.term) &&
    'isLeader' in value &&
    typeof value.isLeader === 'boolean'
  );
}

/** Briefly describes a value that user code returned or threw. */
export function describeUserValue(value: unknown): string {
  if (value instanceof Promise) return 'a promise';
  return typeof value === 'object' && value !== null ? 'an object' : String(value);
}

type Holder = Record<string, unknown>;

/**
 * Imported timers and random sources, which the tripwires on globals do not cover. Students often
 * take `setTimeout` from `node:timers/promises` for Go's `time.Sleep`. Their servers would then
 * sleep through the whole test, which lasts only milliseconds of real time.
 */
const GUARDED_FUNCTIONS: readonly (readonly [
  holder: object,
  keys: readonly string[],
  prefix: string,
])[] = [
  [timers, ['setTimeout', 'setInterval', 'setImmediate'], ''],
  [promises, ['setTimeout', 'setInterval', 'setImmediate'], ''],
  [crypto, ['randomInt', 'randomBytes', 'randomUUID'], 'crypto.'],
];

let guardDepth = 0;
let originals: (() => void)[] = [];

/** Makes these functions throw in peer code until the result is called. Calls may be nested. */
export function guardHostModules(): () => void {
  if (guardDepth++ === 0) {
    originals = GUARDED_FUNCTIONS.flatMap(([holder, keys, prefix]) =>
      keys.map((key) => guardFunction(holder as Holder, key, `${prefix}${key}`)),
    );
    syncBuiltinESMExports();
  }
  return () => {
    if (--guardDepth > 0) return;
    for (const restore of originals) restore();
    syncBuiltinESMExports();
  };
}

/** Returns a function that restores the original. */
function guardFunction(holder: Holder, key: string, name: string): () => void {
  const original = holder[key] as (...args: unknown[]) => unknown;
  const watched = function (this: unknown, ...args: unknown[]): unknown {
    const code = codeUnderWay();
    if (code === null) return Reflect.apply(original, this, args);
    throw new AmbientNondeterminismError(`n${code.peer} called ${name}`, name);
  };
  holder[key] = Object.assign(watched, original);
  return () => {
    holder[key] = original;
  };
}

type Handler = (error: unknown) => void;

const handlers = new Set<Handler>();
/** Other `uncaughtException` listeners. They would end the process, so they are suspended. */
let suspendedListeners: NodeJS.UncaughtExceptionListener[] = [];

function notifyAll(error: unknown): void {
  for (const handler of handlers) handler(error);
}

/**
 * Reports unhandled rejections and uncaught exceptions to `handler` until the result is called.
 * While lab-style servers run, such errors are attributed to them. If several clusters run in one
 * process, the origin is unknown, so all of them are notified.
 */
export function catchStrayErrors(handler: Handler): () => void {
  if (handlers.size === 0) {
    suspendedListeners = process.listeners('uncaughtException');
    for (const other of suspendedListeners) process.off('uncaughtException', other);
    process.on('uncaughtException', notifyAll);
    process.on('unhandledRejection', notifyAll);
  }
  handlers.add(handler);
  return () => {
    handlers.delete(handler);
    if (handlers.size > 0) return;
    process.off('uncaughtException', notifyAll);
    process.off('unhandledRejection', notifyAll);
    for (const other of suspendedListeners) process.on('uncaughtException', other);
    suspendedListeners = [];
  };
}
