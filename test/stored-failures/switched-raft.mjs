/** The Raft of the pure template, with switches for bugs and for harmless edits. `make` takes their names. */
const NONE = 0;

function init(on, config, disk) {
  const state = {
    role: 'follower',
    term: disk.term,
    votedFor: disk.votedFor,
    leader: NONE,
    log: disk.entries,
    commitIndex: 0,
    lastApplied: 0,
    votes: [],
    preVotes: null,
    progress: null,
    lastWrite: 0,
  };
  return { state, effects: [electionTimer({ config, on })] };
}

function step(on, config, before, input) {
  const server = { on, config, state: { ...before }, effects: [] };
  switch (input.type) {
    case 'timer':
      if (input.timer === 'election') (on.prevote ? poll : campaign)(server);
      else heartbeat(server);
      break;
    case 'message':
      receive(server, input.from, input.message);
      break;
    case 'propose':
      propose(server, input.id, input.command);
      break;
    case 'persisted':
      countOwnWrite(server, input.token);
      break;
    case 'applied':
      server.state.lastApplied = input.index;
      break;
    case 'snapshot':
      break;
  }
  return { state: server.state, effects: server.effects };
}

function receive(server, from, message) {
  const { state, on } = server;
  if (message.term > state.term) stepDown(server, message.term);
  const isCurrent = message.term === state.term;
  switch (message.type) {
    case 'PreVote':
      send(server, from, {
        type: 'PreVoteReply',
        term: state.term,
        voteGranted: isCurrent && isUpToDate(server, message),
      });
      break;
    case 'PreVoteReply':
      if (message.voteGranted && isCurrent && state.preVotes) countPreVote(server, from);
      break;
    case 'RequestVote':
      vote(server, from, message);
      break;
    case 'RequestVoteReply':
      if (
        message.voteGranted &&
        (isCurrent ||
          on.oldVote ||
          (on.voteOfLogTerm && message.term === termAt(state.log, state.log.length))) &&
        state.role === 'candidate'
      )
        countVote(server, from);
      break;
    case 'Append':
    case 'AppendEntries':
      follow(server, from, message);
      break;
    case 'AppendEntriesReply':
      if (
        (isCurrent ||
          on.oldReply ||
          (on.oldReplyFits &&
            message.success &&
            termAt(state.log, message.nextIndex - 1) === state.term)) &&
        state.role === 'leader'
      )
        trackFollower(server, from, message);
      break;
  }
}

function stepDown(server, term) {
  const { state, effects } = server;
  if (state.role === 'leader') {
    effects.push({ type: 'cancelTimer', timer: 'heartbeat' }, electionTimer(server));
  }
  state.role = 'follower';
  state.term = term;
  state.votedFor = NONE;
  state.leader = NONE;
  state.progress = null;
  state.preVotes = null;
  saveTermAndVote(server);
}

function poll(server) {
  const { config, state, effects } = server;
  state.preVotes = [];
  effects.push(electionTimer(server));
  const last = { lastLogIndex: state.log.length, lastLogTerm: termAt(state.log, state.log.length) };
  for (const to of others(config)) send(server, to, { type: 'PreVote', term: state.term, ...last });
  countPreVote(server, config.id);
}

function countPreVote(server, voter) {
  const { config, state } = server;
  if (!state.preVotes.includes(voter)) state.preVotes = [...state.preVotes, voter];
  if (isMajority(config, state.preVotes)) campaign(server);
}

function isUpToDate({ state: { log }, on }, { lastLogTerm, lastLogIndex }) {
  const lastTerm = termAt(log, log.length);
  if (on.lengthOnly) return lastLogIndex >= log.length;
  return (
    lastLogTerm > lastTerm ||
    ((on.termOrLength || lastLogTerm === lastTerm) && lastLogIndex >= log.length)
  );
}

function campaign(server) {
  const { config, state, effects } = server;
  state.role = 'candidate';
  state.term += 1;
  state.votedFor = config.id;
  state.leader = NONE;
  if (!server.on.votesKept) state.votes = [];
  state.preVotes = null;
  saveTermAndVote(server);
  effects.push(electionTimer(server));
  const lastLogIndex = state.log.length;
  const lastLogTerm = termAt(state.log, lastLogIndex);
  for (const to of others(config)) {
    send(server, to, { type: 'RequestVote', term: state.term, lastLogIndex, lastLogTerm });
  }
}

function vote(server, candidate, request) {
  const { state, effects } = server;
  const isFree =
    server.on.doubleVote ||
    (server.on.betterLog && request.lastLogTerm > termAt(state.log, state.log.length)) ||
    state.votedFor === NONE ||
    state.votedFor === candidate;
  const voteGranted = request.term === state.term && isUpToDate(server, request) && isFree;
  if (voteGranted) {
    state.votedFor = candidate;
    if (!server.on.voteUnsaved) saveTermAndVote(server);
    effects.push(electionTimer(server));
  }
  send(server, candidate, { type: 'RequestVoteReply', term: state.term, voteGranted });
}

function countVote(server, voter) {
  const { config, state } = server;
  if (!state.votes.includes(voter) || (server.on.votesCounted && voter !== config.id))
    state.votes = [...state.votes, voter];
  if (isMajority(config, state.votes)) becomeLeader(server);
}

function becomeLeader(server) {
  const { config, state, effects } = server;
  state.role = 'leader';
  state.preVotes = null;
  state.leader = config.id;
  const nextIndex = state.log.length + 1;
  state.progress = [null, ...config.peers.map(() => ({ matchIndex: 0, nextIndex }))];
  effects.push({ type: 'cancelTimer', timer: 'election' });
  if (server.on.noop) append(server, state.log.length, [{ term: state.term, kind: 'noop' }]);
  heartbeat(server);
}

function propose(server, id, command) {
  const { config, state, effects } = server;
  if (state.role !== 'leader') {
    effects.push({ type: 'requestDropped', id, leader: state.leader });
    return;
  }
  append(server, state.log.length, [{ term: state.term, command }]);
  effects.push({ type: 'proposalAccepted', id, index: state.log.length, term: state.term });
  if (!server.on.batch) for (const to of others(config)) replicate(server, to);
}

function heartbeat(server) {
  const { config, effects } = server;
  const { heartbeatUs } = config;
  effects.push({ type: 'setTimer', timer: 'heartbeat', minUs: heartbeatUs, maxUs: heartbeatUs });
  for (const to of others(config)) replicate(server, to);
}

function replicate(server, to) {
  const { config, state } = server;
  const prevLogIndex = progressOf(state, to).nextIndex - 1;
  send(server, to, {
    type: server.on.rename ? 'Append' : 'AppendEntries',
    ...(server.on.field && { leaderId: config.id }),
    term: state.term,
    prevLogIndex,
    prevLogTerm: termAt(state.log, prevLogIndex),
    entries: state.log.slice(prevLogIndex, prevLogIndex + config.maxEntriesPerMessage),
    leaderCommit: state.commitIndex,
  });
}

function follow(server, leader, request) {
  const { state, effects } = server;
  const { term, log } = state;
  const { prevLogIndex, prevLogTerm, entries } = request;
  const reply = (success, nextIndex) =>
    send(server, leader, { type: 'AppendEntriesReply', term, success, nextIndex });
  if (request.term < term) return reply(false, log.length + 1);
  const { on } = server;
  if (on.voteCleared && state.role === 'candidate') state.votedFor = NONE;
  state.role = 'follower';
  state.preVotes = null;
  state.leader = leader;
  effects.push(electionTimer(server));
  if (prevLogIndex > log.length) return reply(false, log.length + 1);
  const ownTerm = termAt(log, prevLogIndex);
  if (ownTerm !== prevLogTerm && on.badHint) return reply(false, log.length + 1);
  if (
    ownTerm !== prevLogTerm &&
    !(on.uncheckedBeat && entries.length === 0) &&
    !(on.newerPrev && ownTerm > prevLogTerm)
  )
    return reply(false, log.findIndex((it) => it.term === ownTerm) + 1);
  const firstNew = entries.findIndex((it, i) =>
    (on.firstOnly && i > 0) || (on.firstThree && i > 2)
      ? prevLogIndex + i >= log.length
      : on.newerKept
        ? it.term > termAt(log, prevLogIndex + 1 + i)
        : on.truncates || it.term !== termAt(log, prevLogIndex + 1 + i),
  );
  if (on.spins && firstNew > 2 && prevLogIndex + firstNew < log.length) for (;;);
  if (firstNew >= 0) append(server, prevLogIndex + firstNew, entries.slice(firstNew));
  const matchIndex = prevLogIndex + entries.length;
  commit(
    server,
    Math.min(
      request.leaderCommit,
      on.commitToEnd || (on.commitPastBatch && entries.length > 0) ? state.log.length : matchIndex,
    ),
  );
  return reply(true, matchIndex + 1);
}

function trackFollower(server, from, reply) {
  const { state } = server;
  const { matchIndex, nextIndex } = progressOf(state, from);
  if (reply.success) recordMatch(server, from, reply.nextIndex - 1);
  else if (reply.nextIndex < nextIndex) {
    setProgress(state, from, { matchIndex, nextIndex: Math.max(reply.nextIndex, matchIndex + 1) });
  }
  const next = progressOf(state, from).nextIndex;
  if (next !== nextIndex && next <= state.log.length) replicate(server, from);
}

function recordMatch(server, id, matchIndex) {
  const { config, state } = server;
  if (matchIndex <= progressOf(state, id).matchIndex) return;
  setProgress(state, id, { matchIndex, nextIndex: matchIndex + 1 });
  for (let index = matchIndex; index > state.commitIndex; index--) {
    if (
      termAt(state.log, server.on.termOfMatch ? matchIndex : index) !== state.term &&
      !server.on.figure8
    )
      return;
    const holders = config.peers.filter((peer) => progressOf(state, peer).matchIndex >= index);
    if (
      !isMajority(config, holders) &&
      !(server.on.halfQuorum && 2 * holders.length === config.peers.length)
    )
      continue;
    commit(server, index);
    if (server.on.beat) heartbeat(server);
  }
}

function commit({ state, effects }, index) {
  if (index <= state.commitIndex) return;
  const entries = state.log.slice(state.commitIndex, index);
  effects.push({ type: 'apply', first: state.commitIndex + 1, entries });
  state.commitIndex = index;
}

function saveTermAndVote({ state, effects }) {
  const { term, votedFor } = state;
  effects.push({ type: 'saveHardState', token: ++state.lastWrite, term, votedFor });
}

function append({ state, effects }, after, entries) {
  state.log = state.log.slice(0, after).concat(entries);
  effects.push({ type: 'appendEntries', token: ++state.lastWrite, after, entries });
}

function send({ state, effects }, to, message) {
  effects.push({ type: 'send', to, message, requires: state.lastWrite });
}

function countOwnWrite(server, token) {
  const { config, state } = server;
  const pending = state.lastWrite - token;
  if (state.role === 'candidate' && pending === 0) countVote(server, config.id);
  else if (state.role === 'leader')
    recordMatch(server, config.id, state.log.length - (server.on.ownUnwritten ? 0 : pending));
}

function termAt(log, index) {
  return log[index - 1]?.term ?? 0;
}

function progressOf(leader, id) {
  return leader.progress[id];
}

function setProgress(leader, id, progress) {
  leader.progress = leader.progress.map((old, peer) => (peer === id ? progress : old));
}

function others({ id, peers }) {
  return peers.filter((peer) => peer !== id);
}

function isMajority({ peers }, servers) {
  return 2 * servers.length > peers.length;
}

function electionTimer({ config, on }) {
  const { electionTimeoutMinUs: minUs, electionTimeoutMaxUs: maxUs } = config;
  return { type: 'setTimer', timer: 'election', minUs, maxUs: on.timeout ? maxUs + 5e4 : maxUs };
}

const BUGS =
  'doubleVote oldVote oldReply figure8 commitToEnd truncates lengthOnly termOrLength voteUnsaved ownUnwritten votesCounted votesKept uncheckedBeat voteCleared halfQuorum firstOnly badHint commitPastBatch termOfMatch oldReplyFits firstThree betterLog newerPrev voteOfLogTerm newerKept'.split(
    ' ',
  );
const EDITS = 'rename beat prevote noop timeout field batch'.split(' ');
const make = (words) =>
  build(
    Object.fromEntries(
      [...BUGS, ...EDITS, 'spins'].map((it) => [it, words.split(' ').includes(it)]),
    ),
  );
const build = (on) => ({
  name: 'my-raft',
  init: (config, disk) => init(on, config, disk),
  step: (config, state, input) => step(on, config, state, input),
  // The invariants read this after every step, and `{ ...state }` would slow down the whole run.
  view({ role, term, votedFor, leader, log, commitIndex, lastApplied, progress }) {
    return { role, term, votedFor, leader, log: logView(log), commitIndex, lastApplied, progress };
  },
  kinds: {
    RequestVote: 'vote request',
    RequestVoteReply: 'vote reply',
    [on.rename ? 'Append' : 'AppendEntries']: 'append',
    AppendEntriesReply: 'append reply',
    ...(on.prevote && { PreVote: 'pre-vote request', PreVoteReply: 'pre-vote reply' }),
  },
  // What a message claims about its sender must be on disk before the message is sent.
  claims(message, from, to) {
    const { term } = message;
    switch (message.type) {
      case 'PreVote':
      case 'PreVoteReply':
        return null;
      case 'RequestVote':
        return { term, vote: from };
      case 'RequestVoteReply':
        return message.voteGranted ? { term, vote: to } : { term };
      case 'Append':
      case 'AppendEntries':
        return { term };
      case 'AppendEntriesReply':
        return message.success ? { term, match: message.nextIndex - 1 } : { term };
    }
  },
  // Reports print this line instead of all the fields.
  describe(message) {
    const head = `${message.type} t${message.term}`;
    switch (message.type) {
      case 'PreVote':
      case 'RequestVote':
        return `${head} last ${message.lastLogIndex}/${message.lastLogTerm}`;
      case 'PreVoteReply':
      case 'RequestVoteReply':
        return `${head} ${message.voteGranted ? 'granted' : 'denied'}`;
      case 'Append':
      case 'AppendEntries':
        return `${head} prev ${message.prevLogIndex}/${message.prevLogTerm} +${message.entries.length} commit ${message.leaderCommit}${on.field ? ` by ${message.leaderId}` : ''}`;
      case 'AppendEntriesReply':
        return `${head} ${message.success ? 'ok' : 'rejected'} next ${message.nextIndex}`;
    }
  },
});

function logView(log) {
  const lastIndex = log.length;
  const lastTerm = termAt(log, lastIndex);
  return { snapshotIndex: 0, snapshotTerm: 0, lastIndex, lastTerm, entryAt: (i) => log[i - 1] };
}
export { BUGS, EDITS, make };
