/** The line protocol, with programs that run in this process. */
import { describe, expect, test } from '@jest/globals';
import type { AnyInput, Peer } from '../../contract/index.ts';
import { guardedRaft, modernRaft } from '../../raft/index.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { withClients } from '../../scenarios/subject.ts';
import { runSchedule } from '../../sim/run.ts';
import { errorOf } from '../../test/error-of.ts';
import { sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { startLine } from './input.ts';
import type { LineOptions } from './line-peer.ts';
import { CONFIG, EMPTY, thrownBy } from './testing/one-server.ts';
import { answering, overLines } from './testing/over-lines.ts';

describe('the built-in Raft has the same run behind the lines', () => {
  const MAX_EVENTS = sized(2_000);

  function expectSameRuns(
    name: string,
    own: Peer,
    seeds: number,
    onLine?: (line: string) => void,
  ): void {
    const peer = withClients(own);
    const hosted = overLines(peer, onLine);
    for (let low = 1; low <= seeds; low++) {
      const seed = { high: 0, low };
      const drawn = scenarioNamed(name)!.draw(seed, 3);
      // Every reply holds the whole log, so the cost of a run is quadratic.
      const limits = { ...drawn.config.limits, maxEvents: MAX_EVENTS };
      const schedule = { scenario: name, seed, ...drawn, config: { ...drawn.config, limits } };
      const [expected, found] = [peer, hosted].map((each) => {
        const { verdict, hash, events, violation } = runSchedule(each, schedule);
        return { low, verdict, hash, events, message: violation?.message };
      });
      expect(found).toEqual(expected);
    }
  }

  test('in a walk', () => expectSameRuns('modern', modernRaft, 1));

  ciTest('with reads, transfers, membership changes and snapshots', () => {
    const types = new Set<string>();
    expectSameRuns('modern', modernRaft, sized(30), (line) => {
      for (const [, type] of line.matchAll(/"(?:type|kind)":"(\w+)"/g)) types.add(type!);
    });
    const wanted = ['readReady', 'transfer', 'reconfigure', 'config', 'applySnapshot'];
    expect([...types]).toEqual(expect.arrayContaining(wanted));
  });

  ciTest('with a clock', () => expectSameRuns('lease-guard', guardedRaft, 1));
});

const TIMER: AnyInput = { type: 'timer', timer: 'election' };

/** Starts a server whose replies the test dictates. */
function scripted(durable = EMPTY, options: LineOptions = {}) {
  const lines: string[] = [];
  let next: unknown = {};
  const ask = (line: string): string => {
    lines.push(line);
    return JSON.stringify(next);
  };
  const peer = answering(() => ask, options);
  const { state } = peer.init(CONFIG, durable);
  const reply = (value: unknown, input = TIMER) => {
    next = value;
    return peer.step(CONFIG, state, input as never).effects;
  };
  const terms = (): unknown[] => {
    const { log } = peer.view(state);
    const length = log.lastIndex - log.snapshotIndex;
    const all = Array.from({ length }, (_, i) => log.entryAt(log.snapshotIndex + 1 + i)!.term);
    return [`${log.snapshotIndex}/${log.snapshotTerm}`, ...all];
  };
  return { lines, reply, terms, view: () => peer.view(state) };
}

const failureOf = (reply: unknown): unknown => thrownBy(() => scripted().reply(reply));

const persisted = (token: number): AnyInput => ({ type: 'persisted', token });

const noops = (...terms: number[]) => terms.map((term) => ({ term, kind: 'noop' as const }));

describe('quiet inputs', () => {
  const TICK: AnyInput = { type: 'timer', timer: 'tick' };
  const next = [{ type: 'setTimer', timer: 'tick', minUs: 5, maxUs: 5 }];
  const parsed = (lines: readonly string[]): object[] => lines.slice(1).map((l) => JSON.parse(l));

  test('are answered by the host, and delivered once, with the next line', () => {
    const { lines, reply } = scripted();
    const effects = [{ type: 'log', text: 'only once' }, ...next];
    reply({ effects, quietTicks: 2, quietWrites: true }, TICK);
    const inputs = [TICK, persisted(1), persisted(2), TICK];
    expect(inputs.map((input) => reply('not asked', input))).toEqual([next, [], [], next]);
    for (const input of [TICK, persisted(3), TICK]) reply({ effects: next }, input);
    expect(parsed(lines)).toEqual([
      { src: 'sim', dest: 'n1', body: TICK, random: 7 },
      { src: 'sim', dest: 'n1', body: TICK, random: 7, deferredTicks: [7, 7], deferredToken: 2 },
      { src: 'sim', dest: 'n1', body: persisted(3), random: 7 },
      { src: 'sim', dest: 'n1', body: TICK, random: 7 },
    ]);
  });

  test('end with any other input, and with a tick that does not set the timer', () => {
    const { lines, reply } = scripted();
    reply({ quietTicks: 9 });
    reply({ effects: next, quietTicks: 9, quietWrites: true }, TICK);
    reply({});
    reply({}, persisted(1));
    reply({ quietTicks: 9 }, TICK);
    reply({}, TICK);
    expect(parsed(lines)).toHaveLength(6);
    expect(lines.join()).not.toContain('deferred');
  });
});

describe('the duties of the host', () => {
  const TICK: AnyInput = { type: 'timer', timer: 'tick' };
  const read = (id: string): AnyInput => ({ type: 'read', id });
  const ready = (id: string) => ({ type: 'readReady', id, index: 1 });
  const dropped = (id: string, leader = 0) => ({
    type: 'requestDropped',
    id,
    leader,
    isTimedOut: true,
    isInferred: true,
  });

  test.each([
    [150, 50, [50, 4, 1]],
    [200, 180, [67, 4, 2]],
    [300, 20, [20, 16, 1]],
    [90, 300, [30, 11, 10]],
  ])('a timeout of %i us and a heartbeat of %i us are ticks', (minUs, heartbeatUs, expected) => {
    const config = { ...CONFIG, electionTimeoutMinUs: minUs, heartbeatUs };
    const { tickUs, electionTicks, heartbeatTicks } = JSON.parse(startLine(config, EMPTY)).body;
    expect([tickUs, electionTicks, heartbeatTicks]).toEqual(expected);
  });

  test.each([true, false])('the options of a run choose the ignored inputs: %s', (awaits) => {
    const lines: string[] = [];
    const ignores: LineOptions['ignores'] = (options) => (options['awaits'] ? [] : ['applied']);
    const peer = answering(() => (line) => (lines.push(line), '{}'), { ignores });
    const config = { ...CONFIG, options: { awaits } };
    peer.step(config, peer.init(config, EMPTY).state, { type: 'applied', index: 0 });
    expect(lines).toHaveLength(awaits ? 2 : 1);
  });

  test('it keeps the tick timer running, also through quiet ticks', () => {
    const timer = { type: 'setTimer', timer: 'tick', minUs: 50, maxUs: 50 };
    const peer = answering(() => () => '{}', { ticks: true });
    expect(peer.init(CONFIG, EMPTY).effects).toEqual([{ ...timer, minUs: 1 }]);
    const { reply } = scripted(EMPTY, { ticks: true });
    expect(reply({})).toEqual([]);
    expect([reply({ quietTicks: 1 }, TICK), reply('not asked', TICK)]).toEqual([[timer], [timer]]);
  });

  test('it passes on one answer for each request, and only the retries of reads', () => {
    const { reply, lines } = scripted(EMPTY, { tracksRequests: true });
    const propose: AnyInput = { type: 'propose', id: 'p', command: 1 };
    for (const input of [read('r'), read('r'), propose, propose]) reply({}, input);
    expect(lines.slice(1).map((line) => JSON.parse(line).body.id)).toEqual(['r', 'r', 'p']);
    const accepted = { type: 'proposalAccepted', id: 'p', index: 1, term: 1 };
    const effects = [ready('r'), ready('r'), ready('unasked'), accepted, accepted];
    expect(reply({ effects })).toEqual([ready('r'), accepted]);
    expect(reply({ effects: [ready('r')] }, read('r'))).toEqual([ready('r')]);
  });

  test('it rejects a read after three election timeouts, or 150 steps', () => {
    const { reply } = scripted(EMPTY, { tracksRequests: true });
    const repeat = (count: number, input: AnyInput) =>
      Array.from({ length: count }, () => reply({}, input)).flat();
    reply({ view: { leader: 'n2' } }, read('idle'));
    expect([repeat(11, TICK), repeat(1, TICK)]).toEqual([[], [dropped('idle', 2)]]);
    reply({}, read('busy'));
    expect([repeat(148, TIMER), repeat(1, TIMER)]).toEqual([[], [dropped('busy', 2)]]);
    expect(reply({ effects: [ready('busy')] })).toEqual([]);
  });
});

describe('inputs', () => {
  test('name servers everywhere, and carry the whole disk', () => {
    const configuration = { voters: [2], outgoing: [1], learners: [3] };
    const { lines, reply } = scripted({
      term: 2,
      votedFor: 3,
      commitIndex: 4,
      snapshot: { index: 4, term: 1, configuration, data: 'state', context: 'own' },
      trailing: noops(1),
      entries: [{ term: 2, kind: 'config', configuration, context: [5] }],
      blobs: { epoch: 1, wal: Uint8Array.of(0, 255) },
    });
    reply({}, { type: 'sendFailed', to: 2, message: { type: 'ping' } });
    const [init, failed] = lines.map((line) => (JSON.parse(line) as { body: object }).body);
    const named = { voters: ['n2'], outgoing: ['n1'], learners: ['n3'] };
    expect(init).toMatchObject({ voters: ['n1', 'n2'], learners: ['n3'], clockDriftPpm: 100 });
    expect(init).toHaveProperty('durable', {
      term: 2,
      votedFor: 'n3',
      commitIndex: 4,
      snapshot: { index: 4, term: 1, configuration: named, data: 'state', context: 'own' },
      trailing: noops(1),
      entries: [{ term: 2, kind: 'config', configuration: named, context: [5] }],
      blobs: { epoch: 1 },
      bytes: { wal: 'AP8=' },
    });
    expect(failed).toEqual({ type: 'sendFailed', to: 'n2', message: { type: 'ping' } });
  });

  test('are not sent if ignored, and the applied index still advances', () => {
    const { lines, reply, view } = scripted(EMPTY, { ignores: ['applied'] });
    reply({}, { type: 'applied', index: 3 });
    expect([lines.length, view().lastApplied]).toEqual([1, 3]);
  });

  test('cannot be ignored if they need an answer', () => {
    const error = errorOf(() => scripted(EMPTY, { ignores: ['propose' as never] }));
    expect(error).toMatchObject({ code: 'E_USAGE', path: 'ignores' });
  });
});

test('writes are numbered across replies, and a message waits for the earlier ones', () => {
  const { reply } = scripted();
  const send = { type: 'send', dest: 'n2', body: { type: 'ping' } };
  reply({ effects: [{ type: 'saveHardState', term: 1, votedFor: null }] });
  const blob = { type: 'saveBlob', key: 'wal', bytes: 'AP8=', append: true };
  expect(reply({ effects: [send, blob, send, { ...send, requires: 0 }] })).toMatchObject([
    { to: 2, requires: 1 },
    { token: 2, data: Uint8Array.of(0, 255), append: true },
    { requires: 2 },
    { requires: 0 },
  ]);
});

test('a repeated reply is numbered anew', () => {
  const { reply } = scripted();
  const write = { effects: [{ type: 'saveHardState', term: 1, votedFor: null }] };
  expect([reply(write), reply(write)]).toMatchObject([[{ token: 1 }], [{ token: 2 }]]);
});

describe('the view', () => {
  test('keeps omitted members, and drops progress with the leadership', () => {
    const { reply, view } = scripted();
    const known = { matchIndex: 1, nextIndex: 2 };
    reply({ view: { role: 'leader', term: 1, votedFor: 'n1', progress: { n2: known } } });
    reply({ view: { commitIndex: 1, progress: { n3: known } } });
    expect(view()).toMatchObject({ votedFor: 1, progress: [null, null, known, known] });
    reply({ view: { progress: { n2: null } } });
    expect(view().progress).toEqual([null, null, null, known]);
    reply({ view: { term: 2, votedFor: null } });
    expect(view()).toMatchObject({ role: 'leader', votedFor: 0, commitIndex: 1, progress: null });
  });

  test('may have a log that is ahead of the writes', () => {
    const { reply, terms } = scripted();
    reply({ view: { log: { after: 0, entries: noops(1, 1, 2) } } });
    const write = { type: 'appendEntries', after: 0, entries: noops(1) };
    reply({ effects: [write], view: { log: { after: 1, entries: noops(1, 2) } } });
    expect(terms()).toEqual(['0/0', 1, 1, 2]);
    reply({ view: { log: { snapshotIndex: 9, snapshotTerm: 3 } } });
    reply({ effects: [{ type: 'saveSnapshot', snapshot: { index: 2, term: 1, data: 0 } }] });
    expect(terms()).toEqual(['9/3']);
  });

  test('keeps trailing entries, also after a restart', () => {
    const { reply, terms } = scripted({ ...EMPTY, entries: noops(1, 2, 3, 4, 5) });
    const snapshot = { index: 4, term: 4, data: 0 };
    reply({ effects: [{ type: 'saveSnapshot', snapshot, keep: 2 }] });
    expect(terms()).toEqual(['2/2', 3, 4, 5]);
    const restarted = scripted({ ...EMPTY, snapshot, trailing: noops(3, 4), entries: noops(5) });
    expect([restarted.terms(), restarted.view().lastApplied]).toEqual([['3/3', 4, 5], 4]);
  });
});

describe('a malformed reply is reported with its field, itself and its input', () => {
  const effect = (fields: object): object => ({ effects: [{ type: 'stop' }, fields] });
  const append = (entry: object): object =>
    effect({ type: 'appendEntries', after: 0, entries: [entry] });

  test.each<[unknown, string]>([
    [
      { efects: [] },
      "efects: found an unknown field, expected one of effects, view, sources, quietTicks, quietWrites, panic (did you mean 'effects'?)",
    ],
    [{ effects: null }, 'effects: found null, expected a list'],
    [{ view: { commit_index: 1 } }, 'view.commit_index: found an unknown field'],
    [{ view: { role: 'Leader' } }, 'view.role: found "Leader", expected one of follower'],
    [{ view: { term: -1 } }, 'view.term: found -1, expected an integer'],
    [{ view: { votedFor: 2 } }, "view.votedFor: found 2, expected a server's name"],
    [{ view: { progress: {} } }, 'view.progress: found progress at a follower'],
    [
      { view: { role: 'leader', progress: { n4: null } } },
      'view.progress: found "n4", expected n1 to n3',
    ],
    [
      { view: { progress: { n2: { matchIndex: 1 } } } },
      'view.progress.n2.nextIndex: found nothing',
    ],
    [{ view: { log: { after: 0 } } }, 'view.log.entries: found nothing'],
    [
      { view: { log: { after: 1, entries: [] } } },
      'view.log.after: found 1, expected an index from 0 to 0',
    ],
    [effect({ type: 'settimer' }), 'effects[1].type: found "settimer"'],
    [effect({ type: 'constructor' }), 'effects[1].type: found "constructor"'],
    [effect({ type: 'send', dest: 'n2', body: {} }), 'effects[1].body.type: found nothing'],
    [effect({ type: 'readReady', id: 'c1.1', index: '3' }), 'effects[1].index: found "3"'],
    [effect({ type: 'saveBlob', key: 'k' }), 'effects[1].data: found nothing'],
    [effect({ type: 'saveBlob', key: 'k', bytes: 'A' }), 'effects[1].bytes: found "A"'],
    [append({ term: 1 }), 'effects[1].entries[0].command: found nothing'],
    [
      append({ term: 1, command: 1, index: 1 }),
      'effects[1].entries[0].index: found an unknown field',
    ],
    [
      append({ term: 1, kind: 'config', configuration: { voters: [1] } }),
      'configuration.voters[0]: found 1',
    ],
  ])('%j', (value, words) => {
    expect(failureOf(value)).toMatchObject({
      message: expect.stringContaining(words),
      place: `the reply ${JSON.stringify(value)}, on the line {"src":"sim","dest":"n1","body":{"type":"timer","timer":"election"},"random":7}`,
    });
  });
});

test('a reported panic has its reason and its source line', () => {
  const stack = 'goroutine 1 [running]:\nmain.step()\n\t/src/raft.go:12 +0x1d';
  expect(failureOf({ panic: { reason: 'no entry', stack } })).toMatchObject({
    message: 'panicked: no entry',
    place: expect.stringMatching(/^\/src\/raft.go:12, on the line .*"timer"/),
  });
});

test('a program is asked for its source lines only for a report', () => {
  const lines: string[] = [];
  const stack = [{ file: 'raft.py', line: 9, function: 'campaign' }];
  const peer = answering(() => (line) => {
    lines.push(line);
    return JSON.stringify({ sources: [{ action: 'send', dest: 'n2', stack }] });
  });
  expect(peer.init(CONFIG, EMPTY).sources).toBeUndefined();
  const config = { ...CONFIG, sources: true };
  const { state } = peer.init(config, EMPTY);
  expect(peer.step(config, state, TIMER).sources).toEqual([{ action: 'send', to: 2, stack }]);
  expect(lines.map((line) => line.includes('"sources":true'))).toEqual([false, true, false]);
});
