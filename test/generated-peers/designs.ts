/** Designs of the second Raft that wrap its functions, so that they combine with its variants. */
import { OF_PURE_TEMPLATE, type Replacement } from '../../tools/mutants/designs.ts';
import { all, declare, redefine, remember, replace, type Edit } from '../../tools/mutants/edits.ts';
import { VARIANTS } from '../../tools/mutants/second/variants.ts';

/** Runs `code` at the end of each start. */
const atStart = (code: string): Edit =>
  redefine(
    'init(config, durable)',
    `const { state, effects } = original(config, durable);
    const server = { config, state, effects };
    ${code}
    return { state, effects: server.effects };`,
  );

/** Redefines a function whose first parameter is the server, and names the server's members. */
const around = (signature: string, code: string): Edit =>
  redefine(signature, `const { config, state, effects } = server;\n${code}`);

const afterStep = (code: string): Edit =>
  around('handle(server, input)', `original(server, input);\n${code}`);
const afterBoth = (code: string): Edit => all(atStart(code), afterStep(code));
const addKinds = (kinds: string): Edit => replace('const kinds = {', `const kinds = { ${kinds},`);

/**
 * A step that writes returns only its writes. Its state, its other effects and all later inputs
 * wait for `persisted`. A waiting timer lapses if it is set again, and a retry if it is answered.
 */
const storesFirst = all(
  remember('next: null, inbox: []'),
  redefine(
    'step(config, before, input)',
    `let { next, inbox, ...state } = before;
      const effects = [];
      const adopt = (result) => {
        [state, next] = [result.state, null];
        effects.push(...result.effects);
        for (const { type, timer, id } of result.effects) {
          if (type === 'stop') inbox = [];
          else if (timer !== undefined) inbox = inbox.filter((it) => it.timer !== timer);
          else if (id !== undefined && type !== 'callReturned') inbox = inbox.filter((it) => it.id !== id);
        }
      };
      inbox = input.type === 'persisted' ? [input, ...inbox] : [...inbox, input];
      if (input.type === 'persisted' && input.token === next?.state.token) adopt(next);
      while (next === null && inbox.length > 0) {
        const result = original(config, state, inbox.shift());
        effects.push(...result.effects.filter((it) => it.token > 0));
        if (result.state.token === state.token) adopt(result);
        else next = { ...result, effects: result.effects.filter((it) => !it.token) };
      }
      return { state: { ...state, next, inbox }, effects };`,
  ),
);

const inBlob = all(
  redefine(
    'init(config, durable)',
    `const stored = { ...durable, ...durable.blobs?.raft };
    const result = original(config, stored);
    if (stored.snapshot?.index > 0) result.effects.unshift({ type: 'applySnapshot', snapshot: stored.snapshot });
    return result;`,
  ),
  afterBoth(
    `const { term, votedFor, snapshot, entries, commitIndex, trailing = [] } = state;
    const data = { term, votedFor, snapshot, entries, commitIndex, trailing };
    server.effects = server.effects.map((it) =>
      it.token > 0 && it.type !== 'saveBlob' ? { type: 'saveBlob', token: it.token, key: 'raft', data } : it);`,
  ),
);

/** A design that has the name of a `design` or a `storage` of the contract is declared as such. */
export const DESIGNS: Readonly<Record<string, Edit>> = {
  // With slow timers, clients retry faster than this variant replicates. If it appended every retry,
  // its backlog would grow without bound, so a retry joins the entry that is not committed yet.
  'only-at-heartbeats': all(
    VARIANTS['only-at-heartbeats']!,
    remember('accepted: []'),
    around(
      'accept(server, id, entry)',
      `state.accepted = state.accepted.filter((it) => it.term === state.term && it.index > state.commitIndex);
      const earlier = state.accepted.find((it) => it.id === id);
      if (earlier !== undefined) return effects.push({ type: 'proposalAccepted', ...earlier });
      original(server, id, entry);
      state.accepted.push({ id, index: lastIndex(state), term: state.term });`,
    ),
  ),

  'pre-candidates': all(
    VARIANTS['sticky-leader']!,
    declare('stableLeader: true'),
    remember('polled: null, poll: 0'),
    addKinds("Poll: 'pre-vote request', PollReply: 'pre-vote reply'"),
    replace('role: state.role,', 'role: state.role, preCandidate: state.polled !== null,'),
    replace(
      'if (mayCampaign(server)) startElection(server);',
      `if (!mayCampaign(server)) return;
      const { config, state } = server;
      Object.assign(state, { role: 'follower', polled: [config.id], poll: state.poll + 1 });
      const request = { type: 'Poll', term: state.term, poll: state.poll, lastIndex: lastIndex(state), lastTerm: lastTerm(state) };
      for (const id of state.configuration.voters) if (id !== config.id) send(server, id, request);`,
    ),
    around('becomeFollower(server, leader)', 'state.polled = null; original(server, leader);'),
    around(
      'onMessage(server, from, message)',
      `const { type, term, poll } = message;
      if (type === 'Poll') {
        const granted = state.leader === NOBODY && term >= state.term && isUpToDate(state, message);
        send(server, from, { type: 'PollReply', term: state.term, poll, granted });
      } else if (type !== 'PollReply') original(server, from, message);
      else if (term > state.term) adoptTerm(server, term);
      else if (message.granted && poll === state.poll) state.polled &&= [...state.polled, from];`,
    ),
    afterStep(
      'if (hasQuorum(state, (id) => state.polled?.includes(id))) { state.polled = null; startElection(server); }',
    ),
  ),

  // The stored vote no longer tells whom the server has answered, so it repeats no grant.
  'vote-for-winner': all(
    replace(' || state.votedFor === from', ''),
    around(
      'followLeader(server, leader)',
      `original(server, leader);
      if (state.votedFor !== leader) { state.votedFor = leader; saveTermAndVote(server); }`,
    ),
  ),

  // A leader with a backlog ignores what is forwarded to it.
  'forwarded-proposals': all(
    addKinds('Forward: null'),
    around(
      'onPropose(server, id, command)',
      `if (state.role === 'leader' || state.leader === NOBODY) return original(server, id, command);
      send(server, state.leader, { type: 'Forward', term: state.term, command });
      effects.push({ type: 'proposalForwarded', id, leader: state.leader });
      if (second.acknowledges) effects.push({ type: 'callReturned', id, outcome: 'unknown' });`,
    ),
    around(
      'onMessage(server, from, message)',
      `if (message.type !== 'Forward') return original(server, from, message);
      if (state.role !== 'leader' || lastIndex(state) > state.commitIndex + 10) return;
      appendOwn(server, { term: state.term, command: message.command });
      replicateToIdle(server);`,
    ),
  ),

  'requested-snapshots': all(
    around(
      'compact(server, index, data)',
      'if (state.hasAsked) original(server, index, data); state.hasAsked = false;',
    ),
    afterStep(
      `if (state.hasAsked || state.lastApplied < state.snapshot.index + 5) return;
      state.hasAsked = true;
      effects.push({ type: 'requestSnapshot' });`,
    ),
  ),

  // The view shows the kept entries, of which the first gives only its term.
  'trailing-entries': all(
    remember('trailing: durable.trailing ?? []'),
    replace("type: 'saveSnapshot',", "type: 'saveSnapshot', keep: 4,"),
    replace(
      'state.entries = agrees',
      `state.trailing = agrees ? [...state.trailing, ...entriesBetween(state, state.snapshot.index, snapshot.index)].slice(-4) : [];
      state.entries = agrees`,
    ),
    redefine(
      'view(state)',
      `const [first, ...rest] = state.trailing;
      if (first === undefined) return original(state);
      const snapshot = { index: state.snapshot.index - rest.length, term: first.term };
      return original({ ...state, snapshot, entries: rest.concat(state.entries) });`,
    ),
  ),

  // A leader holds a change until the new voter has caught up, or falls silent (dissertation §4.2.1).
  'catches-up-first': all(
    remember('joining: null'),
    around(
      'followers(server)',
      'return state.joining ? [...new Set([...original(server), state.joining.voter])] : original(server);',
    ),
    around(
      'accept(server, id, entry, isReady)',
      `const voter = entry.configuration?.voters.find((each) => !isVoter(state, each));
      if (isReady || voter === undefined) return original(server, id, entry);
      state.joining = { id, entry, voter, index: lastIndex(state) };
      trackMembers(server);
      replicateToIdle(server);`,
    ),
    around(
      'onReconfigure(server, id, configuration)',
      `if (state.joining === null) original(server, id, configuration);
      else if (state.joining.id !== id) refuse(server, id);`,
    ),
    around(
      'checkQuorum(server)',
      `state.joining &&= { ...state.joining, isSilent: !progressOf(state, state.joining.voter).active };
      original(server);`,
    ),
    // A removed server that keeps campaigning would depose each leader that waits for it.
    around(
      'onMessage(server, from, message)',
      `if (from !== state.joining?.voter || message.term <= state.term) original(server, from, message);
      else state.joining = { ...state.joining, index: 0 };`,
    ),
    afterStep(
      `if (state.joining === null) return;
      const { id, entry, voter, index, isSilent } = state.joining;
      const givesUp = isSilent || state.role !== 'leader';
      if (!givesUp && progressOf(state, voter).matchIndex < index) return;
      state.joining = null;
      if (givesUp) { refuse(server, id); trackMembers(server); }
      else accept(server, id, entry, true);`,
    ),
  ),

  'fixed-membership': replace("['read', 'reconfigure']", "['read']"),
  'unique-ids': all(),
  'stops-when-removed': around(
    'handle(server, input)',
    `const hasLed = state.role === 'leader';
    original(server, input);
    const isMember = isVoter(state, config.id) || state.configuration.learners.includes(config.id);
    if (hasLed && !isMember && !isChanging(state)) effects.push({ type: 'stop' });`,
  ),

  'entries-before-term': all(
    afterStep(
      `if (input.message?.type !== 'Append') return;
      const writes = effects.filter((it) => it.token > 0);
      const sorted = writes.toSorted((a, b) => ('entries' in b) - ('entries' in a));
      writes.forEach((it, i) => (effects[effects.indexOf(it)] = { ...sorted[i], token: it.token }));`,
    ),
    atStart('if (lastTerm(state) > state.term) adoptTerm(server, lastTerm(state));'),
  ),

  'stored-commit': all(
    around(
      'commitUpTo(server, index, isStored)',
      `const { term, votedFor, commitIndex } = state;
      original(server, index);
      if (index > commitIndex && !isStored)
        effects.push({ type: 'saveHardState', token: nextToken(state), term, votedFor, commitIndex: index });`,
    ),
    atStart('commitUpTo(server, durable.commitIndex ?? 0, true);'),
  ),

  // Reads need two precautions. Each start has its own rounds, so that a late reply confirms nothing.
  // And the leader first commits the log that it has loaded, any of which it may have acknowledged.
  'leader-resumes': all(
    remember('loaded: 0, starts: (durable.blobs?.won?.starts ?? 0) + 1'),
    around(
      'becomeLeader(server)',
      `const { term, starts } = state;
      effects.push({ type: 'saveBlob', token: nextToken(state), key: 'won', data: { term, starts } });
      Object.assign(state, { round: starts * 1e6, loaded: lastIndex(state) });
      original(server);`,
    ),
    redefine(
      'hasCommittedInTerm(state)',
      'return original(state) && state.commitIndex >= state.loaded;',
    ),
    atStart(
      `if (durable.blobs?.won?.term === state.term && isVoter(state, config.id)) {
        becomeLeader(server);
        state.unsynced = [{ token: state.token, index: lastIndex(state) }];
      }`,
    ),
  ),

  // With blocking writes it also wins and commits during its start.
  'sole-voter-starts': atStart(
    "if (state.role !== 'leader' && hasQuorum(state, (id) => id === config.id)) startElection(server);",
  ),

  'blocking-writes': all(
    remember('synced: 0'),
    replace('requires: state.token', 'requires: 0'),
    replace('return onPersisted(server, input.token);', 'return;'),
    afterBoth(
      'while (state.synced < state.token) onPersisted(server, (state.synced = state.token));',
    ),
  ),

  // A leader counts its entries at once. Its service and its callers wait for the disk.
  'unstable-log': all(
    remember('synced: 0, waiting: []'),
    afterStep(
      `if (input.type === 'persisted') state.synced = input.token;
      if (state.role === 'leader') onPersisted(server, state.token);
      const waits = ({ type }) => ['apply', 'applySnapshot', 'callReturned', 'stop'].includes(type);
      const queue = [...state.waiting, ...effects.filter(waits).map((effect) => ({ effect, token: state.token }))];
      const due = queue.filter(({ token }) => token <= state.synced).map(({ effect }) => effect);
      state.waiting = queue.slice(due.length);
      server.effects = [...effects.filter((it) => !waits(it)), ...due];`,
    ),
  ),

  // The contract asks a view to show every entry that the server has written.
  'stores-first': all(
    storesFirst,
    redefine('view(state)', 'return original(state.next?.state ?? state);'),
  ),

  blobs: inBlob,
  hidden: all(
    inBlob,
    redefine(
      'view(state)',
      'return { ...original({ ...state, entries: entriesBetween(state, state.snapshot.index, state.commitIndex) }), progress: null };',
    ),
  ),
};

/**
 * If the only server that can win an election never campaigns, the cluster is stuck for good. So a passive
 * server campaigns after all once it has refused many candidates for their logs.
 */
function steppingIn(name: string): readonly Replacement[] {
  const reply =
    "send(server, candidate, { type: 'RequestVoteReply', term: state.term, voteGranted });";
  return [
    ...OF_PURE_TEMPLATE[name]!,
    [
      reply,
      `${reply}
      if (request.term < state.term) return;
      state.refusals = isUpToDate ? 0 : (state.refusals ?? 0) + 1;
      if (config.id !== 5 || state.role === 'leader' || state.refusals % 8 !== 7) return;
      Object.assign(state, { role: 'candidate', term: state.term + 1, votedFor: 5, leader: NONE, votes: [] });
      saveTermAndVote(server);
      const own = { ...request, term: state.term, lastLogIndex: state.log.length, lastLogTerm: lastTerm };
      for (const id of config.peers) if (id !== 5) send(server, id, own);`,
    ],
  ];
}

const PASSIVE = ['witness-without-timer', 'priority-zero-rearms', 'priority-zero-lapses'];

export const TEMPLATE_DESIGNS: typeof OF_PURE_TEMPLATE = {
  ...OF_PURE_TEMPLATE,
  ...Object.fromEntries(PASSIVE.map((name) => [name, steppingIn(name)])),
};
