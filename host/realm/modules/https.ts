/** The client of Node's `https` for a program. It exists so that a request to an outside service is refused. */
import { ClientRequest } from './http-client.ts';

export { Agent, globalAgent } from './http.ts';

export const Server = raftSim.refusing('https.Server');
export const request = (...args: unknown[]): ClientRequest =>
  new ClientRequest({ protocol: 'https:' }, ...args);
export const get = (...args: unknown[]): ClientRequest => request(...args).end();
