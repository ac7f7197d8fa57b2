/**
 * Legal variants of the second Raft. Each is correct, though it may be slow or wasteful, so a run
 * that fails one is a false alarm.
 */
import { OF_SECOND } from '../designs.ts';
import { all, declare, redefine, remember, replace, type Edit } from '../edits.ts';

/** Scales the election timeouts and the heartbeat interval. */
function scaled(election: number, heartbeat: number): Edit {
  return redefine(
    'setTimer(server, timer, minUs, maxUs)',
    `const factor = timer === 'election' ? ${election} : ${heartbeat};
    original(server, timer, Math.ceil(minUs * factor), Math.ceil(maxUs * factor));`,
  );
}

/** Counts both timers down in ticks, of which there are `perTimeout` in the shortest election timeout. */
function ticking(perTimeout: number): Edit {
  const tickUs = `Math.ceil(server.config.electionTimeoutMinUs / ${perTimeout})`;
  const tick = `server.effects.push({ type: 'setTimer', timer: 'tick', minUs: ${tickUs}, maxUs: ${tickUs} });`;
  return all(
    declare("needs: ['chance']"),
    remember('election: 0, heartbeat: 0'),
    replace(
      "server.effects.push({ type: 'cancelTimer', timer: 'heartbeat' });",
      'state.heartbeat = 0;',
    ),
    replace(
      'return { state, effects: server.effects };',
      `${tick} return { state, effects: server.effects };`,
    ),
    redefine(
      'setTimer(server, timer, minUs, maxUs)',
      `const least = Math.max(1, Math.floor(minUs / ${tickUs}));
      server.state[timer] = timer === 'heartbeat' ? least : least + 2 + server.config.chance.below(least);`,
    ),
    redefine(
      'onTimer(server)',
      `${tick}
      for (const timer of ['heartbeat', 'election'])
        if (server.state[timer] > 0 && --server.state[timer] === 0) original(server, timer);`,
    ),
  );
}

/** Sends a snapshot in `count` chunks. The next one follows a reply if `isEager`, or else a heartbeat. */
function chunked(count: number, isEager: boolean): Edit {
  return all(
    remember("receiving: '', received: 0"),
    replace("Install: 'snapshot',", "Install: 'snapshot', Received: 'snapshot reply',"),
    redefine(
      'sendSnapshot(server, to)',
      `const { state } = server;
      const { sending, matchIndex } = progressOf(state, to);
      if (sending === undefined || sending.index <= matchIndex)
        updateProgress(state, to, { sending: state.snapshot, chunk: 0 });
      const { sending: whole, chunk } = progressOf(state, to);
      const snapshot = chunk === ${count - 1} ? whole : { index: whole.index };
      send(server, to, { type: 'Install', term: state.term, snapshot, chunk, round: state.round });
      updateProgress(state, to, { busy: true });`,
    ),
    redefine(
      'onInstall(server, from, request)',
      `const { state } = server;
      const { term, snapshot: { index }, chunk, round } = request;
      if (index <= state.commitIndex) return original(server, from, request);
      if (state.receiving !== term + '/' + index) [state.receiving, state.received] = [term + '/' + index, 0];
      if (chunk === state.received && ++state.received === ${count}) return original(server, from, request);
      followLeader(server, from);
      send(server, from, { type: 'Received', term, index, chunk, wanted: state.received, round });`,
    ),
    replace(
      'else onSuccess(server, from, reply.match);',
      `else if (reply.type !== 'Received') onSuccess(server, from, reply.match);
      else if (reply.index === progress.sending?.index && reply.chunk === progress.chunk) {
        updateProgress(state, from, { chunk: reply.wanted });
        ${isEager ? 'replicateTo(server, from);' : ''}
      }`,
    ),
  );
}

const batchesOf = (limit: number): Edit => replace('config.maxEntriesPerMessage', String(limit));
const stepBackByOne = redefine('indexToRetry(state, rejection)', 'return rejection.prevIndex;');
const onlyAtHeartbeats = all(
  redefine('replicateToIdle()', ''),
  replace('  replicateTo(server, from);', ''),
);
const noClaims = replace('  claims,\n', '');
const noKinds = replace('  kinds,\n', '');
const noProgress = replace("state.role === 'leader' ? state.progress : null", 'null');
const noInputs = replace("inputs: ['read', 'reconfigure'],", '');
const noAcknowledgements = all(
  replace("acknowledges: 'committed',", ''),
  redefine('accept(server, id, entry)', 'original(server, id, entry); server.state.calls = [];'),
);
const noDeclarations = all(noClaims, noKinds, noProgress, noInputs, noAcknowledgements);

/** The edit that makes each variant, by name. */
export const VARIANTS: Readonly<Record<string, Edit>> = {
  unchanged: all(),

  // Timers
  'timers-5x': scaled(5, 5),
  'timers-50x': scaled(50, 50),
  'elections-10x': scaled(10, 1),
  'timers-halved': scaled(0.5, 0.5),
  'fast-heartbeats': scaled(1, 0.2),
  'wide-timeouts': replace(
    "'election', electionTimeoutMinUs, electionTimeoutMaxUs",
    "'election', electionTimeoutMinUs, 20 * electionTimeoutMaxUs",
  ),
  'fixed-timeouts': all(
    redefine('resetElectionTimer(server)', "setTimer(server, 'election', 1_000_000, 2_000_000);"),
    redefine('scheduleQuorumCheck(server)', "setTimer(server, 'election', 4_000_000, 4_000_000);"),
    redefine('scheduleHeartbeat(server)', "setTimer(server, 'heartbeat', 100_000, 100_000);"),
  ),
  'election-backoff': all(
    remember('attempts: 0'),
    redefine('startElection(server)', 'server.state.attempts++; original(server);'),
    redefine(
      'followLeader(server, leader)',
      'server.state.attempts = 0; original(server, leader);',
    ),
    redefine(
      'resetElectionTimer(server)',
      `const { electionTimeoutMinUs, electionTimeoutMaxUs } = server.config;
      const factor = 1 << Math.min(server.state.attempts, 4);
      setTimer(server, 'election', factor * electionTimeoutMinUs, factor * electionTimeoutMaxUs);`,
    ),
  ),
  ticks: ticking(10),
  'slow-ticks': all(ticking(5), scaled(8, 8)),

  // Elections
  'always-noop': replace('if (config.noopOnElection)', ''),
  'noop-on-demand': replace('if (config.noopOnElection)', 'if (false)'),
  'silent-vote-refusals': replace(
    "send(server, from, { type: 'VoteReply', term: state.term, granted });",
    "if (granted) send(server, from, { type: 'VoteReply', term: state.term, granted });",
  ),
  'sticky-leader': redefine('isDisruptive(state)', 'return state.leader !== NOBODY;'),
  'rare-quorum-checks': replace('const periodUs = 2 *', 'const periodUs = 10 *'),

  // Replication
  'one-entry-per-message': batchesOf(1),
  'unlimited-batches': batchesOf(Infinity),
  'only-at-heartbeats': onlyAtHeartbeats,
  'one-entry-per-heartbeat': all(onlyAtHeartbeats, batchesOf(1)),
  'step-back-by-one': stepBackByOne,
  'step-back-per-heartbeat': all(stepBackByOne, onlyAtHeartbeats),
  'step-back-to-start': redefine('indexToRetry()', 'return 1;'),
  'hint-without-term': redefine(
    'indexToRetry(state, rejection)',
    'return rejection.conflictIndex;',
  ),
  pipelining: all(
    replace(
      'if (entries.length > 0) updateProgress(state, to, { busy: true });',
      `if (progressOf(state, to).streams) updateProgress(state, to, { nextIndex: prevIndex + entries.length + 1 });
      else if (entries.length > 0) updateProgress(state, to, { busy: true });`,
    ),
    replace(
      'nextIndex: match + 1,',
      'nextIndex: Math.max(match + 1, progressOf(server.state, from).nextIndex), streams: true,',
    ),
    replace(
      'rejection.prevIndex !== nextIndex - 1',
      '(!progressOf(state, from).streams && rejection.prevIndex !== nextIndex - 1)',
    ),
    replace('{ nextIndex: retry }', '{ nextIndex: retry, streams: false }'),
  ),
  'broadcast-each-commit': redefine(
    'advanceCommit(server)',
    `const before = server.state.commitIndex;
    original(server);
    if (server.state.role === 'leader' && server.state.commitIndex > before) broadcast(server);`,
  ),
  'commit-at-heartbeats': all(
    redefine('advanceCommit(server, isDue)', 'if (isDue) original(server);'),
    redefine(
      'onHeartbeat(server)',
      'original(server); advanceCommit(server, true); releaseReads(server);',
    ),
  ),
  'apply-one-by-one': redefine(
    'commitUpTo(server, index)',
    'while (server.state.commitIndex < index) original(server, server.state.commitIndex + 1);',
  ),

  // The disk and snapshots
  'send-while-writing': replace(
    'requires: state.token',
    "requires: message.type === 'Append' ? state.voteToken : state.token",
  ),
  'one-write-per-entry': redefine(
    'writeEntries(server, after, entries)',
    'entries.forEach((entry, i) => original(server, after + i, [entry]));',
  ),
  'save-at-each-append': redefine(
    'followLeader(server, leader)',
    'original(server, leader); saveTermAndVote(server);',
  ),
  'never-compacts': redefine('compact()', ''),
  'compacts-rarely': redefine(
    'compact(server, index, data)',
    'if (index >= server.state.snapshot.index + 20) original(server, index, data);',
  ),
  'snapshot-in-chunks': chunked(8, true),
  'one-chunk-per-heartbeat': chunked(30, false),

  // Requests
  'reads-at-heartbeats': replace(
    'ensureOwnEntry(server);\n  broadcast(server);',
    'ensureOwnEntry(server);',
  ),
  'refuses-early-reads': redefine(
    'onRead(server, id)',
    `if (server.state.role !== 'leader' || hasCommittedInTerm(server.state)) return original(server, id);
    ensureOwnEntry(server);
    refuse(server, id);`,
  ),
  'no-leader-hints': replace('id, leader: state.leader', 'id, leader: NOBODY'),
  'limits-open-calls': redefine(
    'onPropose(server, id, command)',
    `if (server.state.calls.filter((call) => call.id !== id).length < 2) original(server, id, command);
    else refuse(server, id);`,
  ),
  'never-removes-itself': redefine(
    'isSingleChange(state, voters)',
    'return voters.includes(state.leader) && original(state, voters);',
  ),

  // Values and declarations
  'maps-and-sets': all(
    replace('state.votes = [];', 'state.votes = new Set();'),
    replace('[...state.votes, from]', 'new Set(state.votes).add(from)'),
    replace('state.votes.includes(id)', 'state.votes.has(id)'),
    replace('progress: [],', 'progress: new Map(),'),
    replace('state.progress = [];', 'state.progress = new Map();'),
    replace('state.progress[id]', 'state.progress.get(id)'),
    replace('state.progress.with(', 'new Map(state.progress).set('),
    replace('? state.progress :', '? [...state.progress.values()] :'),
    redefine(
      'trackMembers(server)',
      'original(server); server.state.progress = new Map(server.state.progress.entries());',
    ),
  ),
  ...Object.fromEntries(
    Object.entries(OF_SECOND).map(([name, pairs]) => [
      name,
      all(...pairs.map((pair) => replace(...pair))),
    ]),
  ),
  'no-claims': noClaims,
  'no-kinds': noKinds,
  'no-progress': noProgress,
  'no-acknowledgements': noAcknowledgements,
  'no-declarations': noDeclarations,
  'slow-and-undeclared': all(
    noDeclarations,
    stepBackByOne,
    onlyAtHeartbeats,
    batchesOf(1),
    scaled(3, 3),
  ),
};
