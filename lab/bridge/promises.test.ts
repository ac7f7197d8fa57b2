/** The rules for lab solutions, each on a guest that follows a script. */
import { describe, expect, test } from '@jest/globals';
import { JSON_SNAPSHOTS } from '../harness/services.ts';
import { electionTimer } from './rules.ts';
import { BridgedServer } from './server.ts';

const TICK_MS = 20;

/** A server of three in term 4. `react` returns the outputs of each input, and may change the guest. */
function serverWith(react, options = {}, layout = {}) {
  const config = {
    id: 1,
    peers: [1, 2, 3],
    electionTimeoutMaxUs: 600_000,
    // These draws give the longest timeouts of calls.
    chance: { word: () => 1, below: (n) => n - 1 },
    ...options,
  };
  const guest = {
    nowUs: 0,
    nextUs: Infinity,
    status: { term: 4, isLeader: false },
    isBlocked: false,
    reading: null,
    waits: () => [],
    run: (input) => react(input, guest) ?? [],
  };
  const solution = {
    edition: { tests: ['Snapshot2D'] },
    snapshots: JSON_SNAPSHOTS,
    create: () => guest,
    decode: (body) => body,
  };
  const known = { vote: '', log: '', term: '', hidden: {}, savesSnapshots: true, ...layout };
  const server = new BridgedServer(solution, known, config, {});
  server.boot();
  const step = (input) => server.step(config, input);
  return {
    step,
    /** Makes the guest take a step, in which it gets `body`. */
    poke: (body) =>
      step({
        type: 'message',
        from: 2,
        message: { type: 'AppendEntries', ballot: 0, claims: null, body },
      }),
    wait(ms) {
      for (let i = 0; i < ms / TICK_MS; i++) step({ type: 'timer' });
    },
    code: () => server.view.finding?.code,
  };
}

const applied = (commandIndex, command) => ({
  kind: 'apply',
  message: { commandValid: true, commandIndex, command },
});

describe('Start Index', () => {
  function codeAfter(index, termThen, options) {
    const server = serverWith((input, guest) => {
      if (input.kind === 'start')
        return [{ kind: 'started', number: 0, result: { index, term: 4, isLeader: true } }];
      if (input.kind !== 'request') return [];
      guest.status = { term: termThen, isLeader: false };
      return [applied(1, 70), applied(2, 80)];
    }, options);
    server.step({ type: 'propose', id: 1, command: 80 });
    server.poke();
    return server.code();
  }

  test.each([
    ['its own index', 2, 4, {}, undefined],
    ['an index that is not applied yet', 3, 4, {}, undefined],
    ["another command's index", 1, 4, {}, 'started-elsewhere'],
    ['index 0', 0, 4, {}, 'started-elsewhere'],
    ['an index that a later term has overwritten', 1, 5, {}, undefined],
    ['a wrong index without the rule', 1, 4, { without: ['Start Index'] }, undefined],
  ])('with %s', (_, index, term, options, code) => {
    expect(codeAfter(index, term, options)).toBe(code);
  });
});

describe('an AppendEntries of a server that does not lead', () => {
  /** The server has started in term 4, has led term 5, and is now in term 7. */
  function codeOf(Term, entryTerm, options, layout) {
    const body = {
      Term,
      PrevLogIndex: 1,
      // A receiver rejects a previous entry of a later term, so that is no mistake.
      PrevLogTerm: 7,
      LeaderCommit: 0,
      Entries: [{ Term: entryTerm }],
    };
    const server = serverWith(
      (input, guest) => {
        if (input.kind !== 'request') return [];
        guest.status = input.body;
        return input.body.isLeader
          ? []
          : [{ kind: 'call', id: 1, to: 1, method: 'AppendEntries', body }];
      },
      options,
      layout,
    );
    server.poke({ term: 5, isLeader: true });
    server.poke({ term: 7, isLeader: false });
    return server.code();
  }

  test.each([
    ['the term that it has led', 5, 5, {}, {}, undefined],
    ['a term from before its start', 4, 4, {}, {}, undefined],
    ['its present term', 7, 5, {}, {}, 'sent-without-votes'],
    ['that term, if votes cannot be read', 7, 5, {}, { hidden: { supporters: '' } }, undefined],
    ['that term, without the rule', 7, 5, { without: ['Won Term'] }, {}, undefined],
    [
      'that term, if votes are not counted',
      7,
      5,
      { without: ['Elected By Majority'] },
      {},
      undefined,
    ],
    ['a later entry', 5, 7, {}, {}, 'sent-later-entry'],
    ['that entry, if terms cannot be read', 5, 7, {}, { hidden: { 'entry terms': '' } }, undefined],
    ['that entry, without the rule', 5, 7, { without: ['Entry Terms'] }, {}, undefined],
  ])('with %s', (_, term, entryTerm, options, layout, code) => {
    expect(codeOf(term, entryTerm, options, layout)).toBe(code);
  });
});

describe('Trimmed Log', () => {
  const stored = (bytes, snapshot = null) => ({
    kind: 'store',
    state: new Uint8Array(bytes),
    snapshot,
  });

  /** The service takes `calls` snapshots, each after 12 entries of 30 bytes. The last step follows after `ms`. */
  function codeAfter({
    calls = 10,
    ms = 400,
    last = [],
    first = [],
    isPaused = false,
    saves = false,
    options,
    layout,
  }) {
    let index = 0;
    const server = serverWith(
      (input, guest) => {
        if (input.kind === 'boot') return first;
        if (input.kind === 'snapshot')
          return [...(saves ? [stored(30 * index, input.data)] : []), { kind: 'captured' }];
        if (input.kind !== 'request') return [];
        if (input.body === 'last') guest.nextUs = isPaused ? 0 : Infinity;
        if (input.body === 'last') return last;
        const entries = Array.from({ length: 12 }, () => applied(++index, index));
        return [stored(30 * index), ...entries];
      },
      options,
      layout,
    );
    for (let i = 0; i < calls; i++) {
      server.poke();
      server.step({ type: 'snapshot' });
    }
    server.wait(ms);
    server.poke('last');
    return server.code();
  }

  test.each([
    ['ignores the calls', {}, 'kept-entries'],
    [
      'stores each snapshot, and keeps every entry behind it',
      { saves: true, calls: 40 },
      undefined,
    ],
    ['has not stored its state since the ninth call', { calls: 9 }, undefined],
    ['has just been called', { ms: 200 }, undefined],
    ['is not idle', { isPaused: true }, undefined],
    ['trims late', { last: [stored(3_000)] }, undefined],
    ['already has a later snapshot', { first: [stored(0, new Uint8Array(9_999))] }, undefined],
    ['has not written Snapshot', { layout: { savesSnapshots: false } }, undefined],
    ['runs without the rule', { options: { without: ['Trimmed Log'] } }, undefined],
  ])('a server that %s', (_, script, code) => {
    expect(codeAfter(script)).toBe(code);
  });
});

describe('Election Timer', () => {
  const asks = (to) => ({ kind: 'call', id: to, to, method: 'RequestVote', body: {} });
  const COURSE_TIMING = { courseTiming: [] };

  test.each([
    ['one open call', { calls: [1] }, 'stayed-silent'],
    ['no open call', {}, 'stayed-silent'],
    ['less than 5 s', { ms: 4_980 }, undefined],
    ['an open call to every other server', { calls: [1, 2], ms: 11_000 }, undefined],
    ['a leader', { status: { term: 4, isLeader: true } }, undefined],
    ['a solution without elections', { status: { term: 0, isLeader: false } }, undefined],
    ['another scenario', { options: {} }, undefined],
    ['the rule off', { options: { ...COURSE_TIMING, without: ['Election Timer'] } }, undefined],
  ])('silence with %s', (_, { calls = [], ms = 5_000, status, options = COURSE_TIMING }, code) => {
    const server = serverWith((input, guest) => {
      guest.status = status ?? guest.status;
      return input.kind === 'boot' ? calls.map(asks) : [];
    }, options);
    server.wait(ms);
    expect(server.code()).toBe(code);
  });

  test('the term is given as a result of GetState, which may have been blocked since', () => {
    const { words } = electionTimer.breaches['stayed-silent'];
    expect(words({ server: 2, term: 1 })).toMatch(/ GetState last returned term 1\.$/);
  });

  test('any message begins the time again', () => {
    const server = serverWith(() => [], COURSE_TIMING);
    server.wait(4_000);
    server.poke();
    server.wait(4_000);
    expect(server.code()).toBeUndefined();
  });
});
