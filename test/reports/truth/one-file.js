// A small Raft with one file. `bug` selects a mistake; without it, the class is meant to be correct.
import fs from 'node:fs';
export class Raft {
  role = 'follower';
  term = 0;
  votedFor = null;
  log = [];
  commitIndex = 0;
  constructor({ id, others, send, apply }, bug) {
    Object.assign(this, { id, others, send, apply, bug });
    if (fs.existsSync('state')) Object.assign(this, JSON.parse(fs.readFileSync('state', 'utf8')));
    this.wait();
  }
  save(isAppend) {
    const { term, votedFor, log } = this;
    if (this.bug === 'two saves' && isAppend) this.write({ term, votedFor, log: [] });
    this.write({ term, votedFor, log });
  }
  write(state) {
    fs.writeFileSync('next', JSON.stringify(state));
    fs.renameSync('next', 'state');
  }
  termAt(index) {
    return this.log[index - 1]?.term ?? 0;
  }
  isMajority(count) {
    return 2 * count > this.others.length + 1;
  }
  wait() {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.campaign(), 150 + 150 * Math.random());
  }
  campaign() {
    Object.assign(this, {
      role: 'candidate',
      term: this.term + 1,
      votedFor: this.id,
      votes: new Set([this.id]),
    });
    this.save();
    this.wait();
    const lastLogIndex = this.log.length;
    for (const to of this.others)
      this.send(to, {
        type: 'RequestVote',
        term: this.term,
        lastLogIndex,
        lastLogTerm: this.termAt(lastLogIndex),
      });
  }
  beat() {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.beat(), 50);
    for (const [to, prevLogIndex] of this.matches)
      this.send(to, {
        type: 'AppendEntries',
        term: this.term,
        prevLogIndex,
        prevLogTerm: this.termAt(prevLogIndex),
        entries: this.log.slice(prevLogIndex),
        leaderCommit: this.commitIndex,
      });
  }
  propose(command) {
    if (this.role !== 'leader') return false;
    this.log.push({ term: this.term, command });
    if (this.bug !== 'none: saves before it commits') this.save();
    this.beat();
  }
  commit(index) {
    while (this.commitIndex < index)
      this.apply(++this.commitIndex, this.log[this.commitIndex - 1].command);
  }
  receive(from, m) {
    if (m.term > this.term) {
      if (this.role === 'leader') this.wait();
      Object.assign(this, { role: 'follower', term: m.term, votedFor: null });
      this.save();
    }
    const { term, log } = this;
    if (m.type === 'RequestVote') {
      const isFresh = (m.lastLogTerm - this.termAt(log.length) || m.lastLogIndex - log.length) >= 0;
      const voteGranted = m.term === term && isFresh && (this.votedFor ?? from) === from;
      if (voteGranted) {
        this.votedFor = from;
        this.save();
        this.wait();
      }
      this.send(from, { type: 'RequestVoteReply', term, voteGranted });
    } else if (m.type === 'AppendEntries') {
      const success = m.term === term && this.termAt(m.prevLogIndex) === m.prevLogTerm;
      if (m.term === term) {
        this.role = 'follower';
        this.wait();
      }
      let index = m.prevLogIndex;
      if (success) {
        for (const entry of m.entries)
          if (this.termAt(++index) !== entry.term) log.splice(index - 1, Infinity, entry);
        this.save(m.leaderCommit > this.commitIndex);
        this.commit(Math.min(m.leaderCommit, index));
      }
      this.send(from, {
        type: 'AppendEntriesReply',
        term,
        success,
        matchIndex: success ? index : 0,
      });
    } else if (m.term === term && m.voteGranted && this.role === 'candidate') {
      if (!this.isMajority(this.votes.add(from).size)) return;
      Object.assign(this, { role: 'leader', matches: new Map(this.others.map((to) => [to, 0])) });
      this.beat();
    } else if (m.term === term && m.success && this.role === 'leader') {
      this.matches.set(from, Math.max(this.matches.get(from), m.matchIndex));
      const own = this.bug === 'counts itself twice' ? 2 : 1;
      for (let index = log.length; this.termAt(index) === term; index--)
        if (this.isMajority(own + [...this.matches.values()].filter((it) => it >= index).length)) {
          if (this.bug === 'none: saves before it commits' && index > this.commitIndex) this.save();
          return this.commit(index);
        }
    }
  }
}
export const bootWith = (bug) => (runtime) => {
  const raft = new Raft(runtime, bug);
  return {
    receive: (from, message) => raft.receive(from, message),
    propose: (command) => raft.propose(command),
    show: () => ({
      role: raft.role,
      term: raft.term,
      votedFor: raft.votedFor,
      log: raft.log,
      commitIndex: raft.commitIndex,
    }),
  };
};
