import { expect, test } from '@jest/globals';
import { topicOfField, variableNamed } from './raft-fields.ts';

test.each([
  ['timer', ['electionTimeoutMs', 'ticks', 'nextHeartbeat']],
  ['applied', ['lastApplied', 'log.applied']],
  ['votedFor', ['votedFor', 'vote_for', 'votedToWhom', 'hard.vote', 'voted']],
  ['commitIndex', ['commitIndex', 'log.committed']],
  ['progress', ['nextIndex', 'peers.match']],
  ['snapshot', ['lastIncludedTerm', 'log.offset', 'first_index', 'baseTerm']],
  ['log', ['log', 'entries', 'runtime.log', 'applier.entry', 'committer.log']],
  ['term', ['term', 'currentTerm', 'current_term']],
  ['role', ['state', 'isLeader', 'is_leader']],
  ['election', ['votes', 'leaderId']],
  [null, ['logger', 'terminated', 'stateMachine', 'started']],
])('the topic %s is that of the paths %j', (topic, paths) => {
  expect(paths.map(topicOfField)).toEqual(paths.map(() => topic));
});

test.each([
  ['votedFor', ['votedFor', '#voted_for', 'vote']],
  ['commitIndex', ['commit', 'commitLength', 'lastCommittedIndex']],
  ['progress', ['next', 'matchIndex', 'ackedLength']],
  ['log', ['log', 'raftLog', 'entries']],
  ['term', ['term', '_currentTerm']],
  ['role', ['role', 'nodeState']],
  [null, ['preVote', 'votes', 'leaderCommit', 'commits', 'mismatch', 'nextTick']],
  [null, ['backlog', 'logger', 'prevLogTerm', 'terms', 'hardState', 'stateMachine']],
])('the variable %s is that of the names %j', (variable, names) => {
  expect(names.map(variableNamed)).toEqual(names.map(() => variable));
});
