import { expect, test } from '@jest/globals';
import { Symbols } from '../../host/goroutines/symbols.ts';
import type { GuestInput } from '../api/guest.ts';
import { Tracer } from './trace.ts';

const FRAMES = [
  'lab/raftsim/host/rpc.go\n9\nlab/raftsim/host.serve',
  'lab/p0/persister.go\n40\nlab/p0.(*Persister).Save',
  'lab/p0/raft.go\n20\nlab/p0.(*Raft).AppendEntries',
  'lab/p0/raft.go\n70\nlab/p0.(*Raft).tick.func1.2',
];
const REQUEST: GuestInput = { kind: 'request', id: 4, method: 'AppendEntries', body: 0, from: 2 };

/** Returns `action line function: text` for each note after the handler's own. */
function notes(...trace: string[]): string[] {
  const entry = { file: '/raft.go', line: 10, function: '(*Raft).AppendEntries' };
  const symbols = new Symbols({ 'lab/p0/raft.go': '/raft.go' }, /Persister/);
  return new Tracer(symbols, { AppendEntries: entry })
    .notesOf(REQUEST, trace.join('\n'), (address) => FRAMES[address]!)
    .slice(1, -1)
    .map(({ action, to = '', stack, text }) => {
      const places = stack.map((each) => `${each.line} ${each.function}`);
      return `${action}${to} ${places.join(' < ')}: ${text}`;
    });
}

test('only the frames of the student are named, and a closure counts as its function', () => {
  expect(notes('store 7 0  0 0 1 2 3 0')).toEqual([
    'write 20 (*Raft).AppendEntries < 70 (*Raft).tick: undefined',
  ]);
});

test.each([
  ['.hard.votedFor=2,-1', 'votedFor', 'sets hard.votedFor from 2 to -1'],
  ['.currentTerm=1,2', 'term', 'sets currentTerm from 1 to 2'],
  ['.lastIncludedTerm=1,2', 'log', 'sets lastIncludedTerm from 1 to 2'],
  ['.log.entries#5,3', 'log', 'changes the length of log.entries from 5 to 3'],
  ['.log.committed=1,2', 'commitIndex', 'sets log.committed from 1 to 2'],
  ['.nextIndex', 'progress', 'changes nextIndex'],
  ['.isLeader=false,true', 'role', 'sets isLeader from false to true'],
])('%s changes the %s', (change, action, text) => {
  expect(notes(`field 7 0 ${change} 15 2`)).toEqual([
    `${action} 15 (*Raft).AppendEntries: ${text}`,
  ]);
});

test('a reply has the line of its return, else of its deciding field', () => {
  const [returns, reply] = ['return 7 0  0 2', 'reply 7 4  0 0'];
  expect(notes('answer 7 4 .Next=0,1 18 2', 'answer 7 4 .Term=0,3 19 2', reply)).toEqual([
    "send3 18 (*Raft).AppendEntries: sets the reply's Next to 1",
  ]);
  expect(notes('answer 7 4 .Next=0,-1 11 2', returns, reply)).toEqual([
    'send3 20 (*Raft).AppendEntries: returns the reply',
  ]);
});
