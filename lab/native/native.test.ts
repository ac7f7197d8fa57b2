import { describe, expect, test } from '@jest/globals';
import { analyseGo } from '../../host/toolchain/scheduling-points.ts';
import { instrument as instrumentParsed } from './instrument.ts';
import { policyOf } from './policy.ts';
import { RunReader } from './records.ts';
import type { PrintedLine, TestBuild } from './types.ts';

const [COURSE, OTHER] = [true, false];
const instrument = (text, ...rest) =>
  instrumentParsed(text, analyseGo([['a.go', text]], '').get(text), ...rest);
const suiteOf = (...courseTests) => ({ courseTests });

const BUILD: TestBuild = {
  isCourse: true,
  binary: '',
  directory: '/src/raft',
  toolchain: 'go1.26.3',
  code: '',
  race: true,
  tests: ['TestA'],
  timeoutMs: 1000,
  testerFiles: ['../tester1/config.go'],
  names: { '/src/raft/raft.go': 'raft.go', '/src/tester1/config.go': '../tester1/config.go' },
};

function record(...fields: readonly string[]): string {
  return `\u001E\u001Dsim\u001C${fields.join('\u001F')}\u001E\u001Dsim\u001C`;
}

const [PASSED, EXIT] = [record('result', 'passed', 'TestA'), record('exit', '', '0')];

function verdictOf(output: string, mishap: string | null = null): unknown {
  const reader = new RunReader(BUILD, 'TestA');
  reader.read(output);
  return reader.finish(mishap, false);
}

describe('the output of a run', () => {
  test('may be cut anywhere', () => {
    const output = `a\u001E${record('time', '7')}b\nc\n${PASSED}${EXIT}d`;
    for (let size = 1; size < 12; size++) {
      const lines: PrintedLine[] = [];
      const reader = new RunReader(BUILD, 'TestA', { onLine: (line) => lines.push(line) });
      for (let at = 0; at < output.length; at += size) reader.read(output.slice(at, at + size));
      expect(reader.finish(null, false)).toEqual({ outcome: 'passed' });
      expect(lines.map(({ timeUs, text }) => `${timeUs} ${text}`)).toEqual([
        '0 a\u001Eb',
        '7 c',
        '7 d',
      ]);
    }
  });

  test.each([
    ['printed text', '--- PASS: TestA\nPASS\n', null, 'unfinished'],
    ['an exit without a result', EXIT, null, 'failed'],
    ["a subtest's result", record('result', 'passed', 'TestA/b') + EXIT, null, 'failed'],
    ['a result without an exit', PASSED, null, 'unfinished'],
    ['a result before a kill', PASSED + EXIT, 'killed', 'unfinished'],
    ['a result before a failing TestMain', PASSED + record('exit', '', '1'), 'status 1', 'failed'],
    [
      'a lack of memory',
      `fatal error: out of memory\n${record('crash')}`,
      'status 2',
      'unfinished',
    ],
  ])('%s is no pass', (_, output, mishap, outcome) => {
    expect(verdictOf(output, mishap)).toMatchObject({ outcome });
  });

  test("the tester's own Fatalf fails at its caller", () => {
    const frames =
      'm/tester1.(*Config).Fatalf\t/src/tester1/config.go:9\nm/raft.one\t/src/raft/raft.go:5\n';
    expect(
      verdictOf(`Fatal: no leader\n  test.go:5\n${record('fail', frames, '3')}`),
    ).toMatchObject({
      failure: { kind: 'assertion', site: 'raft.go:5', message: 'no leader' },
    });
  });

  test("a hang lists the user's goroutines before the tester's, and first those that are awaited", () => {
    const [own, tester] = ['/src/raft/raft.go', '/src/tester1/config.go'];
    const waiting = (state, seconds, ...places) => {
      const frames = places.map((place) => `m/raft.f\t${place}\n`).join('');
      return record('goroutines', frames, state, '1', `${seconds}000000`, '0', '0', '');
    };
    const { failure } = verdictOf(
      record('state', '1', '1', '180000000', '1') +
        waiting('chan send', 180, `${tester}:1`) +
        waiting('select', 180, `${own}:2`) +
        waiting('sleep', 0, `${own}:3`) +
        waiting('chan receive', 178, `${own}:4`, `${tester}:5`) +
        record('stop', 'timeout'),
    );
    expect(failure.details.map((line) => /:(\d)/.exec(line)[1])).toEqual(['4', '2', '3', '1']);
  });

  test('a missed limit on speed is no verdict', () => {
    const slow = record('log', '3', 'Operations completed too slowly') + record('fail', '', '3');
    expect(verdictOf(slow)).toMatchObject({ outcome: 'unfinished' });
    const reader = new RunReader({ ...BUILD, isCourse: false }, 'TestA');
    reader.read(slow);
    expect(reader.finish(null, false).outcome).toBe('failed');
  });

  test('a race counts unless it is between processes', () => {
    const side = (access: string, goroutine: number): string =>
      `${access} at 0x1 by goroutine ${goroutine}:\n  m/raft.f()\n      /src/raft/raft.go:${goroutine} +0x1\n\n`;
    const race = `WARNING: DATA RACE\n${side('Write', 8)}${side('Previous read', 7)}==================\n`;
    expect(verdictOf(race + PASSED + EXIT)).toMatchObject({
      failure: {
        kind: 'race',
        site: 'raft.go:7',
        details: ['write at raft.go:8 in f', 'earlier read at raft.go:7 in f'],
      },
    });
    const apart = record('thread', '8', '1');
    expect(verdictOf(apart + race + PASSED + EXIT)).toEqual({ outcome: 'passed' });
  });
});

describe('scheduling points', () => {
  const text = 'package raft\nfunc f() {\nmu.Lock()\ndefer mu.Unlock()\nmu.Unlock()\nfor {\n}\n}\n';
  const points = (edited: string): unknown =>
    edited.match(/(?:Point|PointAfter|Tick|Turn|Think)\(\d*/g);

  test('keep their identities and lines when a print is added', () => {
    const edited = instrument(text, 'raft.go', COURSE);
    expect(points(edited)).toHaveLength(4);
    expect(edited.split('\n')).toHaveLength(text.split('\n').length);
    const printing = text.replace('mu.Lock', 'println(1)\n$&');
    expect(points(instrument(printing, 'raft.go', COURSE))).toEqual(points(edited));
  });

  test('have an identity for each call of a helper', () => {
    const helper = 'func with(f func()) { mu.Lock(); f(); mu.Unlock() }';
    const edited = instrument(
      `package raft\n${helper}\nfunc g() { with(a); with(b) }`,
      'a.go',
      OTHER,
    );
    const calls = edited.match(/(?:Point\w*|Via)\(\d+/g);
    expect(calls.join().replaceAll(/\(\d+/g, '')).toBe('Point,PointAfter,Via,Via');
    expect(new Set(calls).size).toBe(4);
  });

  test('precede a Store that is a statement', () => {
    const body = '\tm.Store(1, 2)\n\tok := a &&\n\t\tb.Store(1)\n';
    const edited = instrument(`package raft\nfunc f() {\n${body}}\n`, 'raft.go', COURSE);
    expect(edited.match(/Point\(\d+\); \w/g)).toEqual([expect.stringMatching(/ m$/)]);
  });

  test.each([
    [
      'n.Store(n.Load() + 1)',
      /Point\(\d+\); { _value := n.Load\(\) \+ 1; \S+Point\(\d+\); n.Store\(_value\) }/,
    ],
    [
      'atomic.StoreInt32(&n, atomic.LoadInt32(&n)+1)',
      /_value :=.*Point.*StoreInt32\(&n, _value\) }/,
    ],
    ['n.Store(1 << n.Load())', /; n.Store\(1 << n.Load\(\)\)/],
    ['m.Store(1, n.Load())', /; m.Store\(1, n.Load\(\)\)/],
  ])('may separate the load and the store of %s', (statement, expected) => {
    expect(instrument(`package raft\nfunc f() {\n\t${statement}\n}\n`, 'raft.go', COURSE)).toMatch(
      expected,
    );
  });

  test.each([
    ['raft', 'config.go', '', COURSE],
    ['raft', 'latest.go', '', COURSE],
    ['raft', 'own_test.go', '// ts.Add(1)\n', COURSE],
    ['labgob', 'labgob.go', '', OTHER],
  ])("stall a user's %s/%s", (name, file, more, isCourse) => {
    const own = text.replace('raft', name) + more;
    expect(instrument(own, file, isCourse)).toContain('Point(');
  });

  test('end at a method named Kill only in the course', () => {
    const kill = 'package raft\nfunc (s *S) Kill() {\n}\n';
    expect(instrument(kill, 'raft.go', COURSE)).toContain('Settle()');
    expect(instrument(kill, 'raft.go', OTHER)).not.toContain('Settle()');
  });

  test('an atomic load is not watched as a write', () => {
    const watched = (call) =>
      instrument(`package raft\nfunc f() {\n\tz := atomic.${call}\n}\n`, 'raft.go', COURSE, true);
    expect(watched('LoadInt32(&rf.dead)')).not.toContain('Wrote(');
    expect(watched('AddInt32(&rf.dead, 1)')).toContain('Wrote(');
  });

  test('never stall the tester', () => {
    expect(points(instrument(text.replace('raft', 'labrpc'), 'labrpc.go', COURSE))).toEqual([
      'Tick(',
      'Tick(',
      'Tick(',
      'Turn(',
    ]);
    expect(points(instrument(`${text}// make_config()\n`, 'raft_test.go', COURSE))).toEqual([
      'Tick(',
      'Tick(',
      'Tick(',
      'Think(',
    ]);
    for (const isCourse of [true, false]) {
      expect(instrument(text, 'own_test.go', isCourse)).toContain('.Point(');
    }
  });
});

test.each(['TestSpeed4B', 'TestMemPutManyClients', 'TestRPCBytes3B', 'TestCount3B'])(
  '%s runs on an idle machine',
  (name) => {
    for (let seed = 0n; seed < 20n; seed++) {
      const idle = { order: 0, costPercent: 100, loadFactor: 0, startNs: 0, stalls: 0 };
      expect(policyOf(name, seed, suiteOf(name))).toMatchObject(idle);
    }
  },
);

test.each([
  ['TestBasicAgree3B', 20e6],
  ['TestCounter', 20e6],
  ['TestSnapshotRPC4C', 20e6],
  ['TestSnapshotInstall3D', 100e6],
  ['TestFigure8Unreliable3C', 100e6],
])('the longest stall of %s is %d ns', (name, longest) => {
  const stalls = Array.from(
    { length: 30 },
    (_, seed) => policyOf(name, BigInt(seed), suiteOf(name)).stallNs,
  );
  expect(Math.max(...stalls)).toBe(longest);
});

test.each([
  ['TestSpeed4B', suiteOf()],
  ['TestUnreliableLink', suiteOf()],
  ['TestMemoryOfVotes', suiteOf('TestMemoryOfVotes')],
  ['TestSpeedyRecovery3C', suiteOf('TestSpeedyRecovery3C')],
])("a user's %s gets the usual stalls", (name, suite) => {
  const stalls = Array.from(
    { length: 30 },
    (_, seed) => policyOf(name, BigInt(seed), suite).stallNs,
  );
  expect(Math.max(...stalls)).toBe(20e6);
});
