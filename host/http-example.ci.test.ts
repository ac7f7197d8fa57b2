/** The stub for HTTP in examples/http carries a Raft's own client and server. */
import { resolve } from 'node:path';
import { writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { run } from '../api/run.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { hostRaft } from './host-raft.ts';

const stubs = { http: resolve('examples/http/http.ts') };

test('a Raft commits through it under faults, and its messages are understood', async () => {
  const peer = await hostRaft({ entry: 'examples/http/adapter.ts', stubs });
  expect(peer.adapterTraits?.notes).toEqual([expect.stringMatching(/^learned: .*a vote is/)]);
  const { verdict, evaluations } = run(peer, { seed: 1, servers: 3, scenario: 'chaos' });
  expect(verdict).toBe('pass');
  for (const check of ['Vote Once', 'State Machine Safety']) {
    expect(evaluations[check]).toBeGreaterThan(0);
  }
});

test('statuses, text bodies, refused connections and timeouts reach the client', async () => {
  const entry = resolve(temporaryFolder(), 'adapter.js');
  writeFileSync(
    entry,
    `import http from 'http';
    import { attach } from ${JSON.stringify(stubs.http)};
    export default (runtime) => {
      const receive = attach(runtime, (url) => url.port - 8000);
      const server = http.createServer((request, response) => {
        if (request.url !== '/slow') response.writeHead(404).end(request.method + request.url);
      });
      if (runtime.id === 2) server.listen(8002);
      const ask = () => Promise.all([
        fetch('http://localhost:8002/a?b').then(async (reply) => [reply.status, await reply.text()]),
        fetch('http://localhost:8003/').catch((error) => error.message),
        new Promise((done) => {
          const options = { port: 8002, path: '/slow', timeout: 90 };
          const request = http.get(options).on('error', (error) => done(error.message));
          request.on('timeout', () => request.destroy(new Error('too slow')));
        }),
      ]).then((all) => { throw new Error(all.join()); });
      if (runtime.id === 1) setTimeout(ask, 10);
      const show = () => ({ role: 'follower', term: runtime.storage.term });
      return { receive, propose: () => false, show };
    };`,
  );
  const { violation } = run(await hostRaft({ entry, stubs }), {
    seed: 1,
    servers: 3,
    scenario: 'calm',
  });
  expect(violation?.message).toContain('404,GET/a?b,connect ECONNREFUSED localhost:8003,too slow');
});
