import { expect, test } from '@jest/globals';
import { thrownAt } from './thrown.ts';

test.each([
  ['at step (/home/me/copy (1)/raft.ts:3:9)', '/home/me/copy (1)/raft.ts:3:9'],
  ['at /home/me/a (/b)/raft.ts:3:9', '/home/me/a (/b)/raft.ts:3:9'],
  ['at async file:///my%20raft%20(old)/raft.js:3:9', '/my raft (old)/raft.js:3:9'],
  ['at new Raft (C:\\Program Files (x86)\\raft.ts:3:9)', 'C:\\Program Files (x86)\\raft.ts:3:9'],
  ['at step (file:///C:/My%20Raft/raft.js:3:9)', 'C:\\My Raft\\raft.js:3:9'],
  ['at step (/100%/raft.ts:3:9)', '/100%/raft.ts:3:9'],
  ['at eval (eval at step (/raft.ts:1:2), <anonymous>:3:9)', ''],
])('the place of the frame %j', (frame, place) => {
  expect(thrownAt({ name: 'Error', message: '', stack: `Error\n    ${frame}` })).toBe(place);
});
