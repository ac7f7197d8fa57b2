// The same Raft as a whole HTTP program.
import http from 'node:http';
import { Raft } from './raft.js';

async function call(to, request) {
  const options = { method: 'POST', body: JSON.stringify(request) };
  return (await fetch(`http://localhost:${3000 + to}/raft`, options)).json();
}

const id = Number(process.env.ID);
const raft = new Raft({ id, others: JSON.parse(process.env.OTHERS), call });
await raft.start();
async function serve(request, response) {
  let body = '';
  for await (const chunk of request) body += chunk;
  response.end(JSON.stringify(await raft.handle(JSON.parse(body))));
}

http.createServer((request, response) => void serve(request, response)).listen(3000 + id);
