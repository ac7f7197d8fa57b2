/**
 * The part of the host that runs inside a server's realm, before the guest's code. It replaces
 * timers, clocks and randomness with simulated ones. Only copies of JSON values cross the realm
 * boundary.
 */
import type { Boot, Guest, Json, Runtime } from './runtime.ts';
import { createCrypto, createDate, createProcess } from './globals.ts';
import { Calls } from './calls.ts';
import { copyJson } from './copy.ts';
import { takeUnhandled } from './promises.ts';
import type { GuestOutput, GuestInput, Start, TurnResult } from './realm.ts';

/** Supplies random numbers. The host defines this global. */
declare const raftSimWord: () => number;
/** Holds the next input, for engines that share objects with the host. */
declare const raftSimInbox: { readonly ask: GuestInput };

type Callback = (...args: unknown[]) => unknown;

interface Handle {
  readonly ref: () => Handle;
  readonly unref: () => Handle;
}

interface Timer {
  readonly run: () => unknown;
  /** The deadline, in milliseconds of this realm's clock. */
  readonly at: number;
  /** The interval, or null for a one-shot timer. */
  readonly every: number | null;
}

const globals = globalThis as unknown as Record<string, unknown>;
/** Keyed by the simulator's timer number. Numbers are reused as soon as they are free. */
const timers = new Map<number, Timer>();
const soon = new Map<object, () => unknown>();
const stored = new Map<number, () => void>();
let answers: GuestOutput[] = [];
let guest: Guest;
/** The realm's clock, which advances only when a timer fires. */
let nowMs = 0;
let writes = 0;

/** Runs guest code and reports any exception to the host. */
function attempt(run: () => unknown): unknown {
  try {
    return run();
  } catch (error) {
    failed(error);
    return undefined;
  }
}

function failed(error: unknown): void {
  const { name, message, stack = '' } = error instanceof Error ? error : new Error(String(error));
  answers.push({ failed: { name, message, stack } });
}

function start(run: Callback, delay: unknown, every: boolean, args: unknown[]): Handle {
  const ms = Math.max(1, Math.floor(Number(delay) || 0));
  let number = 1;
  while (timers.has(number)) number++;
  timers.set(number, { run: () => run(...args), at: nowMs + ms, every: every ? ms : null });
  answers.push({ timer: number, ms });
  return createHandle(number);
}

/** As in Node, a timer handle is an object that converts to a number. */
function createHandle(number: number): Handle {
  const handle = { ref: () => handle, unref: () => handle, [Symbol.toPrimitive]: () => number };
  return handle;
}

function stop(handle: unknown): void {
  const number = Number(handle ?? 0);
  if (timers.delete(number)) answers.push({ timer: number, ms: null });
}

globals['setTimeout'] = (run: Callback, ms?: unknown, ...args: unknown[]) =>
  start(run, ms, false, args);
globals['setInterval'] = (run: Callback, ms?: unknown, ...args: unknown[]) =>
  start(run, ms, true, args);
globals['clearTimeout'] = stop;
globals['clearInterval'] = stop;
globals['setImmediate'] = (run: Callback, ...args: unknown[]) => {
  const handle = {};
  soon.set(handle, () => run(...args));
  return handle;
};
globals['clearImmediate'] = (handle: object) => void soon.delete(handle);
globals['process'] = createProcess(
  () => nowMs,
  (run) => queueMicrotask(() => void attempt(run)),
);
globals['queueMicrotask'] = (run: Callback) => void Promise.resolve().then(() => attempt(run));
globals['performance'] = { now: () => nowMs };
const silent = (): void => undefined;
globals['console'] = { log: silent, info: silent, warn: silent, error: silent, debug: silent };
// oxlint-disable-next-line unicorn/no-math-random -- this installs the simulated source
Math.random = () => raftSimWord() / 4_294_967_296;
globals['crypto'] = createCrypto(() => raftSimWord());
globals['Date'] = createDate(() => nowMs);
// These expose garbage collection and the machine's locale and time. Packages can do without them.
for (const name of ['WeakRef', 'FinalizationRegistry', 'Intl']) delete globals[name];

const send = (to: number, message: Json): void => void answers.push({ to, message });
const calls = new Calls(send, () => raftSimWord());

function createRuntime({ id, peers, disk }: Start): Runtime {
  return {
    id,
    peers,
    disk,
    send,
    call: calls.call,
    store: (key, value) => {
      writes++;
      answers.push({ store: key, value });
      return new Promise((done) => stored.set(writes, done));
    },
    apply: (index, command) => void answers.push({ apply: index, command }),
  };
}

/** Handles one input. The host calls it from a script, so promise jobs run before it resumes. */
function act(ask: GuestInput): void {
  if ('start' in ask) attempt(() => (guest = boot(createRuntime(ask.start))));
  else if ('from' in ask) attempt(() => receive(ask.from, ask.message));
  else if ('propose' in ask) {
    if (attempt(() => guest.propose(ask.propose)) === false) answers.push({ refuses: ask.id });
  } else if ('durable' in ask) {
    for (const [write, done] of stored) {
      if (write > ask.durable) continue;
      stored.delete(write);
      done();
    }
  } else if ('timer' in ask) fire(ask.timer);
  else {
    // A callback may cancel later ones. Those that it adds wait for the next turn.
    const turn = [...soon];
    for (const [handle, run] of turn) if (soon.delete(handle)) attempt(run);
  }
}

function receive(from: number, message: Json): void {
  const answer = guest.answer?.bind(guest);
  if (!calls.take(from, message, answer)) guest.receive(from, message);
}

function fire(number: number): void {
  const timer = timers.get(number);
  if (timer === undefined) return;
  nowMs = Math.max(nowMs, timer.at);
  timers.delete(number);
  if (timer.every !== null) {
    timers.set(number, { ...timer, at: nowMs + timer.every });
    answers.push({ timer: number, ms: timer.every });
  }
  attempt(timer.run);
}

/** Returns the outputs so far, in order, and whether immediate callbacks are pending. */
function take(): TurnResult {
  for (const reason of takeUnhandled()) failed(reason);
  const all = answers;
  answers = [];
  return { answers: all, more: soon.size > 0, shown: guest?.show() ?? null };
}

let boot: Boot;

/** Connects the guest's adapter to the host. */
export function connect(adapter: Boot): void {
  boot = adapter;
  globals['raftSimAct'] = () => act(copyJson(raftSimInbox.ask) as unknown as GuestInput);
  globals['raftSimTake'] = take;
  globals['raftSimGuest'] = () => guest;
  // For engines that share no objects with the host.
  globals['raftSimTell'] = (text: string) => act(JSON.parse(text) as GuestInput);
  globals['raftSimTakeText'] = () => JSON.stringify(take());
}

export type { Json };
