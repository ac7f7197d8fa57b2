/** The `stream` of runs that 0.7.0 or earlier has stored: that of Node 10, with later additions. */
import stream from 'readable-stream';
import type { Inside } from '../inside.ts';
import { promisify } from './util.ts';

declare const raftSim: Inside;

/** The package leaves this out of its build for browsers. */
function from(items: Iterable<unknown> | AsyncIterable<unknown>, options?: object): object {
  const isChunk = typeof items === 'string' || ArrayBuffer.isView(items);
  const iterator = (async function* () {
    yield* isChunk ? [items] : items;
  })();
  return new stream.Readable({
    objectMode: true,
    ...options,
    read() {
      iterator.next().then(
        ({ done, value }) => this.push(done === true ? null : value),
        (error: Error) => this.destroy(error),
      );
    },
  });
}
Object.assign(stream.Readable, { from });

type State = Readonly<Record<string, unknown>>;

/** The flags that Node has added, each with the state and the field that hold it. */
const FLAGS = [
  ['readableEnded', '_readableState', 'endEmitted'],
  ['readableObjectMode', '_readableState', 'objectMode'],
  ['writableEnded', '_writableState', 'ending'],
  ['writableFinished', '_writableState', 'finished'],
  ['writableNeedDrain', '_writableState', 'needDrain'],
  ['writableObjectMode', '_writableState', 'objectMode'],
] as const;
for (const [name, state, field] of FLAGS) {
  const owners = state === '_readableState' ? [stream.Readable] : [stream.Writable, stream.Duplex];
  for (const { prototype } of owners) {
    Object.defineProperty(prototype, name, {
      configurable: true,
      get(this: Readonly<Record<string, State>>) {
        return this[state]![field];
      },
    });
  }
}
raftSim.watch(stream.Readable.prototype, 'stream.Readable.prototype');
raftSim.watch(stream.Writable.prototype, 'stream.Writable.prototype');

/** Returns a constructor with the same instances, and with `autoDestroy` by default. */
function destroying(Base: new () => object): object {
  function Stream(this: unknown, options?: object): unknown {
    return Reflect.apply(Base, this, [{ autoDestroy: true, ...options }]);
  }
  Stream.prototype = Base.prototype;
  // `Writable` recognises a `Duplex` only if it is asked itself.
  function value(this: unknown, object: unknown): boolean {
    return this === Stream
      ? object instanceof Base
      : Function.prototype[Symbol.hasInstance].call(this, object);
  }
  return Object.setPrototypeOf(Object.defineProperty(Stream, Symbol.hasInstance, { value }), Base);
}

// Node now destroys a stream that has ended, which emits `close`. Stored runs keep their callbacks.
if (raftSim.hasBehaviour('nodeCallbacks')) {
  for (const name of ['Duplex', 'PassThrough', 'Readable', 'Transform', 'Writable'] as const) {
    Reflect.set(stream, name, destroying(stream[name]));
  }
  // With `autoDestroy`, the package marks the error of a write as emitted before it has been.
  for (const { prototype } of [stream.Readable, stream.Writable]) {
    const destroy = Reflect.get(prototype, 'destroy') as (...args: unknown[]) => never;
    prototype.destroy = function (this: { readonly destroyed: boolean }, ...args: unknown[]) {
      const state = Reflect.get(this, '_writableState') as State | undefined;
      if (state?.['autoDestroy'] && !this.destroyed) Object.assign(state, { errorEmitted: false });
      return destroy.apply(this, args);
    };
  }
}

export const promises = {
  finished: promisify(stream.finished as never),
  pipeline: promisify(stream.pipeline as never),
};

export default stream;
