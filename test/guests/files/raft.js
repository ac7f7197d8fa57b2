/**
 * A Raft with snapshots and changes of one member at a time. It changes its memory first and saves in
 * batches. Only a leader's requests do not wait for the batch, and it counts itself once that is saved.
 */
const TIMEOUT_MS = 150;
const SNAPSHOT_EVERY = 6;

export class Raft {
  role = 'follower';
  leader = null;
  matchIndex = new Map();
  nextIndex = new Map();
  /** What the next batch must hold, and the functions that wait for it. */
  unsaved = { hasVote: false, hasSnapshot: false, first: Infinity };
  waiting = [];
  isSaving = false;
  savedIndex = 0;
  hearsLeader = false;

  constructor(io, storage, { term, votedFor, snapshot, log }) {
    Object.assign(this, { io, storage, term, votedFor, log });
    this.snapshot = snapshot ?? { index: 0, term: 0, configuration: io.bootstrap };
    if (snapshot !== null) io.restore(snapshot.data);
    this.commitIndex = this.snapshot.index;
    this.awaitLeader();
  }

  get lastIndex() {
    return this.snapshot.index + this.log.length;
  }

  termAt(index) {
    const { snapshot, log } = this;
    return index === snapshot.index ? snapshot.term : log[index - snapshot.index - 1]?.term;
  }

  /** The newest configuration up to `last`, with its index. */
  changeAt(last = this.lastIndex) {
    const { snapshot, log } = this;
    const at = log.findLastIndex((each, i) => each.configuration && snapshot.index + i < last);
    return { index: snapshot.index + at + 1, ...(log[at] ?? snapshot).configuration };
  }

  isMajority(has) {
    const { voters } = this.changeAt();
    return 2 * voters.filter(has).length > voters.length;
  }

  afterSaving(action) {
    this.waiting.push(action);
    if (!this.isSaving) this.save();
  }

  save() {
    const { unsaved, term, votedFor, snapshot, lastIndex } = this;
    const waiting = this.waiting.splice(0);
    const first = Math.max(unsaved.first, snapshot.index + 1);
    const entries = this.log.slice(first - snapshot.index - 1);
    const state = { term, votedFor, snapshot: snapshot.index > 0 ? snapshot : null };
    const batch = { ...unsaved, ...state, first, entries, log: [...this.log] };
    this.unsaved = { hasVote: false, hasSnapshot: false, first: Infinity };
    this.isSaving = true;
    const finish = () => {
      this.savedIndex = Math.min(lastIndex, this.unsaved.first - 1);
      for (const action of waiting) action();
      this.isSaving = false;
      if (this.waiting.length > 0) this.save();
    };
    const isDirty = batch.hasVote || batch.hasSnapshot || entries.length > 0;
    const saving = isDirty ? this.storage.save(batch) : undefined;
    if (saving === undefined) finish();
    else void saving.then(finish);
  }

  reply(to, message) {
    const { term } = this;
    this.afterSaving(() => this.io.send(to, { ...message, term }));
  }

  vote(term, votedFor) {
    Object.assign(this, { term, votedFor });
    this.unsaved.hasVote = true;
  }

  put(first, entries) {
    this.log.splice(first - this.snapshot.index - 1, Infinity, ...entries);
    this.unsaved.first = Math.min(this.unsaved.first, first);
    this.savedIndex = Math.min(this.savedIndex, first - 1);
  }

  compact(snapshot) {
    const agrees = this.termAt(snapshot.index) === snapshot.term;
    this.log = agrees ? this.log.slice(snapshot.index - this.snapshot.index) : [];
    if (!agrees) this.savedIndex = 0;
    this.snapshot = snapshot;
    this.unsaved.hasSnapshot = true;
  }

  awaitLeader() {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.campaign(), TIMEOUT_MS * (1 + Math.random()));
  }

  campaign() {
    const { id } = this.io;
    const { index, voters } = this.changeAt();
    this.awaitLeader();
    // A server may be needed to commit its own removal (dissertation §4.2.2).
    const wasVoter = index > this.commitIndex && this.changeAt(index - 1).voters.includes(id);
    if (!voters.includes(id) && !wasVoter) return;
    this.role = 'candidate';
    this.leader = null;
    this.votes = new Set();
    this.vote(this.term + 1, id);
    const { term, lastIndex: lastLogIndex } = this;
    const request = { type: 'vote', term, lastLogIndex, lastLogTerm: this.termAt(lastLogIndex) };
    for (const to of voters) if (to !== id) this.io.send(to, request);
    this.afterSaving(() => this.term === term && this.countVote(id));
  }

  countVote(from) {
    if (this.role !== 'candidate') return;
    this.votes.add(from);
    if (!this.votes.has(this.io.id) || !this.isMajority((id) => this.votes.has(id))) return;
    this.role = 'leader';
    this.leader = this.io.id;
    this.matchIndex = new Map();
    this.nextIndex = new Map();
    this.awaitHeartbeat();
    this.append({ command: null });
  }

  awaitHeartbeat() {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => {
      this.awaitHeartbeat();
      this.broadcast();
    }, TIMEOUT_MS / 3);
  }

  stepDown() {
    if (this.role === 'leader') this.awaitLeader();
    this.role = 'follower';
    this.leader = null;
  }

  append(content) {
    if (this.role !== 'leader') return false;
    this.put(this.lastIndex + 1, [{ term: this.term, ...content }]);
    this.broadcast();
    this.afterSaving(() => this.advance());
    return true;
  }

  reconfigure(voters, learners) {
    const old = this.changeAt();
    const changed = [...voters, ...old.voters].filter(
      (id) => voters.includes(id) !== old.voters.includes(id),
    );
    const isReady = old.index <= this.commitIndex && this.termAt(this.commitIndex) === this.term;
    if (!isReady || changed.length > 1 || voters.length === 0) return false;
    // A server that joins again may have a new disk.
    for (const id of this.io.others) {
      if (!old.voters.includes(id) && !old.learners.includes(id)) this.matchIndex.delete(id);
    }
    return this.append({ command: null, configuration: { voters, outgoing: [], learners } });
  }

  broadcast() {
    const { voters, learners } = this.changeAt();
    for (const to of [...voters, ...learners]) if (to !== this.io.id) this.replicate(to);
  }

  replicate(to) {
    const { term, snapshot, commitIndex: leaderCommit } = this;
    const prevLogIndex = (this.nextIndex.get(to) ?? this.lastIndex) - 1;
    const prevLogTerm = this.termAt(prevLogIndex);
    if (prevLogTerm === undefined) return this.io.send(to, { type: 'snapshot', term, snapshot });
    const entries = this.log.slice(prevLogIndex - snapshot.index);
    this.io.send(to, { type: 'append', term, prevLogIndex, prevLogTerm, entries, leaderCommit });
  }

  advance() {
    if (this.role !== 'leader') return;
    const held = (id) => (id === this.io.id ? this.savedIndex : (this.matchIndex.get(id) ?? 0));
    let index = this.lastIndex;
    while (index > this.commitIndex && !this.isMajority((id) => held(id) >= index)) index--;
    if (this.termAt(index) !== this.term) return;
    this.commit(index);
    const change = this.changeAt();
    if (change.index <= this.commitIndex && !change.voters.includes(this.io.id)) this.stepDown();
  }

  commit(index) {
    while (this.commitIndex < index) {
      const { command } = this.log[this.commitIndex++ - this.snapshot.index];
      if (command !== null) this.io.apply(this.commitIndex, command);
    }
    if (this.commitIndex - this.snapshot.index < SNAPSHOT_EVERY) return;
    const { voters, learners } = this.changeAt(this.commitIndex);
    const configuration = { voters, outgoing: [], learners };
    const term = this.termAt(this.commitIndex);
    this.compact({ index: this.commitIndex, term, configuration, data: this.io.snapshot() });
    this.afterSaving(() => {});
  }

  receive(from, message) {
    const { type, term } = message;
    // A removed server must not depose a working leader (dissertation §4.2.3).
    const isOutsider = type === 'vote' && !this.changeAt().voters.includes(from);
    if (isOutsider && (this.hearsLeader || this.role === 'leader')) return;
    if (term > this.term) {
      this.stepDown();
      this.vote(term, null);
    }
    if (type === 'vote') return this.onVote(from, message);
    if (type === 'append' || type === 'snapshot') return this.onLeader(from, message);
    if (term < this.term) return;
    if (type === 'voted') return message.granted && this.countVote(from);
    if (this.role !== 'leader') return;
    const { success, matchIndex } = message;
    const match = Math.max(this.matchIndex.get(from) ?? 0, success ? matchIndex : 0);
    this.matchIndex.set(from, match);
    this.nextIndex.set(from, Math.min(this.lastIndex, Math.max(match, matchIndex)) + 1);
    if (success) this.advance();
    else this.replicate(from);
  }

  onVote(from, { term, lastLogIndex, lastLogTerm }) {
    const granted =
      term === this.term &&
      (this.votedFor ?? from) === from &&
      (lastLogTerm - this.termAt(this.lastIndex) || lastLogIndex - this.lastIndex) >= 0;
    if (granted) {
      this.vote(term, from);
      this.awaitLeader();
    }
    this.reply(from, { type: 'voted', granted });
  }

  onLeader(from, { term, snapshot, prevLogIndex, prevLogTerm, entries, leaderCommit }) {
    const answer = (success, matchIndex) =>
      this.reply(from, { type: 'appended', success, matchIndex });
    if (term < this.term) return answer(false, this.commitIndex);
    this.role = 'follower';
    this.leader = from;
    this.awaitLeader();
    this.hearsLeader = true;
    clearTimeout(this.lease);
    this.lease = setTimeout(() => (this.hearsLeader = false), TIMEOUT_MS);
    if (snapshot !== undefined) {
      if (snapshot.index > this.commitIndex) {
        this.compact(snapshot);
        this.io.restore(snapshot.data);
        this.commitIndex = snapshot.index;
      }
      return answer(true, snapshot.index);
    }
    const base = this.snapshot.index;
    if (prevLogIndex >= base && this.termAt(prevLogIndex) !== prevLogTerm)
      return answer(false, this.commitIndex);
    const fresh = entries.findIndex(
      (each, i) => prevLogIndex + i >= base && this.termAt(prevLogIndex + i + 1) !== each.term,
    );
    if (fresh >= 0) this.put(prevLogIndex + fresh + 1, entries.slice(fresh));
    this.commit(Math.min(leaderCommit, prevLogIndex + entries.length));
    answer(true, prevLogIndex + entries.length);
  }
}
