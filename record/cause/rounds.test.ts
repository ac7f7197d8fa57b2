import { describe, expect, test } from '@jest/globals';
import { logOf, matches, send, setTimer, Sketch } from '../../test/reports/sketch.ts';
import { conflictOf } from './conflict.ts';
import { continuationOf, outlineOf, roundsOf, stallKeyOf } from './rounds.ts';

const LEADER = { role: 'leader', term: 1 };
const READ = { type: 'read', id: 'r' };
const led = () => new Sketch([LEADER]);
const sends = (...args) => ({ does: [send(...args)] });
const write = (token) => ({ type: 'saveHardState', token, term: 1, votedFor: 0 });

/** Adds three events: the leader's timer, its message at n2, and the reply. */
const beat = (run, reply = {}) =>
  run
    .fire(1, sends(2, 'Append'))
    .deliver(1, 2, sends(1, 'Ack', reply))
    .deliver(2, 1);

function rounds(run, code = '', facts = {}) {
  return roundsOf(run.stall(code, facts)).map(
    ({ kind, steps }) => `${kind} ${steps.map(({ number }) => number).join()}`,
  );
}

describe('a repetition', () => {
  test('takes three rounds, of which the last is in the second half of the wait', () => {
    const idle = (count) =>
      led()
        .fire(3)
        .fire(3)
        .heal()
        .repeat(3, beat)
        .repeat(count, (run) => run.fire(3));
    expect(rounds(led().repeat(2, beat))).toEqual([]);
    expect(rounds(idle(5))).toEqual(['repetition 3,4,5']);
    expect(rounds(idle(6))).toEqual([]);
  });

  test('is shown after the last progress of the servers that are awaited', () => {
    const around = (change, views = [LEADER]) =>
      beat(new Sketch(views)).fire(3, change).repeat(3, beat);
    expect(rounds(around({ commitIndex: 1 }), '', { follower: 2 })).toEqual(['repetition 4,5,6']);
    expect(rounds(around({ role: 'candidate' }))).toEqual(['repetition 4,5,6']);
    expect(rounds(around({ commitIndex: 1 }), '', { behind: [2] })).toEqual(['repetition 0,1,2']);
    expect(rounds(around({ role: 'candidate' }, []))).toEqual(['repetition 0,1,2']);
    expect(rounds(led().repeat(3, beat).fire(3, { commitIndex: 1 }))).toEqual(['repetition 6,7,8']);
  });

  test('is like most of the late rounds whose messages have all arrived', () => {
    const run = led();
    for (const ok of [true, true, true, true, true, false, false, false]) beat(run, { ok });
    beat(run, { ok: true }).repeat(9, (it) =>
      it.fire(1, sends(2, 'Append')).deliver(1, 2, sends(1, 'Ack')),
    );
    expect(rounds(run)).toEqual(['repetition 15,16,17']);
  });

  test('prefers a timer that sends, and then the most frequent one', () => {
    const run = led().repeat(3, (it) =>
      it
        .repeat(3, () => it.fire(1, {}, 'idle'))
        .fire(1, sends(2, 'Vote'), 'rare')
        .repeat(2, () => it.fire(1, sends(2, 'Append'), 'often')),
    );
    expect(rounds(run)).toEqual(['repetition 4']);
  });

  test('prefers what a server does as leader, and has two timers if no leader lasts', () => {
    const run = new Sketch().repeat(3, (it) =>
      it
        .fire(1, { ...LEADER, ...sends(2, 'Vote') }, 'election')
        .deliver(1, 2)
        .fire(1, { role: 'follower' }, 'quorum'),
    );
    expect(rounds(run, 'no-leader')).toEqual(['repetition 2', 'repetition 0,1', 'disturbance 8']);
  });

  test("has a follower's idle timer only if there is no leader", () => {
    const ticks = (run) => run.fire(2, {}, 'tick').fire(2, {}, 'other');
    expect(rounds(led().repeat(3, ticks))).toEqual([]);
    expect(rounds(new Sketch().repeat(3, ticks))).toEqual(['repetition 0']);
    expect(rounds(new Sketch().repeat(3, (run) => ticks(run.fire(1))))).toEqual([
      'repetition 0',
      'repetition 1',
    ]);
  });

  test('is omitted if its timer only begins the exchange of the request', () => {
    const run = led()
      .ask(1, READ, sends(2, 'Append'))
      .deliver(1, 2, sends(1, 'Ack'))
      .deliver(2, 1)
      .repeat(3, beat);
    expect(rounds(run, 'not-read')).toEqual(['request 0,1,2']);
  });

  test('of a livelock begins with the message from the named server', () => {
    const run = led()
      .fire(1, sends(2, 'Append'))
      .repeat(3, (it) =>
        it.fire(1).deliver(1, 2, sends(1, 'Ack')).deliver(2, 1, sends(2, 'Append')),
      );
    expect(rounds(run, 'livelock', { server: 1, from: 2 })).toEqual(['repetition 3,5']);
  });
});

describe('requests', () => {
  test('the two latest outcomes are shown, even if their messages are lost', () => {
    const run = led();
    for (const type of ['A', 'B', 'C', 'A']) run.ask(1, READ, sends(2, type));
    expect(rounds(run, 'not-read')).toEqual(['request 2', 'request 0']);
  });

  test('those of the named server count, or else those of a leader', () => {
    const run = led()
      .ask(1, READ)
      .heal()
      .ask(1, { type: 'transfer', to: 2 })
      .ask(2, READ, { role: 'candidate' })
      .ask(1, READ)
      .ask(3, READ);
    expect(rounds(run, 'not-read', { server: 3 })).toEqual(['request 5']);
    expect(rounds(run, 'not-read', { server: 2 })).toEqual(['request 3']);
    expect(rounds(led().heal().ask(1, READ), 'not-read', { server: 3 })).toEqual(['request 1']);
  });

  test.each([
    [{ ok: true }, { ok: false }, 2],
    [{ method: 'a' }, { method: 'b' }, 2],
    [{ body: { ok: true } }, { body: { ok: false } }, 2],
    [{ index: 1, body: null }, { index: 2, body: {} }, 1],
    [{ list: [true] }, { list: [false] }, 1],
    [{ body: { entry: { ok: true } } }, { body: { entry: { ok: false } } }, 1],
  ])('messages with %j and %j make %i outcomes', (one, other, count) => {
    expect(
      rounds(
        led()
          .ask(1, READ, sends(2, 'A', one))
          .ask(1, READ, sends(2, 'A', other)),
        'not-read',
      ),
    ).toHaveLength(count);
  });

  test('printed lines, and the order and number of effects, make no other outcome', () => {
    const run = led()
      .ask(1, READ, { does: [send(2, 'A'), write(1)] })
      .ask(1, READ, { does: [write(2), write(3), { type: 'log', text: '' }, send(2, 'A')] });
    expect(rounds(run, 'not-read')).toEqual(['request 0']);
  });

  test('a round has at most eight steps', () => {
    const run = led().ask(1, READ, sends(2, 'first'));
    for (const type of 'ABCDE') run.deliver(1, 2, sends(1, type)).deliver(2, 1, sends(2, type));
    expect(rounds(run, 'not-read')).toEqual(['request 0,1,2,3,4,5,6,7']);
  });

  test.each([
    ['is counted', { progress: matches(1, 0, 0) }, 'request 0,2'],
    ['shows no progress', {}, 'request 0,2'],
    ['shows no own progress', { progress: [] }, 'request 0,2'],
    ['is not counted', { progress: matches(0, 0, 0) }, 'request 0,1,2'],
    ['has effects', { does: [setTimer('a')] }, 'request 0,1,2'],
  ])('the round of a write beside a message that %s', (_, outcome, round) => {
    const run = led()
      .ask(1, READ, { log: logOf([1]), does: [write(1), send(2, 'Append')] })
      .persist(1, 1, outcome)
      .deliver(1, 2);
    expect(rounds(run, 'not-read')).toEqual([round]);
  });

  test('a write without a message is part of the round', () => {
    expect(
      rounds(
        led()
          .ask(1, READ, { does: [write(1)] })
          .persist(1, 1),
        'not-read',
      ),
    ).toEqual(['request 0,1']);
  });
});

describe('a disturbance', () => {
  const deposed = () =>
    led()
      .fire(3, sends(2, 'A'))
      .deliver(3, 2, sends(3, 'B'))
      .deliver(2, 3, sends(2, 'C'))
      .deliver(3, 2, { term: 2, ...sends(1, 'D') })
      .deliver(2, 1, { role: 'follower', term: 2 });

  test('has up to three earlier steps of the wait', () => {
    expect(rounds(deposed(), 'deposed')).toEqual(['disturbance 1,2,3,4']);
    expect(rounds(deposed(), 'deposed', { sinceUs: 3000 })).toEqual(['disturbance 3,4']);
    expect(rounds(deposed().fire(2), 'term-raised', { server: 2 })).toEqual([
      'disturbance 0,1,2,3',
    ]);
    expect(rounds(deposed().fire(2, LEADER))).toEqual([]);
  });

  test('comes last if no election succeeds', () => {
    const run = deposed().repeat(3, (it) => it.fire(1));
    expect(rounds(run, 'deposed')).toEqual(['disturbance 1,2,3,4', 'repetition 5']);
    for (const code of ['no-leader', 'leader-lost'])
      expect(rounds(run, code)).toEqual(['repetition 5', 'disturbance 1,2,3,4']);
  });
});

describe('a step continues', () => {
  function continuation(run, number) {
    const steps = run.stall('');
    return continuationOf(steps, steps.at(number))?.number;
  }

  test('when its last write is durable, or when it flushes', () => {
    expect(
      continuation(
        led()
          .fire(1, { does: [write(1), write(2), setTimer('a')] })
          .fire(1)
          .persist(1, 1)
          .persist(1, 2),
        0,
      ),
    ).toBe(3);
    const run = led()
      .fire(1, { does: [setTimer('flush')] }, 'flush')
      .fire(1)
      .fire(1, {}, 'flush');
    expect([0, 1].map((number) => continuation(run, number))).toEqual([2, undefined]);
  });

  test.each([
    ['Vote', 'Voted'],
    ['Append', 'Ack'],
  ])('where a hosted program answers %s after a pause', (request, reply) => {
    const paused = (storage, outcome = {}) =>
      new Sketch([], { storage })
        .fire(1, sends(2, request))
        .deliver(1, 2, outcome)
        .fire(2, sends(3, reply))
        .fire(2, sends(1, request))
        .fire(2, { does: [send(3, request), send(1, reply)] });
    expect(continuation(paused('hidden'), 1)).toBe(4);
    expect(continuation(paused('hidden', sends(1, reply)), 1)).toBeUndefined();
    expect(continuation(paused(undefined), 1)).toBeUndefined();
  });
});

test('one sentence says what repeats', () => {
  const sentence = (run) => {
    const steps = run.stall('not-read');
    return outlineOf(steps).repeats;
  };
  const withOthers = led()
    .ask(1, READ)
    .repeat(3, beat)
    .fire(3, sends(1, 'Ack'))
    .deliver(3, 1)
    .fire(2, sends(1, 'Vote'))
    .deliver(2, 1);
  expect(sentence(withOthers)).toBe('n1 receives Ack from n2 3 times, from #3 to #9, as in #3');
  expect(
    sentence(
      led()
        .ask(1, READ)
        .repeat(3, (run) => run.fire(1)),
    ),
  ).toBe('n1 keeps handling its main timer, as in #1');
  expect(sentence(led().ask(1, READ, sends(2, 'Append')).deliver(1, 2))).toBeUndefined();
});

test('the count of what repeats leaves out the messages before the last progress', () => {
  const run = beat(led()).fire(1, { commitIndex: 1, lastApplied: 1 }).repeat(3, beat);
  expect(outlineOf(run.stall('')).repeats).toBe(
    'n1 receives Ack from n2 3 times, from #6 to #12, as in #6',
  );
});

test('unstable leaders are shown by the exchange that repeats, and a single fall by its step', () => {
  const run = led()
    .repeat(3, (it) => it.fire(1, sends(2, 'Append')).deliver(1, 2))
    .fire(2, sends(1, 'Vote'))
    .deliver(2, 1, { role: 'follower' });
  expect(conflictOf(run.stall('leaders-change').recording)).toMatchObject({
    repeats: 'n2 receives Append from n1 3 times, from #1 to #5, as in #1',
    cause: 1,
  });
  expect(conflictOf(run.stall('deposed').recording).cause).toBe(7);
});

test('the suspects of a stall are the last steps of its first round, or else of the run', () => {
  const { suspects, cause, repeats, ...rest } = conflictOf(
    led().heal().repeat(3, beat).stall('').recording,
  );
  expect([cause, repeats, ...suspects.map(({ kind, text }) => `${kind}: ${text}`)]).toEqual([
    3,
    'n1 receives Ack from n2 3 times, from #3 to #9, as in #3',
    'handled-input: n1 handled Ack from n2',
    'handled-input: n2 handled Append from n1',
    'handled-input: n1 handled its main timer',
  ]);
  expect(['waits', 'configurations'].filter((name) => name in rest)).toEqual([]);
  expect(
    conflictOf(beat(led().fire(3)).stall('').recording).suspects.map(({ event }) => event),
  ).toEqual([3, 2, 1]);
  expect(
    conflictOf(new Sketch([], { inputs: ['reconfigure'] }).heal().stall('').recording),
  ).toMatchObject({ cause: 0, configurations: expect.stringContaining('n1, n2, n3 use') });
});

describe('the identity of a stall', () => {
  const full = { log: logOf([2, 2]), commitIndex: 2 };

  test.each([
    [{}, { log: logOf([2]) }, 'Ack, log lags'],
    [{}, { log: logOf([1, 1]) }, 'Ack, log lags'],
    [{ progress: matches(2, 1) }, { commitIndex: 1 }, 'Ack, match lags'],
    [{ progress: matches(2, 2) }, { commitIndex: 1 }, 'Ack, commit lags'],
    [{ progress: [] }, {}, 'Ack'],
    [{}, {}, 'Ack'],
    [{ role: 'candidate' }, { commitIndex: 1 }, 'Ack false'],
  ])('has the unanswered message and the first index that lags (%#)', (leader, follower, key) => {
    const run = new Sketch([
      { ...LEADER, ...full, ...leader },
      { ...full, ...follower },
    ]).repeat(3, (it) => beat(it, { ok: false }));
    expect(stallKeyOf(run.stall('', { follower: 2 }))).toBe(key);
  });

  test('has the first input if every message has an effect, or else silence', () => {
    expect(
      stallKeyOf(
        led()
          .ask(1, READ, sends(2, 'Append'))
          .deliver(1, 2, { does: [write(1)] })
          .persist(2, 1)
          .stall('not-read'),
      ),
    ).toBe('read');
    expect(
      stallKeyOf(led().fire(1, {}, 'beat 1').fire(1, {}, 'beat 2').fire(1, {}, 'beat 3').stall('')),
    ).toBe('beat');
    for (const down of [1, 2])
      expect(
        stallKeyOf(new Sketch([{}, {}, LEADER]).crash(down).stall('', { leader: 1, follower: 2 })),
      ).toBe('silence');
  });

  test('does not depend on the order of arrivals', () => {
    const run = new Sketch()
      .ask(1, READ, { does: [send(2, 'B'), send(3, 'A')] })
      .deliver(1, 2)
      .deliver(1, 3);
    expect(stallKeyOf(run.stall('not-read'))).toBe('A');
  });
});

test('a request from before the wait is not shown', () => {
  expect(rounds(led().ask(1, READ).heal(), 'not-read')).toEqual([]);
});

test('a livelock ignores the timers and the other senders of its server', () => {
  const run = led().repeat(3, (it) =>
    it.fire(1, sends(3, 'Append')).deliver(1, 3, sends(1, 'Ack')).deliver(3, 1),
  );
  expect(rounds(run, 'livelock', { server: 1, from: 2 })).toEqual([]);
});

test('a hosted program that never answers continues when its write is durable', () => {
  const steps = new Sketch([], { storage: 'hidden' })
    .fire(1, sends(2, 'Append'))
    .deliver(1, 2, { does: [write(1)] })
    .persist(2, 1)
    .stall('');
  expect(continuationOf(steps, steps.at(1)).number).toBe(2);
});
