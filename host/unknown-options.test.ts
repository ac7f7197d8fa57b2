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
  ['tracksRequest', () => processPeer({ command: ['cat'], protocol: 2, tracksRequest: true })],
  ['kindz', () => wasmPeer({ module: 'examples/wasm/raft.wasm', kindz: {} })],
])('the ignored option %s is named in a warning', async (name, create) => {
  expect(await warningsOf(create)).toEqual([
    { text: expect.stringContaining(name), code: 'RAFT_SIM_IGNORED_OPTION' },
  ]);
});

test('the engine QuickJS is refused with the step to take', async () => {
  const refusal = expect.objectContaining({
    code: 'E_USAGE',
    path: 'engine',
    message: expect.stringContaining('Remove that option, and use `fuzz`'),
  });
  await expect(hostRaft({ entry, engine: 'quickjs' })).rejects.toEqual(refusal);
  expect(() => hostRaft.sync({ entry, engine: 'quickjs' })).toThrow(refusal);
});

ciTest("`engine: 'node'` draws no warning", async () => {
  expect(await warningsOf(() => hostRaft({ entry, engine: 'node' }))).toEqual([]);
});

test('known options draw no warning', async () => {
  const options = { command: ['cat'], clockLease: false, design: ['stored-commit'] };
  expect(await warningsOf(() => processPeer(options))).toEqual([]);
});
