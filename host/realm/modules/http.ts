/**
 * Node's `http` for a program.
 *
 * Tests compare its results, argument checks and events with Node's, on Express 4 and 5, Fastify, axios and
 * `fetch`. They also list the members of the modules, classes and globals of Node 20.19.0. Each exists in a
 * realm, or its use is a usage error that names it. Code that only tests for a missing member finds it
 * undefined. The fault model lists the differences that can hide a bug, and these are the others:
 *
 * - A socket emits `connect` even if it is then refused. Its state, such as `bytesRead`, is constant,
 *   except for whether it is closed. So are the figures for memory and CPU use.
 * - A response lacks the headers `Date`, `Connection` and `Keep-Alive`, and the names of headers are always
 *   in lower case. Every client seems to come from 127.0.0.1.
 * - `fetch` accepts no compression, and sends every method in upper case.
 * - The locale data of `Intl` is that of the running Node, and the target of a `WeakRef` is never
 *   collected.
 * - A few members are undefined without an error: the symbols with which Node inspects and marks its own
 *   objects, `Symbol.toStringTag` of `console`, `crypto`, `globalThis` and `performance`,
 *   `globalThis.global`, the prototype of `SlowBuffer`, and private members. So are some fields that Node's
 *   constructors set, such as `rawTrailers`, and most members of a stream on `process.stdout` and
 *   `process.stderr`.
 * - The trial run delivers two old requests a second time, to see how a server in a later term rejects
 *   them. That cannot fail a test.
 */
import { Agent, ClientRequest } from './http-client.ts';
import { Server as HttpServer } from './http-server.ts';

export {
  IncomingMessage,
  OutgoingMessage,
  validateHeaderName,
  validateHeaderValue,
} from './http-messages.ts';
export { ServerResponse, STATUS_CODES } from './http-server.ts';
export { Agent, ClientRequest };

export const METHODS = 'CONNECT DELETE GET HEAD OPTIONS PATCH POST PUT TRACE'.split(' ');
export const maxHeaderSize = 16_384;
export const globalAgent = Reflect.construct(Agent, []) as object;

export const createServer = (...args: unknown[]): HttpServer => new HttpServer(...args);
/** Node's may be called without `new`. */
export const Server = new Proxy(HttpServer, {
  apply: (_class, _self, args: unknown[]) => createServer(...args),
});
export const request = (...args: unknown[]): ClientRequest => new ClientRequest(...args);
export const get = (...args: unknown[]): ClientRequest => request(...args).end();
