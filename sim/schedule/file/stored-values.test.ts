import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Cluster } from '../../../api/cluster/cluster.ts';
import { exactKey } from '../../../lib/values/value-text.ts';
import { fileOfRun, recordRun } from '../../../project/files/recorded-run.ts';
import { raft } from '../../../raft/index.ts';
import { anyData, anyValue, Box } from '../../../test/any-value.ts';
import { sized } from '../../../test/tier.ts';
import { replicaOf } from '../../clients/sessions.ts';
import { commandOf } from '../../node/clients.ts';
import { runSchedule } from '../../run.ts';
import { parseScheduleFile, printScheduleFile } from './schedule-file.ts';

const RUNS = { seed: 1, numRuns: sized(25, 150) };

/** The replica answers wrongly only if it gets exactly `value`. */
function peerFor(value, request = () => ({ put: 'other' })) {
  const isIt = ({ put }) =>
    exactKey(put) === exactKey(value) && Buffer.isBuffer(put) === Buffer.isBuffer(value);
  const replica = replicaOf({ initial: 0, apply: (state, input) => [state, isIt(input)] });
  return {
    ...raft,
    service: { name: 'echo', initial: 0, apply: (state) => [state, false], request, replica },
  };
}

/** A single server is elected, gets `command`, and answers it. */
function proposing(command) {
  const cluster = new Cluster(peerFor('never'), { servers: 1 });
  cluster.elect(1);
  cluster.propose(1, command);
  cluster.settle();
  return cluster.schedule();
}

const textOf = (peer, schedule) =>
  printScheduleFile(fileOfRun(peer, schedule, recordRun(peer, schedule)));

function expectRecordedVerdict(peer, text) {
  const { schedule, expect: recorded } = parseScheduleFile(text, 'x.json');
  const { violation, hash, redrawn } = runSchedule(peer, schedule);
  expect([violation?.property, hash, redrawn]).toEqual([
    'Linearizability',
    recorded.hash,
    undefined,
  ]);
  return schedule;
}

test('a scripted command of any data keeps its value and its verdict', async () => {
  await fc.assert(
    fc.property(anyData, (value) => {
      const peer = peerFor(value);
      const schedule = proposing({ put: value });
      const read = expectRecordedVerdict(peer, textOf(peer, schedule));
      expect(exactKey(read.decisions)).toBe(exactKey(schedule.decisions));
    }),
    { ...RUNS, examples: [[Uint8Array.of(1, 2, 3)], [Buffer.from('hi')], [{ constructor: 1n }]] },
  );
});

test('a generated operation of any value keeps its verdict, and one of data even if it is no longer drawn', async () => {
  const generated = (value) => {
    const peer = peerFor(value, () => ({ put: value }));
    return [peer, textOf(peer, proposing(commandOf(1, 1)))];
  };
  await fc.assert(
    fc.property(anyValue, (value) => void expectRecordedVerdict(...generated(value))),
    RUNS,
  );
  await fc.assert(
    fc.property(anyData, (value) => {
      const request = ({ word }) => (word < 4 ? { put: value } : { put: 'other' });
      expectRecordedVerdict(peerFor(value, request), generated(value)[1]);
    }),
    RUNS,
  );
});

test('a scripted instance is refused when the file is written', () => {
  const peer = peerFor(new Box(1));
  const schedule = proposing({ put: new Box(1) });
  expect(() => textOf(peer, schedule)).toThrow(
    expect.objectContaining({ code: 'E_WRITE', found: 'an instance of Box' }),
  );
});

test('the command of an older file is never decoded, and a corrupt encoding is rejected', () => {
  const peer = peerFor(1n);
  const file = JSON.parse(textOf(peer, proposing({ put: 1n })));
  const parse = (changes) => parseScheduleFile(JSON.stringify({ ...file, ...changes }), 'x.json');
  const decisions = [{ do: 'propose', node: 1, command: { $devalue: '[' } }];
  expect(parse({ decisions, formatVersion: 14 }).schedule.decisions).toEqual(decisions);
  expect(() => parse({ decisions })).toThrow(
    expect.objectContaining({ code: 'E_SCHEMA', path: 'decisions[0].command' }),
  );
  const operations = [{ name: 'c1.1', word: 1, input: { $devalue: '[' } }];
  expect(() => parse({ operations })).toThrow(
    expect.objectContaining({ code: 'E_SCHEMA', path: 'operations[0]' }),
  );
});
