/** Node's `stream` for guests, as of Node 10, with `Readable.from` and `promises`. */
import stream from 'readable-stream';
import { promisify } from './util.ts';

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

export const promises = {
  finished: promisify(stream.finished as never),
  pipeline: promisify(stream.pipeline as never),
};

export default stream;
