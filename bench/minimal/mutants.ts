/** The bugs that both simulators look for. Each is one edit of the repaired pure template. */
import type { Edit } from '../template-bugs.ts';

export const MUTANTS: Readonly<Record<string, Edit>> = {
  'votes-twice': [' && isFree;', ';'],
  'any-log-wins': [' && isUpToDate', ''],
  'longer-log-wins': ['request.lastLogTerm === lastTerm && ', ''],
  'ignores-length': [' && request.lastLogIndex >= state.log.length', ''],
  'needs-longer-log': ['lastLogIndex >= state.log.length', 'lastLogIndex > state.log.length'],
  'old-vote-counts': ['voteGranted && isCurrent', 'voteGranted'],
  'vote-counts-twice': ['if (!state.votes.includes(voter)) ', ''],
  'keeps-votes': ['  state.votes = [];\n', ''],
  'half-is-majority': ['servers.length > peers', 'servers.length >= peers'],
  'vote-unsaved': ['candidate;\n    saveTermAndVote(server);', 'candidate;'],
  'vote-unread': ['votedFor: disk.votedFor', 'votedFor: NONE'],
  'term-unsaved': ['null;\n  saveTermAndVote(server);', 'null;'],
  'sends-early': ['requires: state.lastWrite', 'requires: 0'],
  'counts-unwritten': ['state.log.length - pending', 'state.log.length'],
  'figure-8': ['if (termAt(state.log, index) !== state.term) return;', ''],
  'old-reply-counts': ["isCurrent && state.role === 'leader'", "state.role === 'leader'"],
  'obeys-old-leader': ['if (request.term < term) return reply(false, log.length + 1);', ''],
  'no-term-check': ['if (ownTerm !== prevLogTerm)', 'if (false)'],
  'always-truncates': [
    'if (firstNew >= 0) append(server, prevLogIndex + firstNew, entries.slice(firstNew));',
    'if (entries.length > 0) append(server, prevLogIndex, entries);',
  ],
  'commits-own-tip': ['leaderCommit, matchIndex)', 'leaderCommit, state.log.length)'],
  'acknowledges-tip': ['reply(true, matchIndex + 1)', 'reply(true, state.log.length + 1)'],
  'never-backs-up': ['else if (reply.nextIndex < nextIndex)', 'else if (false)'],
  'candidate-no-timer': [
    '  effects.push(electionTimer(config));\n  const lastLogIndex',
    '  const lastLogIndex',
  ],
  'deposed-no-timer': ["'heartbeat' }, electionTimer(config));", "'heartbeat' });"],
  'heartbeat-no-reset': ['leader;\n  effects.push(electionTimer(config));', 'leader;'],
};
