import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { decidingFrame } from './deciding-frame.ts';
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
