// A Raft that never commits, which suffices for elections. The tests give it other shapes, and plant mistakes in `onVote` and `load`.
import fs from 'node:fs';

export class Raft {
  role = 'follower';
  term = 0;
  votedFor = null;
  log = [];
  timer;
  options;

  constructor(options) {
    this.options = options;
  }

  async start() {
    if (fs.existsSync('state')) await this.load();
    this.wait();
  }

  async load() {
    const text = fs.readFileSync('state', 'utf8');
    const stored = JSON.parse(text);
    this.term = stored.term;
    this.votedFor = stored.votedFor;
  }

  save() {
    fs.writeFileSync('next', JSON.stringify({ term: this.term, votedFor: this.votedFor }));
    fs.renameSync('next', 'state');
  }

  wait() {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.campaign(), 150 + 150 * Math.random());
  }

  campaign() {
    const { id, others } = this.options;
    this.role = 'candidate';
    this.term++;
    this.votedFor = id;
    this.save();
    this.wait();
    const voters = new Set([id]);
    for (const to of others) void this.ask(to, voters);
  }

  async ask(to, voters) {
    const { id, others, call } = this.options;
    const request = { type: 'RequestVote', term: this.term, candidateId: id };
    const reply = await call(to, request).catch(() => null);
    if (reply === null || this.role !== 'candidate' || this.term !== request.term) return;
    if (!reply.voteGranted || 2 * voters.add(to).size <= others.length + 1) return;
    this.role = 'leader';
    this.beat();
  }

  beat() {
    const { others, call } = this.options;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.beat(), 50);
    const request = { type: 'AppendEntries', term: this.term, entries: this.log };
    for (const to of others) call(to, request).catch(() => null);
  }

  propose(command) {
    if (this.role !== 'leader') return false;
    this.log.push({ term: this.term, command });
    return true;
  }

  async handle(request) {
    return this.dispatch(request);
  }

  dispatch(request) {
    if (request.term > this.term) {
      this.role = 'follower';
      this.term = request.term;
      this.votedFor = null;
      this.save();
      this.wait();
    }
    if (request.type === 'RequestVote') return this.onVote(request);
    if (request.term < this.term) return { term: this.term, success: false };
    this.log = request.entries;
    this.wait();
    return { term: this.term, success: true };
  }

  onVote({ term, candidateId }) {
    const isFree = this.votedFor === null;
    const voteGranted = term === this.term && isFree;
    if (voteGranted) {
      this.votedFor = candidateId;
      this.save();
    }
    return { term: this.term, voteGranted };
  }

  show() {
    return { role: this.role, term: this.term, votedFor: this.votedFor };
  }
}
