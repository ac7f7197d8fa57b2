import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { decidingFrame, isUnawaited } from './deciding-frame.ts';
import { SourceText } from './source-text.ts';

const FILLER = '  work();\n'.repeat(8);
const CALLER = `function onReply(reply) {\n${FILLER}  if (reply.granted) helper(reply); // HERE\n}\n`;

test.each([
  ['term', 'wrong', 'caller', 'this.term = value; // HERE'],
  ['term', 'wrong', 'helper', "this.role = 'follower';\n  this.term = value; // HERE"],
  ['term', 'incomplete', 'helper', 'this.term = value; // HERE'],
  ['votedFor', 'wrong', 'helper', 'this.votedFor = null; // HERE'],
  ['votedFor', 'wrong', 'helper', 'this.votedFor = value; // HERE\n  return { granted: true };'],
  [
    'commitIndex',
    'wrong',
    'caller',
    'if value > rf.commitIndex {\n    rf.commitIndex = value // HERE\n  }',
  ],
  ['commitIndex', 'wrong', 'helper', 'this.commitIndex = sorted[half]; // HERE'],
  ['term', 'wrong', 'caller', 'this.term = // HERE\n    value;'],
  ['term', 'wrong', 'caller', 'skip(/term > 1/);\n  this.term = value; // HERE'],
  ['term', 'wrong', 'caller', 'if (this.term <\n    value) this.term = value; // HERE'],
  ['votedFor', 'wrong', 'helper', 'if (value) this.votedFor = null; // HERE'],
  ['progress', 'wrong', 'helper', 'this.matchIndex.set(value, match); // HERE'],
  ['log', 'wrong', 'caller', 'this.log.splice(value); // HERE'],
  ['log', 'wrong', 'helper', 'if (old.term !== entry.term)\n    this.log.splice(value); // HERE'],
  ['log', 'wrong', 'helper', 'this.log.splice(value); // HERE\n  this.log.push(...value);'],
  ['send', 'wrong', 'caller', 'this.socket.send(value); // HERE'],
  ['send', 'wrong', 'helper', 'send({ term: this.term }); // HERE'],
])('%s that is %s is decided by the %s in %j', (action, write, expected, code) => {
  const file = join(temporaryFolder(), 'raft.ts');
  const text = `function helper(value) {\n  ${code}\n${FILLER}}\n${CALLER}`;
  writeFileSync(file, text);
  const stack = text
    .split('\n')
    .flatMap((each, at) => (each.endsWith('HERE') ? { file, line: at + 1 } : []));
  const at = decidingFrame(
    { action, stack },
    stack,
    { actions: [action], ...(write !== 'wrong' && { write }) },
    new SourceText(),
  );
  expect(['helper', 'caller'][at]).toBe(expected);
});

test.each([
  ['this.save();', true],
  ['await this.save();', false],
  ['await Promise.all([\n this.save(),\n]);', false],
  ['this.save(); // There is no need to await it.', true],
  ['return void this.save();', true],
])('%j leaves a write unawaited: %s', (code, expected) => {
  const file = join(temporaryFolder(), 'raft.ts');
  const text = `async function vote() {\n${code}\n}\n`;
  writeFileSync(file, text);
  const line = text.split('\n').findIndex((each) => each.includes('save')) + 1;
  expect(isUnawaited({ file, line }, new SourceText())).toBe(expected);
});
