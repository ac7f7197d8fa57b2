import { expect, test } from '@jest/globals';
import { describePauses, overtakenPauses } from './pauses.ts';
import { Timeline } from './timeline.ts';

const MS = 1e6;

/** A line is a time in milliseconds, a server, a file and its line, and a pause's length or a changed field. */
function pausesIn(...lines) {
  const names = { '/kv.go': 'kv.go', '/raft.go': '../raft/raft.go' };
  const timeline = new Timeline({ names, isCourse: true, testerFiles: [] });
  const add = (kind, ms, ...fields) => timeline.add({ kind, timeNs: ms * MS, fields });
  for (const me of ['0', '1']) {
    add('here', 0, me, '', '0', '');
    add('made', 0, 'KVServer', 'me', '', me);
  }
  for (const line of lines) {
    const [ms, server, place, what] = line.split(' ');
    if (server === 'resume') add('resume', ms);
    else {
      add('here', ms, server, place, '0', `m.f\t/${place}\n`);
      if (/^\d/.test(what)) add('pause', ms, String(what * MS));
      else add('change', ms, 'KVServer', what, '1', '2');
    }
  }
  return describePauses(overtakenPauses(timeline.steps)).slice(1);
}

test('a pause counts only if its own server changes while it lasts', () => {
  expect(pausesIn('1 0 kv.go:1 10', '2 1 kv.go:9 a', '12 0 kv.go:9 a')).toEqual([]);
  expect(pausesIn('1 0 kv.go:1 10', '3 resume', '4 0 kv.go:9 a')).toEqual([]);
  expect(pausesIn('1 0 kv.go:1 10', '2 0 kv.go:9 a', '3 resume')).toEqual([
    '0.001s S0 is paused for 2.0 ms, at kv.go:1 in f; meanwhile other goroutines change a',
  ]);
});

test('four lines are listed: those of the tested package, and then those with the most changes', () => {
  const pauses = ['raft.go:1', 'raft.go:2', 'raft.go:3', 'raft.go:4', 'kv.go:5'];
  const lines = pauses.flatMap((place, i) => [`${i} 0 ${place} 20`, `${i} 0 kv.go:9 field${i}`]);
  expect(pausesIn(...lines).map((line) => /go:(\d)/.exec(line)[1])).toEqual(['5', '1', '2', '3']);
});

test('a service without the field `me` belongs to the server that the tester adds next', () => {
  const timeline = new Timeline({ names: {}, isCourse: true, testerFiles: [] });
  const add = (kind, ...fields) => timeline.add({ kind, timeNs: 0, fields });
  add('here', '1', '', '0', '');
  add('made', 'ShardKV');
  add('server', 'server-101-2');
  expect(timeline.actors.get('1').server).toBe('S101.2');
});

test('a deferred function is not called from the line that has panicked', () => {
  const timeline = new Timeline({
    names: { '/raft.go': 'raft.go' },
    isCourse: true,
    testerFiles: [],
  });
  const stack = 'm.Kill\t/raft.go:9\nruntime.gopanic\t/panic.go:1\nm.termAt\t/raft.go:71\n';
  timeline.add({ kind: 'here', timeNs: 0, fields: ['1', '1', '0', stack] });
  timeline.add({ kind: 'made', timeNs: 0, fields: ['Raft', 'dead', '0', '1'] });
  expect(timeline.steps.at(-1).frames).toMatchObject([{ function: 'Kill', place: 'raft.go:9' }]);
});
