/** A Raft's RPCs as JSON over HTTP. It knows nothing of the simulator. */
import { createServer, request, type IncomingMessage } from 'node:http';
import type { Raft, Reply, Request } from '../class/raft.ts';

async function readJson<T>(message: IncomingMessage): Promise<T> {
  let text = '';
  for await (const chunk of message.setEncoding('utf8')) text += chunk as string;
  return JSON.parse(text) as T;
}

export function serve(raft: Raft): void {
  createServer((incoming, response) => {
    void readJson<Request>(incoming).then(async (body) => {
      const reply = await raft.handle(Number(incoming.headers['x-from']), body);
      response.writeHead(200, { 'Content-Type': 'application/json' }).end(JSON.stringify(reply));
    });
  }).listen(8080);
}

/** Sends with `node:http`. */
export async function post(from: number, to: number, body: Request): Promise<Reply> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const options = { method: 'POST', headers: { 'X-From': from } };
    request(`http://raft-${to}:8080/rpc`, options, resolve)
      .on('error', reject)
      .end(JSON.stringify(body));
  });
  return readJson(response);
}

/** Sends with `fetch`. */
export async function postWithFetch(from: number, to: number, body: Request): Promise<Reply> {
  const response = await fetch(`http://raft-${to}:8080/rpc`, {
    method: 'POST',
    headers: { 'X-From': String(from) },
    body: JSON.stringify(body),
  });
  if (!response.ok) throw new Error(`server ${to} answered with status ${response.status}`);
  return (await response.json()) as Reply;
}
