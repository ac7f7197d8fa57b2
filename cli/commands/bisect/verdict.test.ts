import { expect, test } from '@jest/globals';
import type { Peer } from '../../../contract/peer.ts';
import { modernRaft, raft } from '../../../raft/index.ts';
import { PLANTED_BUGS } from '../../../scenarios/bugs/index.ts';
import { readSchedule } from '../../../project/files/read-schedule.ts';
import { withClients } from '../../../scenarios/subject.ts';
import { runSchedule } from '../../../sim/run.ts';
import { fileOfBug } from '../../../test/marked-bugs.ts';
import { classifyCommit } from './bisect.ts';
import { withRenamedMessages } from '../../../test/peers/renamed.ts';
import { leading } from '../../../test/tier.ts';
import { ciTest } from '../../../test/tiered-test.ts';

function verdict(bug: string, given: Peer): string {
  const peer = withClients(given);
  const { file } = readSchedule(fileOfBug(bug));
  const { commit, because } = classifyCommit(peer, file, runSchedule(peer, file.schedule));
  return `${commit}: ${because}`;
}

test.each(leading(PLANTED_BUGS, 2, 6))(
  '$name is bad, and the Raft without it good',
  ({ name, peer }) => {
    expect(verdict(name, peer)).toMatch(/^bad/);
    expect(verdict(name, peer.options === undefined ? raft : modernRaft)).toMatch(/^good/);
  },
);

ciTest('a schedule of another protocol is inconclusive', () => {
  expect(verdict('pre-vote-counted', raft)).toMatch(/^skip: only 2 of 8 decisions apply/);
});

ciTest('a commit with other messages is judged by the adapted run', () => {
  const { peer } = PLANTED_BUGS.find(({ name }) => name === 'double-vote')!;
  expect(verdict('double-vote', withRenamedMessages(peer))).toMatch(/^bad/);
  expect(verdict('double-vote', modernRaft)).toMatch(/^good/);
});
