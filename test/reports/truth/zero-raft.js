// A small Raft with string ids, a log that counts from 0, and no snapshots.
export class Raft {
  role = 'follower';
  leaderId = null;
  commitIndex = -1;
  lastApplied = -1;
  votes = new Set();
  nextIndex = {};
  matchIndex = {};
  constructor(id, peers, io, saved) {
    Object.assign(this, { id, peers, io });
    this.currentTerm = saved.term;
    this.votedFor = saved.votedFor;
    this.log = saved.log;
    this.wait();
  }
  termAt(index) {
    return index < 0 ? 0 : this.log[index]?.term;
  }
  isMajority(count) {
    return 2 * count > this.peers.length + 1;
  }
  save() {
    this.io.save(this.currentTerm, this.votedFor, this.log);
  }
  send(to, message) {
    this.io.send(to, { ...message, term: this.currentTerm });
  }
  wait() {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.campaign(), 150 + 150 * Math.random());
  }
  campaign() {
    this.role = 'candidate';
    this.leaderId = null;
    this.currentTerm += 1;
    this.votedFor = this.id;
    this.save();
    this.wait();
    const lastLogIndex = this.log.length - 1;
    for (const to of this.peers)
      this.send(to, { type: 'RequestVote', lastLogIndex, lastLogTerm: this.termAt(lastLogIndex) });
    this.votes = new Set();
    this.countVote(this.id);
  }
  countVote(from) {
    this.votes.add(from);
    if (!this.isMajority(this.votes.size)) return;
    this.role = 'leader';
    this.leaderId = this.id;
    for (const to of this.peers) {
      this.nextIndex[to] = this.log.length;
      this.matchIndex[to] = -1;
    }
    this.beat();
  }
  beat() {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.beat(), 50);
    for (const to of this.peers) this.replicate(to);
  }
  replicate(to) {
    const prevLogIndex = this.nextIndex[to] - 1;
    const entries = this.log.slice(prevLogIndex + 1, prevLogIndex + 101);
    this.send(to, {
      type: 'AppendEntries',
      prevLogIndex,
      prevLogTerm: this.termAt(prevLogIndex),
      entries,
      leaderCommit: this.commitIndex,
    });
  }
  propose(command) {
    if (this.role !== 'leader') return false;
    this.log.push({ term: this.currentTerm, command });
    this.save();
    this.advance();
    return true;
  }
  receive(from, message) {
    if (message.term > this.currentTerm) this.stepDown(message.term);
    if (message.type === 'RequestVote') return this.onRequestVote(from, message);
    if (message.type === 'AppendEntries') return this.onAppend(from, message);
    if (message.term < this.currentTerm) return;
    if (message.type === 'AppendEntriesReply') return this.onAppendReply(from, message);
    if (message.voteGranted && this.role === 'candidate') this.countVote(from);
  }
  stepDown(term) {
    if (this.role === 'leader') this.wait();
    this.role = 'follower';
    this.leaderId = null;
    this.currentTerm = term;
    this.votedFor = null;
    this.save();
  }
  onRequestVote(from, { term, lastLogIndex, lastLogTerm }) {
    const last = this.log.length - 1;
    const isFresh = (lastLogTerm - this.termAt(last) || lastLogIndex - last) >= 0;
    const voteGranted = term === this.currentTerm && isFresh && (this.votedFor ?? from) === from;
    if (voteGranted) {
      this.votedFor = from;
      this.save();
      this.wait();
    }
    this.send(from, { type: 'RequestVoteReply', voteGranted });
  }
  onAppend(from, { term, prevLogIndex, prevLogTerm, entries, leaderCommit }) {
    const refusal = { type: 'AppendEntriesReply', success: false, matchIndex: -1 };
    if (term < this.currentTerm) return this.send(from, refusal);
    this.role = 'follower';
    this.leaderId = from;
    this.wait();
    if (this.termAt(prevLogIndex) !== prevLogTerm) return this.send(from, refusal);
    let index = prevLogIndex;
    for (const entry of entries) {
      if (this.termAt(++index) === entry.term) continue;
      this.log.splice(index, Infinity, entry);
    }
    this.save();
    this.commit(Math.min(leaderCommit, index));
    this.send(from, { type: 'AppendEntriesReply', success: true, matchIndex: index });
  }
  onAppendReply(from, { matchIndex }) {
    if (this.role !== 'leader') return;
    this.matchIndex[from] = Math.max(this.matchIndex[from], matchIndex);
    this.nextIndex[from] = this.matchIndex[from] + 1;
    this.advance();
  }
  advance() {
    const held = [this.log.length - 1, ...Object.values(this.matchIndex)].sort((a, b) => b - a);
    const index = held[held.length >> 1];
    if (this.termAt(index) === this.currentTerm) this.commit(index);
  }
  commit(index) {
    this.commitIndex = Math.max(this.commitIndex, index);
    while (this.lastApplied < this.commitIndex)
      this.io.apply(++this.lastApplied, this.log[this.lastApplied].command);
  }
}
