/**
 * Eight commits that keep the subjects correct. They are model-written, from the manual alone and
 * without sight of how a stored schedule is adapted. Do not tune them to a result.
 *
 * Each is applied after the bug, so a rename reaches the faulty code too. None removes a bug.
 */
import { all, replace, type Edit } from '../../tools/mutants/edits.ts';
import type { Patch } from './subjects.ts';

/** Replaces every match, of which there must be one at least. */
function everywhere(pattern: RegExp, replacement: string): Edit {
  return (source) => {
    if (source.search(pattern) < 0) throw new Error(`${pattern.source} does not occur`);
    return source.replaceAll(pattern, replacement);
  };
}

function rename(names: Readonly<Record<string, string>>): Edit {
  const pairs = Object.entries(names);
  return all(...pairs.map(([from, to]) => everywhere(new RegExp(`\\b${from}\\b`, 'g'), to)));
}

const before = (text: string, added: string): Edit => replace(text, `${added}\n${text}`);
const after = (text: string, added: string): Edit => replace(text, `${text}\n${added}`);

/** Messages, operations and their fields get other names. */
const renames: Patch = {
  'second.ts': rename({
    Vote: 'RequestVote',
    VoteReply: 'RequestVoteResponse',
    Append: 'AppendEntries',
    Appended: 'AppendAccepted',
    Rejected: 'AppendRejected',
    Install: 'InstallSnapshot',
    prevIndex: 'prevLogIndex',
    prevTerm: 'prevLogTerm',
    commit: 'leaderCommit',
    granted: 'voteGranted',
  }),
  'raft.ts': rename({
    RequestVote: 'VoteRequest',
    AppendEntries: 'AppendRequest',
    InstallSnapshot: 'SnapshotRequest',
    prevLogIndex: 'prevIndex',
    prevLogTerm: 'prevTerm',
    success: 'ok',
  }),
  'bank.ts': rename({ amount: 'cents' }),
  'model.ts': rename({ amount: 'cents' }),
};

/** An index and its term travel as one object, and each message names the protocol's version. */
const logIds: Patch = {
  'second.ts': all(
    replace('  lastIndex: number;\n  lastTerm: number;', '  last: LogId;'),
    replace('  prevIndex: number;\n  prevTerm: number;', '  prev: LogId;'),
    after('const NOBODY = 0;', 'type LogId = { index: number; term: number };'),
    everywhere(
      /(term: state\.term,\s+)lastIndex: lastIndex\(state\),\s+lastTerm: lastTerm\(state\)/g,
      '$1last: { index: lastIndex(state), term: lastTerm(state) }',
    ),
    replace('prevIndex, prevTerm, entries', 'prev: { index: prevIndex, term: prevTerm }, entries'),
    everywhere(/request\.(last|prev)Index/g, 'request.$1.index'),
    everywhere(/request\.(last|prev)Term/g, 'request.$1.term'),
    everywhere(/prevIndex(, \w+ \}: Append)/g, 'prev: { index: prevIndex }$1'),
    replace('to, message, requires', 'to, message: { version: 2, ...message }, requires'),
  ),
  'raft.ts': all(
    everywhere(/(last|prev)LogIndex: number;\s+readonly \w+: number;/g, '$1Log: LogId;'),
    after('export type ServerId = number;', 'type LogId = { index: number; term: number };'),
    everywhere(
      /\{ (last|prev)LogIndex, \w+LogTerm/g,
      '{ $1Log: { index: $1LogIndex, term: $1LogTerm }',
    ),
    replace(
      'lastLogIndex: this.lastIndex,\n      lastLogTerm: this.termAt(this.lastIndex),',
      'lastLog: { index: this.lastIndex, term: this.termAt(this.lastIndex) },',
    ),
    replace(
      'prevLogIndex,\n      prevLogTerm: this.termAt(prevLogIndex),',
      'prevLog: { index: prevLogIndex, term: this.termAt(prevLogIndex) },',
    ),
    // One bug has removed this use.
    (source) => source.replace('request.prevLogIndex', 'request.prevLog.index'),
    replace('transport.call(to, request)', 'transport.call(to, { version: 2, ...request })'),
    replace(
      'return reply;\n  }\n\n  private dispatch',
      'return { version: 2, ...reply };\n  }\n\n  private dispatch',
    ),
  ),
};

/** Elections wait longer, as after complaints about needless ones. */
const timeouts: Patch = {
  'second.ts': all(
    replace(
      "'election', electionTimeoutMinUs, electionTimeoutMaxUs",
      "'election', 2 * electionTimeoutMinUs, 3 * electionTimeoutMaxUs",
    ),
    replace('const periodUs = 2 *', 'const periodUs = 4 *'),
  ),
  'adapter.ts': all(
    replace('electionTimeoutMs: 300', 'electionTimeoutMs: 1000'),
    replace('heartbeatMs: 60', 'heartbeatMs: 100'),
  ),
};

/** A server asks whether it could win before it raises its term (dissertation §9.6). */
const preVote: Patch = {
  'second.ts': all(
    after('voteToken: 0,', 'preVotes: null,'),
    replace(
      'if (mayCampaign(server)) startElection(server);',
      'if (mayCampaign(server)) startPreVote(server);',
    ),
    after('state.leader = leader;', 'state.preVotes = null;'),
    before(
      'function startElection(',
      `function startPreVote(server) {
        const { config, state } = server;
        state.role = 'follower';
        state.preVotes = [];
        const term = state.term + 1;
        const request = { type: 'PreVote', term, lastIndex: lastIndex(state), lastTerm: lastTerm(state) };
        for (const id of state.configuration.voters) if (id !== config.id) send(server, id, request);
        countPreVote(server, config.id, term);
      }

      function onPreVote(server, from, request) {
        const { state } = server;
        if (isDisruptive(state, from)) return;
        const granted = request.term > state.term && isUpToDate(state, request);
        send(server, from, { type: 'PreVoteReply', term: granted ? request.term : state.term, granted });
      }

      function countPreVote(server, from, term) {
        const { state } = server;
        if (state.preVotes === null || term !== state.term + 1) return;
        state.preVotes = [...state.preVotes, from];
        if (!hasQuorum(state, (id) => state.preVotes.includes(id))) return;
        state.preVotes = null;
        startElection(server);
      }`,
    ),
    before(
      'if (message.term < state.term) {',
      `if (message.type === 'PreVote') return onPreVote(server, from, message);
      if (message.type === 'PreVoteReply' && message.granted) return countPreVote(server, from, message.term);`,
    ),
    before("case 'Outdated':", "case 'PreVoteReply':"),
    after('const { term } = message;', "if (message.type.startsWith('PreVote')) return null;"),
    after('const kinds = {', "PreVote: 'pre-vote request', PreVoteReply: 'pre-vote reply',"),
  ),
  'raft.ts': all(
    replace('void this.campaign()', 'void this.preVote()'),
    before(
      'this.observeTerm(request.term);',
      "if (request.type === 'PreVote') return this.onPreVote(request);",
    ),
    before(
      'private async campaign(',
      `private onPreVote({ term, lastLogIndex, lastLogTerm }) {
        const lastTerm = this.termAt(this.lastIndex);
        const isUpToDate = lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex >= this.lastIndex);
        return { term: this.term, success: term > this.term && isUpToDate };
      }

      private async preVote() {
        this.leader = null;
        this.resetElectionTimer();
        const { term, lastIndex } = this;
        const request = { type: 'PreVote', term: term + 1, lastLogIndex: lastIndex, lastLogTerm: this.termAt(lastIndex) };
        await this.lastWrite;
        let votes = 0;
        const count = () => {
          if (this.term === term && this.leader === null && this.isQuorum(++votes)) void this.campaign();
        };
        count();
        for (const id of this.options.others) void this.call(id, request).then((reply) => reply?.success && count());
      }`,
    ),
  ),
};

/** A leader collects proposals for 2 ms. The pure peer sends them together, and the class also writes them so. */
const batching: Patch = {
  'second.ts': all(
    after('voteToken: 0,', 'isFlushDue: false,'),
    replace(
      '{ id, index }];\n  replicateToIdle(server);',
      `{ id, index }];
      if (!state.isFlushDue) setTimer(server, 'flush', 2000, 2000);
      state.isFlushDue = true;`,
    ),
    before(
      "if (timer === 'heartbeat')",
      `if (timer === 'flush') {
        server.state.isFlushDue = false;
        if (server.state.role === 'leader') replicateToIdle(server);
        return;
      }`,
    ),
  ),
  'raft.ts': all(
    replace('await this.append(leadership, command)', 'await this.enqueue(leadership, command)'),
    replace('command: Command | null): Promise<number>', '...commands): Promise<number>'),
    replace('const index = this.lastIndex + 1;', 'const index = this.lastIndex + commands.length;'),
    replace(
      'index, [{ term: this.term, command }]',
      'this.lastIndex + 1, commands.map((command) => ({ term: this.term, command }))',
    ),
    before(
      '/** Adds an entry to the leader',
      `private enqueue(leadership, command) {
        leadership.batch ??= {
          commands: [],
          stored: new Promise((resolve) => setTimeout(resolve, 2)).then(() => {
            const { commands } = leadership.batch;
            leadership.batch = undefined;
            if (this.leadership !== leadership) throw new LeadershipLostError();
            return this.append(leadership, ...commands);
          }),
        };
        leadership.batch.commands.push(command);
        return leadership.batch.stored;
      }`,
    ),
  ),
};

/** A new term and the vote in it take one write instead of two. */
const fewerWrites: Patch = {
  'second.ts': after(
    'const { term, votedFor } = state;',
    `const at = effects.findIndex((it) => it.type === 'saveHardState' && it.token === state.token);
    if (at >= 0) return void (effects[at] = { ...effects[at], term, votedFor });`,
  ),
  'raft.ts': all(
    replace(
      'this.lastWrite = this.options.storage.saveState(term, votedFor);',
      `this.isDirty = true;
      }

      private flushState() {
        if (this.isDirty) this.lastWrite = this.options.storage.saveState(this.term, this.votedFor);
        this.isDirty = false;`,
    ),
    after('const reply = this.dispatch(from, request);', 'this.flushState();'),
    after('this.leader = from;', 'this.flushState();'),
    after('this.saveState(this.term + 1, this.options.id);', 'this.flushState();'),
    after('if (reply) this.observeTerm(reply.term);', 'this.flushState();'),
  ),
};

/** A leader announces a new commit index at once, instead of with its next heartbeat. */
const eagerCommits: Patch = {
  'second.ts': replace(
    'commitUpTo(server, index);',
    `const isNews = index > state.commitIndex;
    commitUpTo(server, index);
    for (const id of followers(server)) if (isNews && !progressOf(state, id).busy) replicateTo(server, id);`,
  ),
  'raft.ts': all(
    after('matchIndex: 0,', 'commitIndex: 0,'),
    after('follower.round = round;', 'follower.commitIndex = request.leaderCommit ?? 0;'),
    after('const isBehind =', 'follower.commitIndex < this.commitIndex ||'),
    before('const stored = [', 'const known = this.commitIndex;'),
    before(
      'for (const waiter of leadership.waiters) {',
      'if (this.commitIndex > known) this.wakeFollowers(leadership);',
    ),
  ),
};

/** The bank gains withdrawals, and its clients use them and one more account. */
const moreOperations: Patch = {
  'bank.ts': after(
    'next[account]! -= operation.amount;',
    "if (operation.type === 'withdraw') return [next, true];",
  ),
  'model.ts': all(
    replace("'carol'", "'carol', 'dave'"),
    replace('draw(1, 4)', 'draw(1, 5)'),
    before('if (choice === 1)', "if (choice === 2) return { type: 'withdraw', account, amount };"),
    after('held - amount };', "if (operation.type === 'withdraw') return [debited, true];"),
  ),
};

export const REFACTORINGS: Readonly<Record<string, Patch>> = {
  renames,
  'log-ids': logIds,
  timeouts,
  'pre-vote': preVote,
  batching,
  'fewer-writes': fewerWrites,
  'eager-commits': eagerCommits,
  'more-operations': moreOperations,
};
