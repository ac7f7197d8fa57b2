/** Node's `events` for guests: emitters, and `once` of their static helpers. */
type Listener = (...args: unknown[]) => unknown;
type Name = string | symbol;

interface Entry {
  readonly run: Listener;
  readonly once: boolean;
}

/** Listeners are stored outside the emitter, because a subclass may not call its constructor. */
const all = new WeakMap<object, Map<Name, readonly Entry[]>>();

/** This is a function rather than a class, because older packages use `EventEmitter.call(this)`. */
export function EventEmitter(): void {}

function entriesOf(emitter: object, name: Name): readonly Entry[] {
  return all.get(emitter)?.get(name) ?? [];
}

function change<T extends object>(emitter: T, name: Name, entries: readonly Entry[]): T {
  const own = all.get(emitter) ?? new Map<Name, readonly Entry[]>();
  if (entries.length > 0) own.set(name, entries);
  else own.delete(name);
  all.set(emitter, own);
  return emitter;
}

function remove(this: object, name: Name, run: Listener): object {
  const entries = entriesOf(this, name);
  const at = entries.findLastIndex((entry) => entry.run === run);
  return at < 0 ? this : change(this, name, entries.toSpliced(at, 1));
}

const adds = (once: boolean, isFirst: boolean) =>
  function add(this: object, name: Name, run: Listener): object {
    const [entries, entry] = [entriesOf(this, name), { run, once }];
    return change(this, name, isFirst ? [entry, ...entries] : [...entries, entry]);
  };

Object.assign(EventEmitter.prototype, {
  on: adds(false, false),
  addListener: adds(false, false),
  once: adds(true, false),
  prependListener: adds(false, true),
  prependOnceListener: adds(true, true),
  off: remove,
  removeListener: remove,
  removeAllListeners(this: object, name?: Name) {
    if (name === undefined) all.delete(this);
    else change(this, name, []);
    return this;
  },
  emit(this: object, name: Name, ...args: unknown[]) {
    const entries = entriesOf(this, name);
    if (entries.length === 0 && name === 'error') {
      throw args[0] instanceof Error ? args[0] : new Error(`Unhandled error. (${String(args[0])})`);
    }
    for (const entry of entries) {
      const others = entriesOf(this, name).filter((each) => each !== entry);
      if (entry.once) change(this, name, others);
      entry.run.apply(this, args);
    }
    return entries.length > 0;
  },
  listeners(this: object, name: Name) {
    return entriesOf(this, name).map(({ run }) => run);
  },
  listenerCount(this: object, name: Name) {
    return entriesOf(this, name).length;
  },
  eventNames(this: object) {
    return [...(all.get(this)?.keys() ?? [])];
  },
  setMaxListeners(this: object) {
    return this;
  },
});

interface Emitter {
  once(name: Name, run: Listener): unknown;
  off(name: Name, run: Listener): unknown;
}

/** Resolves with the arguments of the next event `name`, or rejects with an earlier `error`. */
function nextEvent(emitter: Emitter, name: Name): Promise<unknown[]> {
  return new Promise((done, fail) => {
    const succeed: Listener = (...args) => {
      emitter.off('error', abandon);
      done(args);
    };
    const abandon: Listener = (error) => {
      emitter.off(name, succeed);
      fail(error);
    };
    emitter.once(name, succeed);
    if (name !== 'error') emitter.once('error', abandon);
  });
}

export { EventEmitter as default, nextEvent as once };
