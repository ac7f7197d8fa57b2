/** Classes whose messages, entries and snapshots hold bytes and bigints. */
import { expect, test } from '@jest/globals';
import { runSchedule } from '../../sim/run.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { sized } from '../../test/tier.ts';
import {
  ASYNC_CLASS,
  drawSeed,
  evaluationsOf,
  hostEdited,
  outcomeOf,
  runSeeds,
  SYNC_CLASS,
  type Edit,
} from './testing.ts';

/** Each decoder throws unless it gets the type that the encoder made. */
const CODEC = `
const check = (value, type) => { if (value.constructor !== type) throw new TypeError('the type has changed'); return value; };
const pack = (value) => Buffer.from(JSON.stringify(value));
const unpack = (bytes) => JSON.parse(check(bytes, Buffer).toString());
const mapNumbers = (fields, convert) => Object.fromEntries(Object.entries(fields).map(([key, each]) =>
  [key, typeof each === 'number' || typeof each === 'bigint' ? convert(each) : each]));
const toEntry = ({ term, command }) => ({ term: BigInt(term), command: command === null ? null : pack(command), sum: Uint8Array.of(0, 255) });
const fromEntry = ({ term, command, sum }) => (check(sum, Uint8Array), { term: Number(check(term, BigInt)), command: command && unpack(command) });
const toSnapshot = (snapshot) => ({ ...mapNumbers(snapshot, BigInt), data: pack(snapshot.data) });
const fromSnapshot = (snapshot) => snapshot && { ...mapNumbers(snapshot, Number), data: unpack(snapshot.data) };
const convert = (message, number, entry, snapshot) => ({ ...mapNumbers(message, number),
  ...(message.entries && { entries: message.entries.map(entry) }), ...(message.snapshot && { snapshot: snapshot(message.snapshot) }) });
const encode = (message) => convert(message, BigInt, toEntry, toSnapshot);
const decode = (message) => convert(message, (each) => Number(check(each, BigInt)), fromEntry, fromSnapshot);
export default`;

const ENCODED: readonly Edit[] = [
  ['export default', CODEC],
  ['rpc: call,', 'rpc: (to, request) => call(to, encode(request)).then(decode),'],
  ['raft.handle(from, request),', 'raft.handle(from, decode(request)).then(encode),'],
  [
    'log: storage.entries() }',
    'snapshot: fromSnapshot(storage.snapshot), log: storage.entries().map(fromEntry) }',
  ],
  ['storage.append,', '(entries, first) => storage.append(entries.map(toEntry), first),'],
  ['storage.saveSnapshot,', '(snapshot) => storage.saveSnapshot(toSnapshot(snapshot)),'],
  [
    '{ apply, snapshot, restore }',
    '{ apply: (index, command) => apply(index, command && pack(command)), snapshot, restore }',
  ],
  ['SNAPSHOT_EVERY = 20', 'SNAPSHOT_EVERY = 4'],
];

const SEEDS = sized(2, 5);
const CHECKS = ['Vote Once', 'Acknowledged Kept', 'Log Matching', 'Restart Truth'];

test('a class gets back the types that it sent and stored, and keeps its checks', async () => {
  const results = runSeeds(await hostEdited(temporaryFolder(), ASYNC_CLASS, ENCODED), 1, SEEDS);
  expect(outcomeOf(results)).toBeNull();
  expect(CHECKS.filter((check) => evaluationsOf(results, check) === 0)).toEqual([]);
});

test('a bug is found through the bytes', async () => {
  const forgets: Edit = [
    'saveVote: storage.saveState',
    'saveVote: (term) => storage.saveState(term, null)',
  ];
  const peer = await hostEdited(temporaryFolder(), ASYNC_CLASS, [...ENCODED, forgets]);
  expect(outcomeOf(runSeeds(peer, 1, 5))).toMatch(/^Effect Ordering/);
});

test('the options that read messages and entries get the same types', async () => {
  const seen = new Set<string>();
  // With `content`, a class applies the command that the option returns.
  const edits = ENCODED.filter(([old]) => !old.includes('apply'));
  const peer = await hostEdited(temporaryFolder(), ASYNC_CLASS, edits, {
    kind: ({ term }: { term: unknown }) => void seen.add(typeof term),
    content({ command }: { command: Buffer | null }) {
      if (command !== null) seen.add(command.constructor.name);
      return command && { command: JSON.parse(command.toString()) };
    },
  });
  expect(outcomeOf(runSeeds(peer, 1, 2))).toBeNull();
  expect([...seen].sort()).toEqual(['Buffer', 'bigint']);
});

test('a class that saves new copies of all its entries writes only the new ones', async () => {
  const hashes = async (convert: string) => {
    const edits: Edit[] = [
      ['file.log),', `${convert}.map((entry) => ({ ...entry, term: BigInt(entry.term) }))),`],
      ['disk.entries()', 'disk.entries().map((entry) => ({ ...entry, term: Number(entry.term) }))'],
    ];
    const results = runSeeds(
      await hostEdited(temporaryFolder(), SYNC_CLASS, convert ? edits : []),
      1,
      3,
    );
    return [outcomeOf(results), results.map(({ hash }) => hash)];
  };
  expect(await hashes('file.log')).toEqual(await hashes(''));
});

test('a Buffer has the members of its JSON', async () => {
  const hosted = await hostEdited(temporaryFolder(), ASYNC_CLASS, [
    ['rpc: call,', "rpc: (to, request) => call(to, { ...request, mark: Buffer.from('a') }),"],
    [
      'raft.handle(from, request),',
      '{ throw new Error(`${Buffer.isBuffer(request.mark)} ${request.mark.data}`); },',
    ],
  ]);
  const { peer, schedule } = drawSeed(hosted, 1, 'calm');
  expect(runSchedule(peer, schedule).violation.facts.error).toBe('Error: true 97');
});
