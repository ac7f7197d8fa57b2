/** The compression of Node's `zlib` for guests, from the package pako. */
import { Transform } from 'node:stream';
import type * as Pako from 'pako';

/** The bundler passes the package, which ships prebuilt. */
let pako: typeof Pako;

type Done = (error: Error | null, result?: Buffer) => void;

interface Options {
  readonly level?: number;
  readonly finishFlush?: number;
}

const constants = {
  Z_NO_COMPRESSION: 0,
  Z_BEST_SPEED: 1,
  Z_BEST_COMPRESSION: 9,
  Z_DEFAULT_COMPRESSION: -1,
  Z_SYNC_FLUSH: 2,
  Z_FULL_FLUSH: 3,
  Z_FINISH: 4,
};

/** Whether each format compresses, and the `windowBits` by which zlib knows its header. */
const FORMATS = {
  Gzip: [true, 31],
  Gunzip: [false, 31],
  Deflate: [true, 15],
  Inflate: [false, 15],
  DeflateRaw: [true, -15],
  InflateRaw: [false, -15],
  Unzip: [false, 47],
} as const;

type Format = (typeof FORMATS)[keyof typeof FORMATS];

/** Returns a function that takes the next input, and returns the output that is ready. */
function createCodec(
  [compresses, windowBits]: Format,
  { level = -1 }: Options,
): (data: Uint8Array, flush: number) => Buffer {
  const codec = compresses
    ? new pako.Deflate({ windowBits, level })
    : new pako.Inflate({ windowBits });
  const output: Uint8Array[] = [];
  codec.onData = (chunk) => void output.push(chunk);
  return (data, flush) => {
    codec.push(data, flush as Pako.Z_FlushMode);
    const isCut = codec.err === pako.Z_BUF_ERROR;
    if (codec.err === pako.Z_OK) return Buffer.concat(output.splice(0));
    const error = new Error(isCut ? 'unexpected end of file' : codec.msg);
    throw Object.assign(error, { errno: codec.err, code: isCut ? 'Z_BUF_ERROR' : 'Z_DATA_ERROR' });
  };
}

/** Node compresses in another thread, so the result comes in a later turn. */
function later(work: () => Buffer, done: Done): void {
  setImmediate(() => {
    let result: Buffer;
    try {
      result = work();
    } catch (error) {
      return done(error as Error);
    }
    done(null, result);
  });
}

function createStream(format: Format, options: Options = {}): Transform {
  const push = createCodec(format, options);
  const flushing = Buffer.alloc(0);
  // pako takes the end of a gzip member for the end of the input, so it inflates all chunks at once.
  const held: Buffer[] = [];
  const stream = new Transform({
    transform(chunk: Buffer, _, done) {
      if (format[0])
        return later(() => push(chunk, chunk === flushing ? constants.Z_FULL_FLUSH : 0), done);
      held.push(chunk);
      done();
    },
    flush: (done) =>
      later(() => push(Buffer.concat(held), options.finishFlush ?? constants.Z_FINISH), done),
  });
  const flush = (...args: unknown[]): void =>
    void stream.write(flushing, args.find((each) => typeof each === 'function') as () => void);
  return Object.assign(stream, { flush });
}

const zlib: Record<string, unknown> = { constants };
for (const [name, format] of Object.entries(FORMATS)) {
  const verb = name[0]!.toLowerCase() + name.slice(1);
  const convert = (data: string | ArrayBufferView, options: Options = {}): Buffer =>
    createCodec(format, options)(
      ArrayBuffer.isView(data)
        ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength)
        : Buffer.from(data),
      options.finishFlush ?? constants.Z_FINISH,
    );
  zlib[`${verb}Sync`] = convert;
  zlib[verb] = (data: string, ...rest: unknown[]) =>
    later(() => convert(data, rest[0] as Options), rest.pop() as Done);
  zlib[`create${name}`] = (options?: Options) => createStream(format, options);
}

export function compressionWith(given: typeof Pako): object {
  pako = given;
  return zlib;
}
