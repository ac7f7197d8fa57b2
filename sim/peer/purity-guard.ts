/**
 * Catches impure peers: while a peer takes a step, every JavaScript source of time or chance throws, and whatever ends the
 * process. The tripwires are installed only while a simulation runs, and throw only inside a step. They are removed afterwards,
 * so a test runner's own use of the clock is unaffected.
 *
 * Not caught: values read or functions captured before the run, and `Intl` formatting the current date.
 */
import type { PeerId } from '../../contract/peer.ts';

/** A peer used the clock, chance or the host's event loop during a step. */
export class AmbientNondeterminismError extends Error {
  override readonly name = 'AmbientNondeterminismError';
  /** What it called: `Math.random`. */
  readonly source: string;

  constructor(message: string, source: string) {
    super(message);
    this.source = source;
  }
}

let steppingPeer: PeerId = 0;
let lastPeer: PeerId = 0;
let steppingInput = '';
/** Whether peers whose code awaits may go on between steps. */
let areTasksOpen = false;
/** Holds the number of steps begun in this thread; see {@link countStepsIn}. */
let begun = new Int32Array(1);
/** The installed tripwires, and the number of callers that need them. */
let laid: Wire[] = [];
let depth = 0;

/** Marks the start of a peer's code; {@link leaveStep} marks its end. */
export function enterStep(peer: PeerId, input: string): void {
  steppingPeer = peer;
  lastPeer = peer;
  steppingInput = input;
  begun[0]!++;
}

/** Counts steps in the first of `cells` from now on, where another thread can see whether runs go on. */
export function countStepsIn(cells: Int32Array): void {
  begun = cells as Int32Array<ArrayBuffer>;
}

/** Re-enters the code of the peer that ran last. Returns the peer whose code ran until now, for {@link returnTo}. */
export function reenterStep(): PeerId {
  const outer = steppingPeer;
  steppingPeer = lastPeer;
  return outer;
}

/** Ends what `reenterStep` began. */
export function returnTo(outer: PeerId): void {
  steppingPeer = outer;
}

export function leaveStep(): void {
  steppingPeer = 0;
}

/** Whose code ran when that of a service was entered, which enters no other. */
let outer: StepUnderWay = { peer: 0, input: '' };

/** Marks the start of a service's code, at the server that ran last; it may be called within a step. */
export function enterService(input: string): void {
  outer = { peer: steppingPeer, input: steppingInput };
  steppingPeer = lastPeer === 0 ? 1 : lastPeer;
  steppingInput = input;
}

export function leaveService(): void {
  steppingPeer = outer.peer;
  steppingInput = outer.input;
}

/** The peer whose code is running, and its input. */
export interface StepUnderWay {
  readonly peer: PeerId;
  readonly input: string;
}

/** Null outside a step. */
export function stepUnderWay(): StepUnderWay | null {
  return steppingPeer === 0 ? null : { peer: steppingPeer, input: steppingInput };
}

/**
 * From now on code between steps is that of peers whose tasks await something, until {@link closeTasks}. `peer`: whose task
 * goes on; default: that of the peer that ran last.
 */
export function openTasks(peer: PeerId = lastPeer): void {
  lastPeer = peer;
  areTasksOpen = true;
  begun[0]!++;
}

/** Code of `peer` is called outside of any step, as those who watch for code that hangs must know. */
export function turnTo(peer: PeerId): void {
  lastPeer = peer;
}

export function closeTasks(): void {
  areTasksOpen = false;
}

/** The peer whose code is running, in a step or in a task. Null if none may run now. */
export function codeUnderWay(): StepUnderWay | null {
  return stepUnderWay() ?? (areTasksOpen ? { peer: lastPeer, input: 'task' } : null);
}

/** What would end the process, and with it all other runs, as if they had passed. */
const ENDINGS: readonly string[] = [
  'process.exit',
  'process.reallyExit',
  'process.abort',
  'process.kill',
];

type Target = Record<string, unknown>;
type Callable = (...args: unknown[]) => unknown;

/** Wraps a function so that it throws inside a step and behaves as before elsewhere, `new` included. */
function tripwire(name: string, original: Callable): Callable {
  const check = (): void => {
    const code = codeUnderWay();
    if (code !== null && !isCalledByHost()) {
      const instead = ENDINGS.includes(name)
        ? 'throw an error instead, which ends the run and not the process'
        : 'ask the world instead (setTimer), so that runs can be replayed';
      throw new AmbientNondeterminismError(
        `n${code.peer} called ${name} while handling '${code.input}'; ${instead}`,
        name,
      );
    }
  };
  return new Proxy(original, {
    apply(target, self, args): unknown {
      check();
      return Reflect.apply(target, self, args);
    },
    construct(target, args, newTarget): object {
      // `new Date(0)` is a pure value; without arguments it reads the clock.
      if (name !== 'Date' || args.length === 0) check();
      return Reflect.construct(target, args, newTarget) as object;
    },
  });
}

/** Node itself asks for a tick when a peer writes to the console. */
function isCalledByHost(): boolean {
  // Skip the message, this function, `check` and the trap. In a bundle no file name marks them.
  const frames = (new Error('here').stack ?? '').split('\n').slice(4);
  const caller = frames.find((frame) => !/Object\.(?:apply|construct)/.test(frame));
  return caller !== undefined && /\(?node:[a-z_/]+:[0-9]+:[0-9]+\)?$/.test(caller);
}

interface Wire {
  /** The object on which the source was looked up. */
  readonly place: Target;
  /** The object, `place` or one of its prototypes, that has the source as its own property. */
  readonly owner: Target;
  readonly key: string;
  readonly own: PropertyDescriptor;
  readonly original: Callable;
  readonly wrapped: Callable;
}

interface Source {
  readonly path: readonly string[];
  readonly key: string;
  /** The last wire made. Making all of them anew took a tenth of the time of a short run. */
  wire: Wire | null;
}

/** The host's sources of nondeterminism, looked up by name because some hosts lack some of them. */
const SOURCES: readonly Source[] = (
  [
    [[], ['Date', 'setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask', 'fetch']],
    [['Date'], ['now']],
    [['Math'], ['random']],
    [['performance'], ['now']],
    [['crypto'], ['getRandomValues', 'randomUUID']],
    [['process'], ['hrtime', 'nextTick', 'uptime', 'cpuUsage', 'memoryUsage']],
    [['process'], ['exit', 'reallyExit', 'abort', 'kill']],
    [['process', 'hrtime'], ['bigint']],
    [['process', 'memoryUsage'], ['rss']],
  ] as const
).flatMap(([path, keys]) => keys.map((key) => ({ path, key, wire: null })));

/** Null if this host lacks the source, or does not let anyone replace it. */
function wireOf(source: Source): Wire | null {
  const { path, key, wire } = source;
  // oxlint-disable-next-line no-restricted-globals -- the one place that must reach them all, to forbid them
  let place: Target | null | undefined = globalThis;
  for (const step of path) place = place?.[step] as Target | null | undefined;
  const original = place?.[key];
  // Others replace globals too, such as a test's fake clock.
  if (wire !== null && wire.place === place && wire.original === original) return wire;
  if (typeof original !== 'function') return null;
  let owner = place!;
  while (!Object.hasOwn(owner, key)) owner = Object.getPrototypeOf(owner) as Target;
  const own = Object.getOwnPropertyDescriptor(owner, key)!;
  if (own.writable !== true && own.configurable !== true) return null;
  const wrapped = tripwire([...path, key].join('.'), original as Callable);
  source.wire = { place: place!, owner, key, own, original: original as Callable, wrapped };
  return source.wire;
}

/** Installs the tripwires. Calls nest: each one needs its own {@link removeTripwires}. */
export function layTripwires(): void {
  if (depth++ > 0) return;
  for (const source of SOURCES) {
    const wire = wireOf(source);
    if (wire !== null) laid.push(wire);
  }
  for (const { owner, key, own, wrapped } of laid) {
    // Assign where possible: it is cheaper than defining a property.
    if (own.writable === true) owner[key] = wrapped;
    else {
      const { enumerable } = own;
      Object.defineProperty(owner, key, {
        configurable: true,
        enumerable: enumerable === true,
        writable: true,
        value: wrapped,
      });
    }
  }
}

/** Removes the tripwires once nobody needs them. */
export function removeTripwires(): void {
  if (--depth > 0) return;
  for (const { owner, key, own, original } of laid) {
    if (own.writable === true) owner[key] = original;
    else Object.defineProperty(owner, key, own);
  }
  laid = [];
}

/** Runs `body` with the tripwires installed. Nested calls share them. */
export function withTripwires(body: () => void): void {
  layTripwires();
  try {
    body();
  } finally {
    removeTripwires();
  }
}
