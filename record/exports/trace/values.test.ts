/** The messages and commands of a trace: they come back equal, and cost only what is new in them. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Cluster } from '../../../api/cluster/index.ts';
import { exactKey } from '../../../lib/values/value-text.ts';
import { raft } from '../../../raft/index.ts';
import { commandOf } from '../../../sim/node/clients.ts';
import { anyData, Box } from '../../../test/any-value.ts';
import { layered } from '../../../test/metamorphic/layer.ts';
import { sized } from '../../../test/tier.ts';
import { Recording } from '../../recording.ts';
import { plainOf } from '../format/plain.ts';
import { traceOf } from './from-recording.ts';
import { migrateValue } from './migrate.ts';
import { parseTrace } from './parse.ts';
import { printTrace } from './print.ts';
import { TraceValues } from './values.ts';
import { compareTrace, verifyTrace } from './verify.ts';

/** A Raft whose messages all have the field `extra`. It throws when it is offered `fail`. */
const carrying = (extra) =>
  layered(raft, {
    initial: {},
    onInput(turn, input) {
      if (input.command === 'fail') throw new Error('failed');
      turn.step(input);
    },
    onEffect({ effects }, effect) {
      const isSend = effect.type === 'send';
      effects.push(isSend ? { ...effect, message: { ...effect.message, extra } } : effect);
    },
  });

function recordingWith(peer, ...commands) {
  const cluster = new Cluster(peer);
  cluster.elect(1);
  cluster.propose(1, commands[0]);
  cluster.settle();
  const schedule = cluster.schedule();
  const more = commands.slice(1).map((command) => ({ do: 'propose', node: 1, command }));
  return new Recording(peer, { ...schedule, decisions: [...schedule.decisions, ...more] });
}

const reopened = (recording, window) => parseTrace(printTrace(traceOf(recording, window)), 'x');

/** Writes the bodies as messages of one link, and returns their bytes and what is read from them. */
function stored(bodies) {
  const send = { from: 1, to: 2, kind: 'Message' };
  const [writer, reader] = [new TraceValues(), new TraceValues()];
  const texts = bodies.map((body) => JSON.stringify(writer.write(body, send)));
  const read = texts.map((text) => reader.read(JSON.parse(text), send));
  return { bytes: texts.join().length, read };
}

test('every kind of value comes back equal, with the same verdict', async () => {
  await fc.assert(
    fc.property(anyData, fc.boolean(), (value, fails) => {
      const peer = carrying(value);
      const recording = recordingWith(peer, { value }, ...(fails ? ['fail'] : []));
      const trace = reopened(recording);
      const { events, end, header } = trace;
      const bodies = events.flatMap(({ body, sends }) => [body ?? [], sends.map((s) => s.body)]);
      const keys = bodies.flat(1).map((body) => exactKey(body.extra));
      expect(new Set(keys)).toEqual(new Set([exactKey(value)]));
      const [, , , [, logged]] = events
        .flatMap(({ changes }) => changes)
        .find(([, path, , after]) => path.startsWith('log.') && after[1] !== null);
      const [first] = reopened(recording, { from: recording.length - 1 }).keyframes;
      const kept = first.servers[0].log.at(-1)[2];
      const scripted = header.schedule.decisions.find((each) => each.do === 'propose').command;
      for (const each of [logged, kept, scripted]) expect(exactKey(each)).toBe(exactKey({ value }));
      expect(end.verdict).toBe(fails ? 'violation' : 'pass');
      expect(verifyTrace(trace, peer, header.schedule)).toBeNull();
    }),
    { seed: 1, numRuns: sized(25, 100) },
  );
});

test('long values that resemble each other come back equal', async () => {
  const lists = fc.array(anyData, { minLength: 20, maxLength: 30 });
  const cuts = fc.array(fc.tuple(fc.nat(20), fc.nat(10)), { minLength: 5 });
  await fc.assert(
    fc.property(lists, cuts, (items, places) => {
      const bodies = places.map(([at, count]) => items.toSpliced(at, count));
      expect(exactKey(stored(bodies).read)).toBe(exactKey(bodies));
    }),
    { seed: 1, numRuns: sized(10) },
  );
});

test('a Buffer, a cycle and the names that the format uses come back', () => {
  const cycle = { items: [] };
  cycle.items.push(cycle);
  const names = [{ $pieces: [1, '1'] }, { $devalue: '-1', items: [] }, { constructor: 1 }];
  const [buffer, loop, ...others] = stored([Buffer.alloc(3_000, 7), cycle, ...names]).read;
  expect([Buffer.isBuffer(buffer), buffer.equals(Buffer.alloc(3_000, 7))]).toEqual([true, true]);
  expect(loop.items[0]).toBe(loop);
  expect(JSON.stringify(others)).toBe(JSON.stringify(names));
});

test('verification goes by content, and not by classes or the order of fields and items', () => {
  const extra = { a: new Box(new Date(1)), b: new Set([1, 2]) };
  const recording = recordingWith(carrying(extra), 1);
  const trace = reopened(recording);
  const at = trace.events.findIndex(({ body }) => body !== null);
  const differenceWith = (other) => {
    const event = trace.events[at];
    const events = trace.events.with(at, { ...event, body: { ...event.body, extra: other } });
    return compareTrace({ ...trace, events }, recording)?.event;
  };
  expect(compareTrace(trace, recording)).toBeNull();
  expect(differenceWith({ b: new Set([2, 1]), a: { content: new Date(1) } })).toBeUndefined();
  expect(differenceWith({ ...extra, a: new Box(new Date(2)) })).toBe(at);
});

describe('ten times the messages take at most twelve times the bytes', () => {
  const range = (from, to) => Array.from({ length: to - from }, (_, i) => from + i);
  const entries = range(0, 400).map((i) => ({
    term: 1,
    command: { at: new Date(i * 7_919), n: BigInt(i) },
  }));
  const counters = (i) => range(0, i).map((k) => [`account ${k}`, k === (i * 7) % 11 ? i : k % 5]);

  test.each([
    ['a growing suffix', (i) => ({ commit: i, entries: entries.slice(0, i) })],
    ['a suffix whose start moves', (i) => ({ entries: entries.slice(i >> 1, i) })],
    [
      'a suffix between heartbeats',
      (i) => ({ text: 'x'.repeat(200), entries: entries.slice(0, i % 2 === 0 ? i : 0) }),
    ],
    ['a snapshot of a Map', (i) => ({ data: new Map(counters(i)) })],
    ['a snapshot in a string', (i) => ({ data: JSON.stringify(counters(i)) })],
    [
      'bytes that shift',
      (i) => ({
        data: Buffer.from(
          JSON.stringify(entries.slice(i >> 1, i).map((e) => e.command.at)) + range(0, i),
        ),
      }),
    ],
  ])('%s', (_, bodyOf) => {
    const [few, many] = [range(20, 50), range(20, 320)].map((all) => stored(all.map(bodyOf)));
    expect(exactKey(many.read.at(-1))).toBe(exactKey(bodyOf(319)));
    expect(many.bytes).toBeLessThanOrEqual(12 * few.bytes);
  });
});

test('a trace has one whole log, and the body of a message only where it is sent', () => {
  const cluster = new Cluster(raft);
  cluster.elect(1);
  for (let i = 0; i < 60; i++) {
    cluster.propose(1, i);
    cluster.settle();
  }
  const recording = new Recording(raft, cluster.schedule());
  const text = printTrace(traceOf(recording));
  expect(recording.length).toBeGreaterThan(500);
  expect(text.match(/^\{"key":/gm)).toHaveLength(1);
  expect(text).not.toContain('"body":');
});

test('a trace holds its operations, so it repeats after the service draws others', () => {
  const serving = (amount) => ({
    ...raft,
    service: { name: 'sum', initial: 0, request: () => amount, apply: (sum, n) => [sum + n, sum] },
  });
  const { schedule } = reopened(recordingWith(serving(5), commandOf(1, 1))).header;
  const { operations } = new Recording(serving(7), schedule);
  expect(operations.stored.map(({ input }) => input)).toEqual([5]);
});

test('the bytes of an earlier format are read as bytes, and a record as a record', () => {
  const bytes = Uint8Array.from({ length: 300 }, (_, i) => i * 7);
  expect(exactKey(migrateValue(plainOf({ bytes })))).toBe(exactKey({ bytes }));
  for (const record of [{ ...bytes, 0: 256 }, { ...bytes, 301: 1 }, { 0: 1 }])
    expect(exactKey(migrateValue(plainOf(record)))).toBe(exactKey(record));
});
