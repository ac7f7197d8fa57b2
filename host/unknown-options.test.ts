/** @isolated */
import { afterEach, expect, jest, test } from '@jest/globals';
import { hostRaft } from './host-raft.ts';
import { processPeer } from './process-peer.ts';
import { wasmPeer } from './wasm/wasm-peer.ts';
import { ciTest } from '../test/tiered-test.ts';

afterEach(() => void jest.restoreAllMocks());

const entry = 'examples/class/adapter.ts';

async function warningsOf(create) {
  const emit = jest.spyOn(process, 'emitWarning').mockImplementation(() => {});
  await create();
  return emit.mock.calls.map(([text, { code }]) => ({ text, code }));
}

ciTest.each([
  ['desing', () => hostRaft({ entry, desing: [] })],
  ['stored-commit', () => hostRaft({ entry, design: ['stored-commit'] })],
  ['tracksRequest', () => processPeer({ command: ['cat'], tracksRequest: true })],
  ['kindz', () => wasmPeer({ module: 'examples/wasm/raft.wasm', kindz: {} })],
])('the ignored option %s is named in a warning', async (name, create) => {
  expect(await warningsOf(create)).toEqual([
    { text: expect.stringContaining(name), code: 'RAFT_SIM_IGNORED_OPTION' },
  ]);
});

test('known options draw no warning', async () => {
  const options = { command: ['cat'], clockLease: false, design: ['stored-commit'] };
  expect(await warningsOf(() => processPeer(options))).toEqual([]);
});
