/** These tests run the parts of examples/cluster in this process. */
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, jest, test } from '@jest/globals';
import { raft } from '../../cli/templates/pure/peer.ts';
import type { Durable, Effect, Peer } from '../../contract/index.ts';
import { makeDirectory, openDisk, type Write } from '../../examples/cluster/disk.ts';
import { Driver, requireSupported } from '../../examples/cluster/driver.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const VOTE: Write = { type: 'saveHardState', token: 1, term: 2, votedFor: 3 };
const entriesOf = (...commands: unknown[]) => commands.map((command) => ({ term: 1, command }));

function appending(after: number, ...commands: unknown[]): Write {
  return { type: 'appendEntries', token: 2, after, entries: entriesOf(...commands) };
}

/** Returns what the file holds, and then appends each write as a line. */
async function reopen(path: string, ...writes: Write[]): Promise<Durable> {
  const disk = await openDisk(path);
  for (const write of writes) await disk.append([write]);
  await disk.close();
  return disk.durable;
}

test.each<[string, (line: string) => string]>([
  ['has one byte', (line) => line.slice(0, 1)],
  ['lacks its last byte', (line) => line.slice(0, -1)],
  ['has a hole', (line) => line.slice(9).padStart(line.length, '\0')],
  ['holds other bytes', () => 'é\n\n?'],
])('a last write that %s is dropped, and later ones survive', async (_, tear) => {
  const path = join(temporaryFolder(), 'log');
  await reopen(path, VOTE, appending(0, 1n, 'b'), appending(0, 'torn'));
  writeFileSync(path, readFileSync(path, 'utf8').replace(/.*\n$/, tear));
  const stored = { term: 2, votedFor: 3, snapshot: null };
  expect(await reopen(path, appending(1, 'é'))).toEqual({ ...stored, entries: entriesOf(1n, 'b') });
  expect(await reopen(path)).toEqual({ ...stored, entries: entriesOf(1n, 'é') });
});

test('the parents of a data directory are synced, also by a server that finds it created', async () => {
  const root = temporaryFolder();
  const handle = await open(root);
  await handle.close();
  const synced = [];
  jest.spyOn(Object.getPrototypeOf(handle), 'sync').mockImplementation(async function () {
    synced.push((await this.stat()).ino);
  });
  for (let server = 1; server <= 2; server++) {
    await makeDirectory(join(root, 'a/b/data'));
    const parents = ['a/b', 'a', '.'].map((path) => statSync(join(root, path)).ino);
    expect(synced.splice(0).slice(0, 3)).toEqual(parents);
  }
});

test('a disk tells how many bytes it dropped', async () => {
  const path = join(temporaryFolder(), 'log');
  await reopen(path, VOTE);
  writeFileSync(path, 'torn', { flag: 'a' });
  const disk = await openDisk(path);
  await disk.close();
  expect(disk.tornBytes).toBe(4);
});

test.each<[string, (text: string) => string]>([
  ['before an intact write', (text) => `?${text.slice(1)}`],
  ['before a torn write', (text) => `?${text.slice(1, -5)}`],
  ['to the last two writes', (text) => text.replaceAll(/^./gm, '?')],
  ['to a checksum', (text) => text.replace('=\n', '?\n')],
  ['to a line break', (text) => text.replace('\n', '?')],
])('damage %s is an error, and the file stays as it is', async (_, damage) => {
  const path = join(temporaryFolder(), 'log');
  await reopen(path, VOTE, appending(0, 'a'));
  const damaged = damage(readFileSync(path, 'utf8'));
  writeFileSync(path, damaged);
  await expect(openDisk(path)).rejects.toThrow(`line 1 of ${path} is damaged`);
  expect(readFileSync(path, 'utf8')).toBe(damaged);
});

test('a message and `persisted` wait for the sync of their own write', async () => {
  const path = join(temporaryFolder(), 'log');
  const disk = await openDisk(path);
  const handle = await open(path);
  const syncs: (() => void)[] = [];
  jest
    .spyOn(Object.getPrototypeOf(handle) as FileHandle, 'sync')
    .mockImplementation(() => new Promise((resolve) => syncs.push(resolve)));
  const seen: string[] = [];
  const send = (requires: number): Effect => {
    return { type: 'send', to: 2, message: { type: `requires ${requires}` }, requires };
  };
  const peer: Peer = {
    ...raft,
    init: () => ({ state: null, effects: [VOTE, send(1), send(0)] }),
    step(_config, state, input) {
      if (input.type !== 'persisted') return { state, effects: [appending(0, 'a'), send(2)] };
      seen.push(`persisted ${input.token}`);
      return { state, effects: [] };
    },
  };
  const driver = new Driver(peer, 1, 2, disk, (_to, { type }) => seen.push(type));
  driver.step({ type: 'timer', timer: 'any' });
  for (const expected of [['requires 0'], ['persisted 1', 'requires 1']]) {
    while (syncs.length === 0 && !seen.includes('persisted 2')) await nextTurn();
    expect(seen.splice(0)).toEqual(expected);
    syncs.pop()!();
  }
  await Promise.all([disk.close(), handle.close()]);
  expect(seen).toEqual(['persisted 2', 'requires 2']);
});

test.each<[string, Partial<Peer>]>([
  ['clock, chance', { needs: ['clock', 'chance'] }],
  ['blocking-writes', { design: ['unique-ids', 'blocking-writes'] }],
  ['sendFailed', { inputs: ['read', 'sendFailed'] }],
  ['storage', { storage: 'blobs' }],
  ['service', { service: { name: 'own', initial: 0, apply: () => [0, 0], request: () => 0 } }],
])('a peer that declares %s is refused', (missing, declared) => {
  expect(() => requireSupported({ ...raft, ...declared })).toThrow(`lacks: ${missing}`);
});
