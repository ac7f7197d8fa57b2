/** Node's `http` for a program. */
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
