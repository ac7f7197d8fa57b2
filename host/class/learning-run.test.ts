/** What a learning run records of made-up guests, which act on their servers without a realm. */
import { describe, expect, test } from '@jest/globals';
import { ciTest } from '../../test/tiered-test.ts';
import type { GuestInput } from '../realm/realm.ts';
import type { ClassServer } from './class-server.ts';
import {
  COMMANDS,
  LearningRun,
  TERM_NAME,
  type LearningSettings,
  type Members,
  type Sample,
} from './learning-run.ts';
import { Vocabulary, type Kind, type MessageOverrides } from './messages.ts';

/** What a guest shows. */
interface Self {
  id: number;
  role: string;
  term: number;
}

type Guest = (input: GuestInput, server: ClassServer, self: Self) => void;

interface Setup extends MessageOverrides, Partial<LearningSettings> {
  readonly members?: Members;
  readonly service?: object;
}

/** Its operations are the numbers from 1, and the second changes nothing. */
const SERVICE = { request: ({ sequence }) => sequence, changes: (operation) => operation !== 2 };

function play(guest: Guest, setup: Setup = {}): LearningRun {
  const create = (server: ClassServer) => {
    const self = { id: 0, role: 'follower', term: 0 };
    const ask = (input: GuestInput): boolean => {
      if (input.kind === 'start') self.id = input.id;
      guest(input, server, self);
      return false;
    };
    return { ask, show: () => self };
  };
  const conventions = {
    vocabulary: new Vocabulary(setup),
    entries: { path: ['command'], isText: false, override: undefined },
    timerMeaning: () => null,
    usPerMs: 1_000,
    service: setup.service ?? SERVICE,
    executes: false,
  };
  const settings = { options: {}, sharesClock: false, ...setup };
  const run = new LearningRun({ create } as never, conventions as never, settings);
  run.play(setup.members);
  return run;
}

interface Traits {
  /** Whether requests are calls, and not one-way messages. */
  readonly calls?: boolean;
  /** The type of request that gets no reply if its term is old. */
  readonly ignores?: string;
  readonly isUntyped?: boolean;
  /** Whether a new leader appends an entry of its own. */
  readonly hasNoop?: boolean;
  /** Whether it has its own store, which refuses the third operation. */
  readonly executes?: boolean;
  /** The election timeouts from n1 on. */
  readonly timeouts?: readonly number[];
}

const [ELECTION, HEARTBEAT] = [1, 2];

/** Enough of Raft for a run without faults. The first vote elects, and nothing is sent again. */
function tinyRaft(traits: Traits = {}): Guest {
  const { calls, ignores, isUntyped, hasNoop, executes, timeouts = [100, 200, 300] } = traits;
  return (input, server, self) => {
    const { storage: disk } = server;
    const wait = () => server.setTimer(ELECTION, timeouts[self.id - 1], 'timeout', null);
    const broadcast = (fields: object) => {
      const body = { term: self.term, ...fields };
      for (const to of server.peers.filter((id) => id !== self.id)) {
        if (calls) server.call(to, body, server.timers.settings * 100 + disk.lastIndex * 10 + to);
        else server.send(to, body);
      }
    };
    const replicate = (...commands: unknown[]) => {
      const entries = commands.map((command) => ({ term: self.term, command }));
      broadcast({ type: 'append', prev: disk.lastIndex, entries });
      disk.append(entries, undefined, true);
    };
    const enter = (role: string, term: number, vote: number) => {
      Object.assign(self, { role, term });
      disk.saveState(term, vote, true);
    };
    const consents = (from: number, { type, term, last, prev, entries }): boolean => {
      if (term < self.term || (type === 'ask' && last < disk.lastIndex)) return false;
      wait();
      if (type === 'ask') enter('follower', term, from);
      else if (prev === disk.lastIndex) disk.append(entries, undefined, true);
      return type === 'ask' || prev <= disk.lastIndex;
    };
    if (input.kind === 'start') {
      if (!isUntyped) server.typed();
      server.started(executes ? ['execute'] : []);
      wait();
    } else if (input.kind === 'request') {
      replicate(input.args[0]);
      const outcome = executes && input.args[0] === 3 ? 'refused' : 'acknowledged';
      server.reportsCalls = true;
      server.answer({ id: input.id, method: input.method, call: input.call, outcome });
    } else if (input.kind === 'timer' && input.id === ELECTION) {
      enter('candidate', self.term + 1, self.id);
      wait();
      broadcast({ type: 'ask', last: disk.lastIndex });
    } else if (input.kind === 'timer') {
      server.setTimer(HEARTBEAT, 30, 'timeout', null);
      replicate();
    } else if (input.body.type === undefined) {
      if (input.body.granted !== true || self.role !== 'candidate') return;
      self.role = 'leader';
      server.clearTimer(ELECTION);
      server.setTimer(HEARTBEAT, 30, 'timeout', null);
      if (hasNoop) replicate(null);
    } else {
      const { from, body } = input;
      if (body.term < self.term && body.type === ignores) return;
      if (body.term > self.term) enter('follower', body.term, 0);
      const reply = { [body.type === 'ask' ? 'granted' : 'ok']: consents(from, body) };
      if (calls) server.reply(from, reply, input.envelope);
      else server.send(from, reply);
    }
  };
}

const routeOf = ({ from, to, kind }: Sample): string => `${from}>${to} ${kind}`;

/** The refusals among some messages, each with the term of its request. */
const refusalsIn = (samples: readonly Sample[]): string[] =>
  samples
    .filter(({ message: { body } }) => (body.granted ?? body.ok) === false)
    .map((each) => `${routeOf(each)} ${each.request.sender.term}`);

describe('a run without faults', () => {
  test.each([false, true])('pairs each reply with its request (calls: %p)', (calls) => {
    const { messages, problem, hasNoLeader } = play(tinyRaft({ calls }));
    expect([problem, hasNoLeader]).toEqual([null, false]);
    expect(messages.slice(0, 8).map((each) => [routeOf(each), each.request])).toEqual([
      ['1>2 RequestVote', null],
      ['1>3 RequestVote', null],
      ['2>1 RequestVoteReply', messages[0]],
      ['3>1 RequestVoteReply', messages[1]],
      ['1>2 AppendEntries', null],
      ['1>3 AppendEntries', null],
      ['2>1 AppendEntriesReply', messages[4]],
      ['3>1 AppendEntriesReply', messages[5]],
    ]);
    expect(messages[2].sender).toEqual({ role: 'follower', term: 1, votedFor: 1, lastIndex: 0 });
  });

  test('has every server write each command, and records no write of a store', () => {
    const { written, writes } = play(tinyRaft());
    expect(written.map(({ command }) => command).toSorted((a, b) => a - b)).toEqual(
      COMMANDS.flatMap((command) => [command, command, command]),
    );
    expect(writes).toEqual([]);
  });

  test('proposes nothing without typed storage, which one server is enough to show', () => {
    const [typed, untyped] = [tinyRaft(), tinyRaft({ isUntyped: true })];
    expect(play(untyped)).toMatchObject({ usesStorage: false, written: [], problem: null });
    const mixed: Guest = (input, server, self) =>
      (self.id === 2 ? typed : untyped)(input, server, self);
    expect(play(mixed).usesStorage).toBe(true);
  });

  test.each([
    [false, COMMANDS[0]],
    [true, 1],
  ])('ends with a repeat of the first append of a command (store: %p)', (executes, command) => {
    const raft = tinyRaft({ executes, hasNoop: true });
    // Before each append of a command come an empty one and a note that mentions the command.
    const guest: Guest = (input, server, self) => {
      if (input.kind === 'request') {
        server.send(2, { type: 'append', term: 1, prev: 0, entries: [] });
        server.send(2, { note: input.args });
      }
      raft(input, server, self);
    };
    const { messages } = play(guest, { kind: (body) => ('note' in body ? null : undefined) });
    expect(messages.filter(({ isStale }) => isStale)).toMatchObject([
      { sender: { lastIndex: 5 }, request: { message: { body: { entries: [{ command }] } } } },
    ]);
  });

  test('records the acknowledged calls that change a store, and what was written before', () => {
    const { writes } = play(tinyRaft({ executes: true }));
    expect(writes).toMatchObject([
      { call: { number: 0, operation: 1, session: { client: 1, sequence: 1 } }, entriesBefore: 0 },
      { call: { number: 3, operation: 4, session: { client: 4, sequence: 1 } }, entriesBefore: 9 },
    ]);
  });

  test('takes every acknowledged call for a write if the service does not say', () => {
    const { writes } = play(tinyRaft({ executes: true }), {
      service: { request: SERVICE.request },
    });
    expect(writes.map(({ call }) => call.operation)).toEqual([1, 2, 4]);
  });

  test('delivers every append, also those of the last heartbeat', () => {
    const { messages } = play(tinyRaft());
    const answered = messages.map(({ request }) => request);
    const appends = messages.filter(({ kind }) => kind === 'AppendEntries');
    expect(new Set(appends.map((each) => answered.includes(each)))).toEqual(new Set([true]));
  });

  test('records what each timer did, and whether it was set with a request', () => {
    const { timers, firstElectionMs } = play(tinyRaft());
    const all = [...timers.values()].map(
      ({ ms, outcome, followsRequest }) => `${ms} ${outcome} ${followsRequest}`,
    );
    expect(new Set(all)).toEqual(
      new Set([
        '100 election false',
        '100 null true',
        '200 null false',
        '300 null false',
        '30 heartbeat false',
        '30 heartbeat true',
        '30 null true',
      ]),
    );
    expect(firstElectionMs).toBe(100);
  });

  test('has the given members', () => {
    const members = { peers: [1, 2], bootstrap: { voters: [1], outgoing: [], learners: [2] } };
    const startsOf = (setup: Setup) => {
      const starts = [];
      play((input) => starts.push(input), setup);
      return starts;
    };
    expect(startsOf({ members })).toMatchObject([members, members]);
    expect(startsOf({})[2]).toMatchObject({
      bootstrap: { voters: [1, 2, 3], outgoing: [], learners: [] },
      disk: {},
      isTyped: true,
      awaitsCalls: false,
      startedMs: null,
    });
  });
});

describe('the provocation', () => {
  function provoke(guest: Guest, setup?: Setup): LearningRun {
    const run = play(guest, setup);
    const recorded = () => [run.messages.length, run.written.length, run.timers.size];
    const before = recorded();
    run.provokeRefusals();
    expect(recorded()).toEqual(before);
    return run;
  }

  const [SHORT_LOG, GAP] = ['2>3 RequestVoteReply 2', '3>2 AppendEntriesReply 3'];
  const [OLD_VOTE, OLD_APPEND] = ['2>1 RequestVoteReply 1', '2>1 AppendEntriesReply 1'];

  test.each([
    [undefined, [OLD_VOTE, OLD_APPEND], []],
    ['ask', [OLD_APPEND], ['RequestVote']],
    ['append', [OLD_VOTE], ['AppendEntries']],
  ])('gets each refusal of a class that ignores an old %s', (ignores, old, kinds) => {
    const { provoked, ignored } = provoke(tinyRaft({ ignores }));
    expect(refusalsIn(provoked)).toEqual([SHORT_LOG, GAP, ...old]);
    expect([...ignored]).toEqual(kinds);
    expect(provoked.filter(({ isStale }) => isStale)).toEqual([]);
  });

  const ALL = [SHORT_LOG, GAP, OLD_VOTE, OLD_APPEND];
  const raft = tinyRaft();
  const isOwnCommand = (input: GuestInput): boolean =>
    input.kind === 'request' && !COMMANDS.includes(input.args[0]);

  test('proposes a new command, and waits for a leader that sends it later', () => {
    let held = null;
    const { provoked } = provoke((input, server, self) => {
      if (isOwnCommand(input)) held = input;
      else raft(held !== null && self.id === 1 ? held : input, server, self);
    });
    expect(held).not.toBeNull();
    expect(refusalsIn(provoked).slice(0, 2)).toEqual([SHORT_LOG, GAP]);
  });

  ciTest('continues after 400 timers if the leader never replicates the new command', () => {
    let timers = 0;
    const { provoked } = provoke((input, server, self) => {
      if (isOwnCommand(input)) timers = 0;
      else raft(input, server, self);
      if (self.id === 1 && input.kind === 'timer') timers++;
    });
    expect(timers).toBe(400);
    expect(refusalsIn(provoked)).toEqual([OLD_VOTE, OLD_APPEND]);
  });

  test('ends an endless exchange of messages', () => {
    let echoes = 0;
    const { provoked } = provoke((input, server, self) => {
      const isEcho = input.body === 'echo';
      echoes += Number(isEcho);
      if (!isEcho) raft(input, server, self);
      if (isEcho || (self.id === 3 && input.kind === 'timer')) server.send(5 - self.id, 'echo');
    });
    expect(refusalsIn(provoked)).toEqual(ALL);
    // The two requests for a vote and the one reply count toward the 50 messages too.
    expect(echoes).toBe(47);
  });

  test('reaches an election timer although a shorter timer repeats', () => {
    const { provoked } = provoke((input, server, self) => {
      const isShort = input.kind === 'timer' && input.id === 3;
      if (!isShort) raft(input, server, self);
      if (isShort || input.kind === 'start') server.setTimer(3, 20, 'timeout', null);
    });
    expect(refusalsIn(provoked)).toEqual(ALL);
  });

  test('repeats no request that went to the leader, which stays in its term', () => {
    const guest: Guest = (input, server, self) => {
      raft(input, server, self);
      if (self.id === 2 && input.kind === 'start') server.send(1, 'early');
    };
    const kind = (body) => (body === 'early' ? 'vote request' : undefined);
    expect(refusalsIn(provoke(guest, { kind }).provoked)).toEqual(ALL);
  });

  test('repeats an append although no request for a vote is known', () => {
    const kind = ({ type }) => (type === 'ask' ? 'pre-vote request' : undefined);
    expect(refusalsIn(provoke(raft, { kind }).provoked)).toContain(OLD_APPEND);
  });

  test('does not deliver the reply to the repeated append', () => {
    let replies = 0;
    const run = play((input, server, self) => {
      if (self.id === 1 && input.kind === 'message') replies++;
      raft(input, server, self);
    });
    replies = 0;
    run.provokeRefusals();
    expect(replies).toBe(1);
  });

  test('works whichever server leads', () => {
    expect(refusalsIn(provoke(tinyRaft({ timeouts: [200, 100, 300] })).provoked)).toEqual([
      '1>3 RequestVoteReply 2',
      '3>1 AppendEntriesReply 3',
      '1>2 RequestVoteReply 1',
      '1>2 AppendEntriesReply 1',
    ]);
  });

  test('repeats no request whose term is still the current one', () => {
    const { provoked, ignored } = provoke((input, server, self) => {
      if (self.id === 1 || input.kind !== 'timer') raft(input, server, self);
    });
    expect([provoked.map(routeOf), ignored.size]).toEqual([
      ['1>2 AppendEntries', '1>3 AppendEntries', '2>1 AppendEntriesReply'],
      0,
    ]);
  });

  test('keeps what a class has sent before it throws', () => {
    const { provoked, problem } = provoke((input, server, self) => {
      if (self.term > 2) throw new Error('broken');
      raft(input, server, self);
    });
    expect([refusalsIn(provoked), problem]).toEqual([[SHORT_LOG], null]);
  });

  test('needs a leader', () => {
    expect(provoke(() => {}).provoked).toEqual([]);
  });
});

describe('the kind of a message', () => {
  /** n1 sends `body` to n3 in term 2: at its start, as a call, or after a message of n2. */
  function kindOf(role: string, body: object, how = 'start', setup?: Setup): Kind {
    const { messages } = play((input, server, self) => {
      Object.assign(self, { role, term: 2 });
      if (self.id === 2 && how === 'message') server.send(1, { entries: [] });
      if (self.id !== 1 || (how === 'message') !== (input.kind === 'message')) return;
      if (how === 'call') server.call(3, body, 0);
      else server.send(3, body);
    }, setup);
    return messages.at(-1).kind;
  }

  test.each<[string, object, string, Kind]>([
    ['leader', { entries: [] }, 'start', 'AppendEntries'],
    ['leader', { entries: [] }, 'message', 'AppendEntries'],
    ['leader', { term: 2, lastLogTerm: 1 }, 'start', 'RequestVote'],
    ['leader', { term: 2, commit: 0 }, 'start', 'Heartbeat'],
    ['leader', { term: 1, commit: 2 }, 'start', 'Other'],
    ['leader', { term: 2, lastIncludedIndex: 1 }, 'start', 'InstallSnapshot'],
    ['leader', { term: 2, ok: true }, 'start', 'AppendEntriesReply'],
    ['leader', { term: 2, ok: true }, 'call', 'Heartbeat'],
    ['candidate', { term: 2 }, 'start', 'RequestVote'],
    ['candidate', { term: 2, ok: true }, 'start', 'RequestVote'],
    ['candidate', { term: 2, granted: false }, 'message', 'RequestVoteReply'],
    ['candidate', { term: 2, lastLogTerm: 1, preVote: true }, 'start', 'PreVote'],
    ['candidate', { term: 3, lastLogTerm: 1 }, 'start', 'PreVote'],
    ['follower', { term: 2, lastLogTerm: 1 }, 'start', 'PreVote'],
    ['follower', { term: 2, entries: [] }, 'start', 'Other'],
  ])('of a %s with %j (%s) is %s', (role, body, how, kind) => {
    expect(kindOf(role, body, how)).toBe(kind);
  });

  test('is no request for a vote in term 0', () => {
    const { messages } = play((input, server, self) => {
      self.role = 'candidate';
      if (input.kind === 'start') server.send((self.id % 3) + 1, { term: 0 });
    });
    expect(messages[0].kind).toBe('Other');
  });

  /** n1 sends n2 something unknown. n2 replies to it, and sends n1 a call of its own. */
  const chat =
    (calls: boolean): Guest =>
    (input, server, { id }) => {
      if (id === 1 && input.kind === 'start') {
        if (calls) server.call(2, 'question', 0);
        else server.send(2, 'question');
      } else if (id === 2 && input.kind !== 'start') {
        if (calls) server.reply(1, 'answer', input.envelope);
        else server.send(1, 'answer');
        server.call(1, 'own', 0);
      }
    };
  const kindsOf = (guest: Guest, kind?: Setup['kind']) =>
    play(guest, { kind }).messages.map((each) => each.kind);

  test('is a reply to an unknown request only if that was a call', () => {
    expect(kindsOf(chat(true))).toEqual(['Other', 'OtherReply', 'Other']);
    expect(kindsOf(chat(false))).toEqual(['Other', 'Other', 'Other']);
  });

  test('is what the option `kind` says, which sees the request only of a call', () => {
    const kind = (body, request) =>
      body === 'question' ? 'append' : request === 'question' ? 'vote reply' : undefined;
    expect(kindsOf(chat(true), kind)).toEqual(['AppendEntries', 'RequestVoteReply', 'Other']);
    expect(kindsOf(chat(false), kind)).toEqual(['AppendEntries', 'AppendEntriesReply', 'Other']);
  });
});

test('the name of a term is that of the current one', () => {
  const names = ['term', '_term', 'currentTerm', 'leader_term', 'lastLogTerm', 'termOfVote'];
  expect(names.filter((name) => TERM_NAME.test(name))).toEqual(names.slice(0, 4));
});

describe('a timer', () => {
  /** n1 has one timer, and sends `bodies` when it fires. */
  function fire(role: string, ...bodies: object[]) {
    const { timers, firstElectionMs } = play((input, server, self) => {
      Object.assign(self, { role, term: 1 });
      if (self.id !== 1) return;
      if (input.kind === 'start') server.setTimer(1, 50, 'timeout', null);
      else for (const body of bodies) server.send(2, body);
    });
    return [[...timers.values()][0].outcome, firstElectionMs];
  }
  const ASK = { term: 1, lastLogTerm: 0 };

  test('starts an election if a server that does not lead asks for a vote or a pre-vote', () => {
    expect(fire('candidate', {}, ASK)).toEqual(['election', 50]);
    expect(fire('follower', ASK)).toEqual(['election', 50]);
    expect(fire('follower', {})).toEqual(['other', Infinity]);
  });

  test('is a heartbeat if a leader sends anything', () => {
    expect(fire('leader', ASK)).toEqual(['heartbeat', Infinity]);
    expect(fire('leader')).toEqual(['other', Infinity]);
  });

  test('is credited with its own outcome if it shares a name with another', () => {
    const { timers } = play((input, server, { id }) => {
      if (input.kind === 'start' && id < 3) server.setTimer(1, [100, 80][id - 1], 'call', null);
      else if (id === 2) server.send(1, {});
      else if (input.kind === 'message' && id === 1) server.setTimer(2, 50, 'call', null);
      else if (input.kind === 'timer' && input.id === 2) server.send(3, ASK);
    });
    const elections = [...timers.values()].filter(({ outcome }) => outcome === 'election');
    expect(elections).toMatchObject([{ ms: 50 }]);
  });

  test('fires in the order of the deadlines, on a clock that the servers may share', () => {
    const fired = [];
    const guest: Guest = (input, server, { id }) => {
      if (input.kind === 'start') server.setTimer(1, [70, 20, 20][id - 1], 'timeout', null);
      else fired.push(`n${id} at ${server.nowMs()}`);
      if (input.id === 1 && input.kind === 'timer') server.setTimer(2, 40, 'timeout', null);
    };
    play(guest, { sharesClock: true });
    expect(fired.join()).toBe('n2 at 20,n3 at 20,n2 at 60,n3 at 60,n1 at 70,n1 at 110');
  });
});

test('a message that waits for a write or a timer without delay still answers its request', () => {
  const guest: Guest = (input, server, self) => {
    if (self.id === 1 && input.kind === 'start') {
      self.role = 'leader';
      server.send(2, { entries: [] });
    }
    if (self.id !== 2) return;
    if (input.kind === 'message') server.storage.saveState(1, null, false);
    if (input.kind === 'durable') server.setTimer(1, 1, 'timeout', null);
    if (input.kind === 'timer') server.send(1, {});
  };
  expect(play(guest).messages.map(routeOf)).toEqual([
    '1>2 AppendEntries',
    '2>1 AppendEntriesReply',
  ]);
});

describe('a run ends early', () => {
  test.each([
    [new Error('broken'), 'broken'],
    [null, 'null'],
  ])('if the class throws %p', (error, problem) => {
    const run = play(() => {
      throw error;
    });
    expect(run).toMatchObject({ problem, hasNoLeader: false });
  });

  test.each([
    ['follower', true],
    ['leader', false],
  ])('if no timer is left, and n1 is a %s', (role, hasNoLeader) => {
    const run = play((_input, _server, self) => {
      if (self.id === 1) self.role = role;
    });
    expect(run).toMatchObject({ problem: expect.stringMatching(/^no timer/), hasNoLeader });
  });

  test.each([
    ['3,000 steps', 1_000, 3_001],
    ['a minute', 15, 4_003],
  ])('if no server has led within %s', (_, ms, steps) => {
    let count = 0;
    const run = play((_input, server, { id }) => {
      count++;
      if (id === 1) server.setTimer(1, ms, 'timeout', null);
    });
    expect(run).toMatchObject({ problem: 'no leader sent heartbeats', hasNoLeader: true });
    expect(count).toBe(steps);
  });

  ciTest('if a leader sends nothing within 30,000 steps', () => {
    let count = 0;
    const run = play((_input, server, self) => {
      count++;
      self.role = 'leader';
      if (self.id === 1) server.setTimer(1, 50, 'timeout', null);
    });
    expect([run.problem, run.hasNoLeader, count]).toEqual([
      'no leader sent heartbeats',
      false,
      30_000,
    ]);
  });
});
