import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { findGuard } from './guard-line.ts';
import { locateEvents } from './locate.ts';
import { SourceText } from './source-text.ts';

/** Writes `files`, and returns a function that lists the lines which end with a mark. */
function write(files) {
  const folder = temporaryFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return (mark) =>
    Object.entries(files).flatMap(([name, text]) =>
      text
        .split('\n')
        .flatMap((each, at) =>
          each.endsWith(mark) ? { file: join(folder, name), line: at + 1 } : [],
        ),
    );
}

const placeOf = (location) => location && `${basename(location.file)}:${location.line}`;

test.each([
  ['one-vote', ['const isFree = this.votedFor === null; // TEST', 'if (isFree && isFit)']],
  ['one-vote', ['// if (this.votedFor === null)', 'if (isFit) // TEST', "log('votedFor == x');"]],
  [
    'up-to-date',
    ['const isFit = m.lastLogTerm >= lastTerm; // TEST', 'if (!this.votedFor && isFit)'],
  ],
  [
    'request-term',
    ['if (m.term > this.currentTerm) follow(); // TEST', 'if (m.prevLogIndex > 0) work();'],
  ],
  [
    'reply-term',
    [
      'if (r.term > this.currentTerm) return;',
      'if (r.voteGranted) votes++; // TEST',
      'if (votes > half)',
    ],
  ],
  [
    'conflict',
    ['if (old.term !== entry.term) cut(); // TEST', 'if (own.term !== m.prevLogTerm) return;'],
  ],
  ['majority', ['const needed = peers.length / 2; // TEST', 'if (votes >= needed)']],
  [
    'own-term',
    ['if (this.log[n].term <= this.currentTerm) // TEST', 'if (r.term === this.currentTerm)'],
  ],
  ['own-term', ['if (n > this.commitIndex)']],
  ['bound', ['const n = Math.min(m.leaderCommit, this.log.length); // TEST', 'if (n > 0)']],
  ['back-off', ['this.nextIndex[to] = hint; // TEST', 'const nextIndex = this.nextIndex[to];']],
])('the test %s is found, or not, in %j', (guard, lines) => {
  const body = [...lines, 'change(); // WRITE'].map((line) => `  ${line}\n`).join('');
  const marked = write({ 'raft.ts': `function handle(m) {\n${body}}\n` });
  const found = findGuard(guard, marked('WRITE'), new SourceText());
  expect(placeOf(found)).toBe(placeOf(marked('TEST')[0]) ?? null);
});

test('a test is found in a caller, through a function in another file of a Go package', () => {
  const marked = write({
    'a.go':
      'func (rf *Raft) grant() {\n\trf.votedFor = 1 // WRITE\n}\n\nfunc (rf *Raft) Vote(a *A) {\n\tif rf.fits(a) {\n\t\trf.grant() // WRITE\n\t}\n}\n',
    'b.go':
      'func (rf *Raft) fits(a *A) bool {\n\treturn a.LastLogTerm >= rf.last().Term // TEST\n}\n',
  });
  const found = findGuard('up-to-date', marked('WRITE'), new SourceText());
  expect(placeOf(found)).toBe(placeOf(marked('TEST')[0]));
});

test('a vote that is cleared and cast again in one term is named where it is cleared', () => {
  const marked = write({
    'raft.ts':
      'function vote(m) {\n  if (m) work();\n  this.votedFor = null; // SET\n  this.votedFor = m.id; // SET\n}\n',
  });
  const votes = marked('SET').map((each) => ({ action: 'votedFor', stack: [each] }));
  const locate = (notes) =>
    locateEvents({ events: [], sources: () => [notes] }, [
      { event: 0, focus: { actions: ['votedFor'], guard: 'one-vote' } },
    ])[0];
  expect([locate(votes).line, locate(votes).guard]).toEqual([3, undefined]);
  expect(locate([{ ...votes[0], action: 'term' }, ...votes])).toMatchObject({
    line: 4,
    guard: { line: 2 },
  });
});

test('a setter without its callers gives no line if an earlier step may have them', () => {
  const marked = write({ 'raft.ts': 'function set(vote) {\n  this.votedFor = vote; // SET\n}\n' });
  const recording = { events: [], sources: () => [[{ action: 'votedFor', stack: marked('SET') }]] };
  const lineIf = (isDeferred) =>
    locateEvents(recording, [{ event: 0, focus: { actions: ['votedFor'], isDeferred } }])[0]?.line;
  expect([lineIf(true), lineIf(false)]).toEqual([undefined, 2]);
});
