import { expect, test } from '@jest/globals';
import { audit } from './audit.ts';

/**
 * Scripts the acts of three servers, whose fields have no usual name. Each call of `step` is an event, and each
 * of its acts reads `function<caller field=value`, `function log=1a,1b` (terms and commands) or `function save=bytes`.
 */
class Run {
  deeds = [];
  steps = [];
  views = [
    null,
    ...[1, 2, 3].map(() => ({
      term: 0,
      votedFor: 0,
      role: 'follower',
      lastApplied: 0,
      log: { lastIndex: 0 },
    })),
  ];
  history = [];

  constructor() {
    for (const node of [1, 2, 3]) this.act(-1, node, ['Make choice=-1', 'Make log='], true);
  }

  act(event, node, acts, isStart = false) {
    for (const text of acts) {
      const [, names, field, value] = /^(\S+) (.*)=(.*)$/.exec(text);
      const stack = names.split('<').map((name) => ({ file: 'raft.go', line: 1, function: name }));
      const deed = { event, node, isStart, stack, goroutine: `${event} ${stack.at(-1).function}` };
      const [base, list] = value.includes(':') ? value.split(':') : ['0', value];
      const entries = [
        [+base, 0, '0'],
        ...list
          .split(',')
          .filter(Boolean)
          .map(([term, command], at) => [+base + at + 1, +term, command]),
      ];
      if (field === 'log') this.deeds.push({ ...deed, action: 'log', entries });
      else if (field === 'save') this.deeds.push({ ...deed, action: 'write', value: +value });
      else this.deeds.push({ ...deed, action: 'handle', field, value: +value });
    }
  }

  step(node, view, ...acts) {
    const [number, before] = [this.history.length, this.views[node]];
    this.history.push(this.views);
    this.views = this.views.with(node, { ...before, ...view });
    const isStart = view.isStart === true;
    if (!isStart) this.steps.push({ number, node, before, after: this.views[node] });
    this.act(number, node, acts, isStart);
    return this;
  }

  /** Elects n1 in `term`, with the vote of n2. Its log ends at `last`. */
  elect(term, last = 0, ...acts) {
    return this.step(
      1,
      { term, votedFor: 1, role: 'candidate' },
      `stand epoch=${term}`,
      'stand choice=0',
      'stand save=0',
    )
      .step(2, { term, votedFor: 0 }, `enter epoch=${term}`, 'enter choice=-1', 'enter save=0')
      .step(2, { votedFor: 1 }, 'grant choice=0', 'grant save=0')
      .step(1, { role: 'leader' }, `lead<count cursor[1]=${last + 1}`, ...acts);
  }

  /** Lets n1 store two entries, and commit the first with n2. */
  replicate() {
    return this.elect(1)
      .step(1, { log: { lastIndex: 2 } }, 'Start log=1a,1b', 'Start save=0')
      .step(2, { log: { lastIndex: 1 } }, 'append log=1a', 'append save=0')
      .step(1, { lastApplied: 1 }, 'credit seen[1]=1', 'credit decided=1');
  }

  /** Every step counts as one that has sent a message. */
  get parts() {
    return {
      ids: [1, 2, 3],
      all: this.steps,
      at: (number) => this.steps.find((it) => it.number === number),
      of: (node, from, to) =>
        this.steps.filter((it) => it.node === node && it.number >= from && it.number <= to),
      sentBy: (number) =>
        this.steps.find((it) => it.number === number).after.isSilent ? [] : [{}],
      recording: { touchAt: (node, at) => ({ view: (this.history[at] ?? this.views)[node] }) },
    };
  }

  get remarks() {
    return audit(this.parts, this.deeds).map(
      ([deed, words]) => `${deed.stack[0].function}: ${words}`,
    );
  }
}

const replicated = () => new Run().replicate();
const restart = (run, view, ...acts) =>
  run.step(2, { ...view, isStart: true }, 'Make choice=-1', 'Make log=', ...acts);
const LOADED = ['load epoch=1', 'load choice=0', 'load log=1a'];

test('a correct run, with a restart and a second term, has no remark', () => {
  expect(restart(replicated(), {}, ...LOADED).elect(2, 2, 'lead<count seen[1]=0').remarks).toEqual(
    [],
  );
});

test.each([
  [2, {}, ['beat choice=-1'], 'beat: changed choice from 0 to -1 within term 1'],
  [2, { term: 2 }, ['enter epoch=2'], 'enter: entered term 2 with choice at 0'],
  [2, { term: 0 }, ['enter epoch=0'], 'enter: lowered its term to 0'],
  [
    2,
    {},
    ['append log='],
    'append: dropped entry 1 of term 1, which n1, the leader of term 1, had too',
  ],
  [
    2,
    {},
    ['append log=1a,1c'],
    'append: changed its log and then held an entry 2 of term 1, where n1, the leader of term 1, had another',
  ],
  [
    2,
    { term: 2, votedFor: 0 },
    ['Start epoch=2', 'Start choice=-1', 'Start log=1a,2c'],
    'Start: stored entry 2 of term 2 in term 2, in which GetState showed no leader',
  ],
  [
    2,
    { lastApplied: 2 },
    ['append decided=2'],
    'append: set decided from 0 to 2, although no leader had set it above 1',
  ],
  [
    1,
    { lastApplied: 2 },
    ['count<credit decided=2'],
    'count: set decided from 1 to 2, although only n1 had held entry 2 of term 1',
  ],
  [
    1,
    {},
    ['credit seen[1]=2'],
    'credit: set seen[1] to 2, although n2 had never held entry 2 of term 1',
  ],
  [
    1,
    {},
    ['back cursor[1]=3', 'back cursor[2]=4'],
    'back: set cursor[2] to 4, although its log ended at 2',
  ],
])('n%i with %j and %j is noticed', (node, view, acts, remark) => {
  expect(replicated().step(node, view, ...acts).remarks).toEqual([remark]);
});

test('the line is that of the goroutine that did the harm, and not of another one in its event', () => {
  const run = replicated().step(2, {}, 'append log=', 'tick beats=1', 'Snapshot log=');
  expect(run.remarks).toEqual([expect.stringMatching(/^append: dropped entry 1/)]);
});

test('a leader of a later term is watched for what it keeps, and for what it commits', () => {
  const run = replicated()
    .step(2, { log: { lastIndex: 2 } }, 'append log=1a,1b')
    .elect(2, 2)
    .step(1, { lastApplied: 2 }, 'count<credit decided=2');
  expect(run.remarks).toEqual([
    'lead: began to lead with seen[1] still at 1',
    'count: set decided from 1 to 2 as leader of term 2, although that entry is of term 1',
  ]);
});

test('a wrong value after a restart is followed to the line that wrote it, and to the save', () => {
  expect(restart(replicated(), {}, ...LOADED, 'repair log=2a').remarks).toEqual([
    'repair: restarted with entry 1 of term 2, but had entry 1 of term 1 in #5',
    'append: saved its state, and had entry 1 of term 1 then',
  ]);
  expect(restart(replicated(), {}, 'load epoch=1', 'load log=1a').remarks[0]).toBe(
    'load: restarted with choice at -1, but had choice at 0 in #5',
  );
});

test('a change that is lost in a crash is blamed only if no save followed it', () => {
  const lost = (...acts) =>
    restart(replicated().step(2, { isSilent: true }, 'append log=1a,1b', ...acts), {}, ...LOADED)
      .remarks;
  expect(lost('append save=0')).toEqual([]);
  expect(lost()).toEqual([
    'append: saved nothing after this change: it crashed with entry 2 of term 1, and restarted in #8 with no entry 2',
  ]);
});

test('a wrong record of a follower precedes the commit that relies on it', () => {
  const { remarks } = replicated().step(
    1,
    { lastApplied: 2 },
    'credit seen[1]=2',
    'count<credit decided=2',
  );
  expect(remarks.map((it) => it.split(':')[0])).toEqual(['credit', 'count']);
});

test('a log and a snapshot that were not saved together are traced to their save', () => {
  const run = replicated().step(
    2,
    { isSilent: true },
    'trim<first log=1:',
    'first save=0',
    'first save=9',
  );
  expect(restart(run, {}, 'load epoch=1', 'load choice=0', 'load log=1:').remarks).toEqual([
    'first: trimmed its log up to 1, but restarted in #8 with a log after 1 and a service at 0',
  ]);
  const erased = replicated().step(2, { storedSnapshot: 1 }).step(2, {}, 'persist save=0');
  expect(erased.remarks).toEqual(['persist: saved an empty snapshot in place of the one up to 1']);
});

test('a vote that no view shows is not taken for the commit index because both are 0', () => {
  const run = new Run()
    .step(1, { term: 1 }, 'stand epoch=1', 'stand choice=0')
    .step(3, { term: 1 }, 'enter epoch=1', 'grant choice=0')
    .step(2, { term: 1 }, 'stand epoch=1', 'stand choice=1');
  expect(run.remarks).toEqual([]);
});
