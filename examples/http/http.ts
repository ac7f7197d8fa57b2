/**
 * A stub for `node:http` and `fetch` that carries requests on `runtime.call`. Copy it next to your
 * adapter. It suits RPCs with text or JSON bodies; there are no connections, and no streamed bodies.
 * Runs are several times slower than with a transport that uses `runtime.call` directly.
 */
import { EventEmitter } from 'node:events';
import { Readable } from 'node:stream';
import type { ClassRuntime } from 'raft-sim/host';

type Headers = Record<string, string>;
type Chunk = string | Uint8Array;
type Handler = (request: IncomingMessage, response: ServerResponse) => unknown;

/**
 * A request or a response. The members of a JSON body are at the top level, where the simulator looks
 * for terms and votes. The members that begin with `$` hold the rest.
 */
interface Packet {
  readonly $method?: string;
  readonly $path?: string;
  readonly $status?: number;
  readonly $headers?: Headers;
  /** The body, unless it is a JSON object. */
  readonly $text?: string;
}

// Each server evaluates this module afresh, so these variables belong to one server.
let runtime: ClassRuntime;
let serverAt: (url: URL) => number | string;
let listening: Server | null = null;

/**
 * Connects the stub to a server, and returns the adapter's `receive`. Call it before the class starts.
 * `locate` names the server at a URL. By default, the host name must end with the server's id.
 */
export function attach(
  to: ClassRuntime,
  locate: typeof serverAt = (url) => url.hostname,
): (from: number, packet: Packet) => Promise<Packet | null> {
  [runtime, serverAt] = [to, locate];
  Object.assign(globalThis, { fetch });
  return (_from, packet) =>
    new Promise((reply) => {
      if (listening === null) reply(null);
      else listening.emit('request', new IncomingMessage(packet), new ServerResponse(reply));
    });
}

function pack(text: string, rest: Packet): Packet {
  try {
    if (text.startsWith('{')) return { ...(JSON.parse(text) as object), ...rest };
  } catch {
    // It is text that only looks like JSON.
  }
  return { $text: text, ...rest };
}

function textOf(packet: Packet): string {
  const { $method: _m, $path: _p, $status: _s, $headers: _h, $text, ...body } = packet;
  return $text ?? JSON.stringify(body);
}

export class IncomingMessage extends Readable {
  readonly method: string | undefined;
  readonly url: string | undefined;
  readonly statusCode: number | undefined;
  readonly headers: Headers;

  constructor(packet: Packet) {
    super({ read: () => undefined });
    this.method = packet.$method;
    this.url = packet.$path;
    this.statusCode = packet.$status;
    this.headers = { ...packet.$headers };
    this.push(textOf(packet));
    this.push(null);
  }
}

/** Collects the headers and the body of a request or a response. */
abstract class OutgoingMessage extends EventEmitter {
  protected readonly headers: Headers = {};
  private readonly chunks: Chunk[] = [];

  protected abstract send(text: string): void;

  setHeader(name: string, value: unknown): this {
    // The length may change when the JSON is printed again.
    if (!/^content-length$/i.test(name)) this.headers[name.toLowerCase()] = String(value);
    return this;
  }

  protected addHeaders(headers: object = {}): this {
    for (const [name, value] of Object.entries(headers)) this.setHeader(name, value);
    return this;
  }

  write(chunk: Chunk): boolean {
    this.chunks.push(chunk);
    return true;
  }

  end(chunk: Chunk = ''): this {
    this.write(chunk);
    const { chunks } = this;
    const isText = chunks.every((each) => typeof each === 'string');
    this.send(
      isText ? chunks.join('') : String(Buffer.concat(chunks.map((each) => Buffer.from(each)))),
    );
    return this;
  }
}

export class ServerResponse extends OutgoingMessage {
  statusCode = 200;
  private readonly reply: (packet: Packet) => void;

  constructor(reply: (packet: Packet) => void) {
    super();
    this.reply = reply;
  }

  writeHead(status: number, ...rest: (string | object)[]): this {
    this.statusCode = status;
    return this.addHeaders(rest.find((each) => typeof each === 'object'));
  }

  protected send(text: string): void {
    this.reply(pack(text, { $status: this.statusCode, $headers: this.headers }));
  }
}

/** Only the server that last called `listen` receives requests, whatever its port. */
export class Server extends EventEmitter {
  listen(...args: unknown[]): this {
    // oxlint-disable-next-line typescript/no-this-alias -- the module must know which server listens
    listening = this;
    const done = args.at(-1);
    if (typeof done === 'function') this.once('listening', done as () => void);
    process.nextTick(() => this.emit('listening'));
    return this;
  }

  close(done?: () => void): this {
    if (listening === this) listening = null;
    if (done !== undefined) process.nextTick(done);
    return this;
  }
}

export function createServer(handler?: Handler): Server {
  return handler === undefined ? new Server() : new Server().on('request', handler);
}

interface RequestOptions {
  readonly host?: string;
  readonly hostname?: string;
  readonly port?: number | string;
  readonly path?: string;
  readonly method?: string;
  readonly headers?: object;
  readonly timeout?: number;
  readonly signal?: AbortSignal;
}

export class ClientRequest extends OutgoingMessage {
  private readonly url: URL;
  private readonly method: string;
  private timeoutMs: number | undefined;
  private isOver = false;

  constructor(url: URL, { method = 'GET', headers, timeout, signal }: RequestOptions) {
    super();
    this.url = url;
    this.method = method.toUpperCase();
    this.timeoutMs = timeout;
    this.addHeaders(headers);
    const abort = (): void => void this.destroy(signal!.reason);
    if (signal?.aborted === true) abort();
    else signal?.addEventListener('abort', abort);
  }

  setTimeout(ms: number, onTimeout?: () => void): this {
    this.timeoutMs = ms;
    return onTimeout === undefined ? this : this.once('timeout', onTimeout);
  }

  destroy(error: unknown = new Error('socket hang up')): this {
    if (!this.isOver) process.nextTick(() => this.emit('error', error));
    this.isOver = true;
    return this;
  }

  protected send(text: string): void {
    if (this.isOver) return;
    const { url, method, headers, timeoutMs } = this;
    const head = { $method: method, $path: url.pathname + url.search, $headers: headers };
    runtime.call(serverAt(url), pack(text, head), timeoutMs || undefined).then(
      (reply: Packet | null) => {
        if (reply === null) this.destroy(new Error(`connect ECONNREFUSED ${url.host}`));
        if (this.isOver) return;
        this.isOver = true;
        this.emit('response', new IncomingMessage(reply!));
      },
      (error: unknown) => {
        if (!this.isOver) this.emit('timeout');
        this.destroy(error);
      },
    );
  }
}

type RequestArgument = string | URL | RequestOptions | ((response: IncomingMessage) => void);

/** Takes a URL, options or both, and then a callback. */
export function request(...args: RequestArgument[]): ClientRequest {
  const isUrl = (each: RequestArgument): each is string | URL =>
    typeof each === 'string' || each instanceof URL;
  const options = (args.find((each) => typeof each === 'object' && !isUrl(each)) ??
    {}) as RequestOptions;
  const base = new URL(args.find(isUrl) ?? 'http://localhost');
  const { host = base.hostname, hostname = host, port = base.port } = options;
  const { path = base.pathname + base.search } = options;
  const outgoing = new ClientRequest(new URL(`http://${hostname}:${port}${path}`), options);
  const onResponse = args.find((each) => typeof each === 'function');
  return onResponse === undefined ? outgoing : outgoing.once('response', onResponse);
}

export const get = (...args: RequestArgument[]): ClientRequest => request(...args).end();

/** There are no connections to pool. */
export class Agent {
  destroy(): void {}
}

function fetch(url: string | URL, init: RequestOptions & { body?: Chunk } = {}): Promise<object> {
  return new Promise((resolve, reject) => {
    const onResponse = (response: IncomingMessage): void => {
      const { statusCode: status = 200, headers } = response;
      const text = String(response.read() ?? '');
      resolve({
        status,
        ok: status >= 200 && status < 300,
        headers: { get: (name: string) => headers[name.toLowerCase()] ?? null },
        text: async () => text,
        json: async (): Promise<unknown> => JSON.parse(text),
      });
    };
    request(url, init, onResponse).on('error', reject).end(init.body);
  });
}

export default { Agent, Server, createServer, get, request };
