/** The Express example works on real Node. */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { ask, killServers, startServers } from './real-servers.ts';

let servers;

beforeEach(async () => {
  servers = await startServers();
});

afterEach(() => killServers(servers));

async function readAfter(signal, leader, key) {
  leader.child.kill(signal);
  const others = servers.filter((each) => each !== leader);
  return JSON.parse((await ask(others, key, {})).text).value;
}

test('the others go on while the leader is stopped', async () => {
  const { server } = await ask(servers, 'x', { value: 'a' });
  expect(await readAfter('SIGSTOP', server, 'x')).toBe('a');
});

test('a new leader replicates 200 writes of 1 kB, and the largest one that is accepted', async () => {
  let { server } = await ask(servers, 'x', { value: 'v'.repeat(99_900) });
  expect((await ask(servers, 'x', { value: 'v'.repeat(100_000) })).status).toBe(413);
  for (let count = 1; count <= 200; count++)
    ({ server } = await ask([server, ...servers], 'y', { value: String(count).padEnd(1_000) }));
  expect(await readAfter('SIGKILL', server, 'y')).toBe('200'.padEnd(1_000));
});
