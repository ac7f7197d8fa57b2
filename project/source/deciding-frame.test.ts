import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { decidingFrame } from './deciding-frame.ts';
import { SourceText } from './source-text.ts';

const FILLER = '  work();\n'.repeat(8);
const CALLER = `function onReply(reply) {\n${FILLER}  if (reply.granted) helper(reply); // HERE\n}\n`;

test.each([
  [
    'role',
    'wrong',
    'caller',
    "if (this.role !== 'candidate') return;\n  this.role = 'leader'; // HERE",
  ],
  ['role', 'wrong', 'helper', "if (this.votes < quorum) return;\n  this.role = 'leader'; // HERE"],
  [
    'role',
    'wrong',
    'helper',
    "if (\n    this.votes > quorum\n  ) {\n    this.role = 'leader'; // HERE\n  }",
  ],
  ['role', 'wrong', 'caller', "if (this.votes > quorum) work();\n  this.role = 'leader'; // HERE"],
  [
    'commitIndex',
    'wrong',
    'caller',
    'if value > this.commitIndex {\n    this.commitIndex = value // HERE\n  }',
  ],
  ['commitIndex', 'wrong', 'helper', 'this.commitIndex = sorted[half]; // HERE'],
  ['progress', 'wrong', 'helper', 'this.matchIndex.set(value, match); // HERE'],
  ['term', 'wrong', 'caller', 'this.term = value; // HERE'],
  ['term', 'incomplete', 'helper', 'this.term = value; // HERE'],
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
