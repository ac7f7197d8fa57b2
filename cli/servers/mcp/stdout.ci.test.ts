import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { NOISY_PEER } from '../../../test/noisy-peer.ts';
import { MAIN } from '../../../test/program.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';

test('what a peer writes to stdout goes to stderr, and not into the protocol', async () => {
  const peer = join(temporaryFolder(), 'peer.ts');
  writeFileSync(peer, NOISY_PEER);
  const server = spawn(process.execPath, [MAIN, 'mcp', '--peer', peer]);
  let [out, err] = ['', ''];
  server.stderr.on('data', (bytes: Buffer) => (err += bytes.toString()));
  server.stdout.on('data', (bytes: Buffer) => {
    out += bytes.toString();
    if (out.includes('"id":2')) server.stdin.end();
  });
  const clientInfo = { name: 'test', version: '1' };
  const open = { name: 'open', arguments: { run: 1, scenario: 'calm', servers: 1 } };
  for (const message of [
    {
      id: 1,
      method: 'initialize',
      params: { protocolVersion: '2025-11-25', capabilities: {}, clientInfo },
    },
    { method: 'notifications/initialized' },
    { id: 2, method: 'tools/call', params: open },
  ]) {
    server.stdin.write(`${JSON.stringify({ jsonrpc: '2.0', ...message })}\n`);
  }
  expect(await once(server, 'close')).toEqual([0, null]);
  const responses = out
    .trimEnd()
    .split('\n')
    .map((line): unknown => JSON.parse(line));
  expect(responses).toMatchObject([{ id: 1 }, { id: 2, result: { content: [{ type: 'text' }] } }]);
  expect(err.match(/^noise$/gm)!.length).toBeGreaterThanOrEqual(4);
});
