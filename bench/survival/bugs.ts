/** The planted bugs of each subject. Do not choose or drop one by how its regression fares. */
import { replace } from '../../tools/mutants/edits.ts';
import type { Patch, Subject } from './subjects.ts';

const inPure = (text: string, bug: string): Patch => ({ 'second.ts': replace(text, bug) });
const inClass = (text: string, bug: string): Patch => ({ 'raft.ts': replace(text, bug) });
const inBank = (text: string, bug: string): Patch => ({ 'bank.ts': replace(text, bug) });

export const BUGS: Readonly<Record<Subject, Readonly<Record<string, Patch>>>> = {
  pure: {
    'vote-not-saved': inPure('votedFor = from;\n    saveTermAndVote(server);', 'votedFor = from;'),
    'longer-log-wins': inPure(
      'if (request.lastTerm !== lastTerm(state)) return request.lastTerm > lastTerm(state);',
      '',
    ),
    'commits-older-term': inPure('if (termAt(state, index) !== state.term) return;', ''),
    'truncates-always': inPure(
      'if (known >= 0) writeEntries(server, prevIndex + known, entries.slice(known));',
      'if (prevIndex >= server.state.snapshot.index) writeEntries(server, prevIndex, entries);\n' +
        '  else if (known >= 0) writeEntries(server, prevIndex + known, entries.slice(known));',
    ),
    'configuration-not-loaded': inPure(
      'refreshConfiguration(state);\n  resetElectionTimer(server);',
      'resetElectionTimer(server);',
    ),
    'acknowledges-before-write': inPure(
      'requires: state.token',
      "requires: message.type === 'Appended' ? 0 : state.token",
    ),
    'read-before-own-commit': inPure('if (!hasCommittedInTerm(state)) return;', ''),
    'stale-snapshot-installed': inPure(
      'snapshot.index > server.state.commitIndex',
      'snapshot.index > server.state.snapshot.index',
    ),
    'overlapping-changes': inPure(
      'isChanging(state) || !hasCommittedInTerm(state)',
      '!hasCommittedInTerm(state)',
    ),
    'snapshot-reply-ignored': inPure(
      'else onSuccess(server, from, reply.match);',
      "else if (reply.type === 'Appended') onSuccess(server, from, reply.match);",
    ),
  },
  class: {
    'replies-before-write': inClass('await this.lastWrite;\n    return reply;', 'return reply;'),
    'vote-not-loaded': inClass('this.votedFor = votedFor;\n    this.log =', 'this.log ='),
    'old-votes-counted': inClass(' || this.term !== request.term', ''),
    'previous-term-not-compared': inClass('!this.holds(prevLogIndex, prevLogTerm)', 'false'),
    'match-from-own-log': inClass(
      'request.prevLogIndex + request.entries.length',
      'leadership.storedIndex',
    ),
    'unconfirmed-read': inClass('++leadership.round', 'leadership.round'),
    'snapshot-keeps-conflict': inClass(
      'this.holds(snapshot.index, snapshot.term) ? this.entriesAfter(snapshot.index) : []',
      'this.entriesAfter(snapshot.index)',
    ),
    'deposed-leader-has-no-timer': inClass(
      'this.leadership = null;\n      this.resetElectionTimer();',
      'this.leadership = null;',
    ),
  },
  service: {
    'answers-not-captured': inBank('=> ({ balances, answers })', '=> ({ balances, answers: {} })'),
    'refusal-not-kept': inBank('bank.answers[key] !== undefined', 'bank.answers[key]'),
    'self-transfer-mints': inBank(
      'next[operation.to]! += operation.amount',
      'next[operation.to] = balances[operation.to]! + operation.amount',
    ),
    'cannot-empty-account': inBank('! < operation.amount', '! <= operation.amount'),
  },
};
