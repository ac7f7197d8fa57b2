// A small Raft after figure 2 of the paper. Its leader believes a rejection: it lowers the follower's
// match index, and so refills a follower that has come back empty.
const termAt = (log, index) => log[index - 1]?.term ?? 0;
const timer = (name, minUs, maxUs) => ({ type: 'setTimer', timer: name, minUs, maxUs });
const electionTimer = (config) =>
  timer('election', config.electionTimeoutMinUs, config.electionTimeoutMaxUs);

/** One step of a server. It changes a copy of the state, and collects the effects. */
export class Step {
  effects = [];

  constructor(config, before) {
    this.config = config;
    this.state = { ...before, progress: before.progress?.slice() ?? null };
    this.others = config.peers.filter((id) => id !== config.id);
  }

  handle(input) {
    if (input.type === 'applied') this.state.lastApplied = input.index;
    else if (input.type === 'propose') this.propose(input);
    else if (input.timer === 'heartbeat') this.heartbeat();
    else if (input.timer === 'election') this.campaign();
    else if (input.message !== undefined) this.receive(input.from, input.message);
    return { state: this.state, effects: this.effects };
  }

  receive(from, message) {
    if (message.term > this.state.term) this.stepDown(message.term);
    const { role, term } = this.state;
    const isCurrent = message.term === term;
    if (message.type === 'Vote') this.onVote(from, message, isCurrent);
    else if (message.type === 'Append') this.onAppend(from, message, isCurrent);
    else if (message.type === 'Voted' && message.ok && isCurrent && role === 'candidate')
      this.countVote(from);
    else if (message.type === 'Appended' && isCurrent && role === 'leader')
      this.onAppended(from, message);
  }

  stepDown(term) {
    if (this.state.role === 'leader')
      this.effects.push({ type: 'cancelTimer', timer: 'heartbeat' }, electionTimer(this.config));
    Object.assign(this.state, { role: 'follower', leader: 0, progress: null });
    this.save(term, 0);
  }

  campaign() {
    const { state, config } = this;
    Object.assign(state, { role: 'candidate', leader: 0, votes: [] });
    this.save(state.term + 1, config.id);
    this.effects.push(electionTimer(config));
    const last = state.log.length;
    for (const to of this.others)
      this.send(to, { type: 'Vote', last, lastTerm: termAt(state.log, last) });
    this.countVote(config.id);
  }

  isUpToDate({ last, lastTerm }) {
    const { log } = this.state;
    const ownTerm = termAt(log, log.length);
    return lastTerm > ownTerm || (lastTerm === ownTerm && last >= log.length);
  }

  onVote(from, request, isCurrent) {
    const ok = isCurrent && this.isUpToDate(request) && [0, from].includes(this.state.votedFor);
    if (ok) {
      this.save(this.state.term, from);
      this.effects.push(electionTimer(this.config));
    }
    this.send(from, { type: 'Voted', ok });
  }

  countVote(voter) {
    const { state, config } = this;
    state.votes = [...new Set([...state.votes, voter])];
    if (!this.isMajority(state.votes.length)) return;
    const start = { matchIndex: 0, nextIndex: state.log.length + 1 };
    Object.assign(state, { role: 'leader', leader: config.id });
    state.progress = [null, ...config.peers.map((id) => (id === config.id ? null : start))];
    this.effects.push({ type: 'cancelTimer', timer: 'election' });
    this.append(state.log.length, [{ term: state.term, kind: 'noop' }]);
    this.heartbeat();
  }

  propose({ id, command }) {
    const { role, leader, log, term } = this.state;
    if (role !== 'leader') {
      this.effects.push({ type: 'requestDropped', id, leader });
      return;
    }
    this.append(log.length, [{ term, command }]);
    this.effects.push({ type: 'proposalAccepted', id, index: log.length + 1, term });
    this.heartbeat();
  }

  heartbeat() {
    const { heartbeatUs } = this.config;
    this.effects.push(timer('heartbeat', heartbeatUs, heartbeatUs));
    for (const to of this.others) this.replicate(to);
    this.advanceCommit();
  }

  replicate(to) {
    const { log, progress, commitIndex: commit } = this.state;
    const prev = progress[to].nextIndex - 1;
    this.send(to, {
      type: 'Append',
      prev,
      prevTerm: termAt(log, prev),
      entries: log.slice(prev),
      commit,
    });
  }

  onAppend(from, { prev, prevTerm, entries, commit }, isCurrent) {
    const { log } = this.state;
    if (isCurrent) {
      Object.assign(this.state, { role: 'follower', leader: from });
      this.effects.push(electionTimer(this.config));
    }
    const ok = isCurrent && prev <= log.length && termAt(log, prev) === prevTerm;
    const match = prev + entries.length;
    if (ok) {
      const fresh = entries.findIndex((entry, at) => entry.term !== termAt(log, prev + at + 1));
      if (fresh >= 0) this.append(prev + fresh, entries.slice(fresh));
      this.commit(Math.min(commit, match));
    }
    this.send(from, { type: 'Appended', ok, prev: isCurrent ? prev : -1, match });
  }

  onAppended(from, { ok, prev, match }) {
    const { progress } = this.state;
    const { matchIndex, nextIndex } = progress[from];
    if (ok) {
      progress[from] = { matchIndex: Math.max(matchIndex, match), nextIndex: match + 1 };
      this.advanceCommit();
    } else if (prev > 0 && prev < nextIndex) {
      // A late rejection looks like that of an emptied follower. A lower match index is always safe.
      progress[from] = { matchIndex: Math.min(matchIndex, prev - 1), nextIndex: prev };
      this.replicate(from);
    }
  }

  advanceCommit() {
    const { log, term, progress } = this.state;
    for (let index = log.length; termAt(log, index) === term; index--) {
      const holders = this.others.filter((id) => progress[id].matchIndex >= index);
      if (this.isMajority(1 + holders.length)) return this.commit(index);
    }
  }

  commit(index) {
    const { log, commitIndex } = this.state;
    if (index <= commitIndex) return;
    this.effects.push({
      type: 'apply',
      first: commitIndex + 1,
      entries: log.slice(commitIndex, index),
    });
    this.state.commitIndex = index;
  }

  isMajority(count) {
    return 2 * count > this.config.peers.length;
  }

  send(to, message) {
    this.effects.push({
      type: 'send',
      to,
      message: { ...message, term: this.state.term },
      requires: 0,
    });
  }

  save(term, votedFor) {
    Object.assign(this.state, { term, votedFor });
    this.effects.push({ type: 'saveHardState', token: ++this.state.token, term, votedFor });
  }

  append(after, entries) {
    this.state.log = [...this.state.log].slice(0, after).concat(entries);
    this.effects.push({ type: 'appendEntries', token: ++this.state.token, after, entries });
  }
}

/** The peer whose steps are taken by `Rules`, which is `Step` or a subclass. */
export const peerOf = (name, Rules) => ({
  name,
  design: ['blocking-writes'],
  rejoinsEmpty: true,
  kinds: { Vote: 'vote request', Voted: 'vote reply', Append: 'append', Appended: 'append reply' },
  init(config, { term, votedFor, entries: log }) {
    const state = {
      role: 'follower',
      term,
      votedFor,
      leader: 0,
      log,
      commitIndex: 0,
      lastApplied: 0,
      progress: null,
      token: 0,
    };
    return { state, effects: [electionTimer(config)] };
  },
  step: (config, before, input) => new Rules(config, before).handle(input),
  view({ role, term, votedFor, leader, log, commitIndex, lastApplied, progress }) {
    const ends = {
      snapshotIndex: 0,
      snapshotTerm: 0,
      lastIndex: log.length,
      lastTerm: termAt(log, log.length),
    };
    return {
      role,
      term,
      votedFor,
      leader,
      commitIndex,
      lastApplied,
      progress,
      log: { ...ends, entryAt: (index) => log[index - 1] },
    };
  },
});
