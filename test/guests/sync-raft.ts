/**
 * A Raft without promises: one-way messages, string ids, a synchronous file for its whole state, and
 * changes of one member at a time.
 */
export interface Entry {
  readonly term: number;
  readonly data: { readonly value: unknown } | null;
  readonly configuration?: { readonly voters: readonly string[] };
}

export interface File {
  readonly currentTerm: number;
  readonly votedFor: string | null;
  readonly log: readonly Entry[];
}

export type Message = { readonly term: number } & (
  | { readonly kind: 'ballot'; readonly lastIndex: number; readonly lastTerm: number }
  | { readonly kind: 'vote'; readonly granted: boolean }
  | {
      readonly kind: 'entries';
      readonly prevIndex: number;
      readonly prevTerm: number;
      readonly entries: readonly Entry[];
      readonly commit: number;
    }
  | { readonly kind: 'ack'; readonly ok: boolean; readonly index: number }
  | { readonly kind: 'take over' }
);

export interface Options {
  readonly id: string;
  readonly voters: readonly string[];
  readonly file: File;
  readonly write: (file: File) => void;
  readonly send: (to: string, message: Message) => void;
  readonly execute: (index: number, value: unknown) => void;
}

const TIMEOUT_MS = 150;

export class SyncRaft {
  state: 'FOLLOWER' | 'CANDIDATE' | 'LEADER' = 'FOLLOWER';
  currentTerm: number;
  votedFor: string | null;
  commitIndex = 0;
  matchIndex: Record<string, number> = {};
  private nextIndex: Record<string, number> = {};
  private readonly log: Entry[];
  private voters: readonly string[] = [];
  private configurationIndex = 0;
  private votes = new Set<string>();
  private successor: string | null = null;
  private electionTimer: ReturnType<typeof setTimeout> | undefined;
  private heartbeatTimer: ReturnType<typeof setInterval> | undefined;
  private readonly options: Options;

  constructor(options: Options) {
    this.options = options;
    this.currentTerm = options.file.currentTerm;
    this.votedFor = options.file.votedFor;
    this.log = [...options.file.log];
    this.readMembers();
    this.resetElectionTimer();
  }

  submit(value: unknown): void {
    this.append({ term: this.currentTerm, data: { value } });
  }

  /** Throws unless the change adds or removes one other server, and the previous one is complete. */
  changeMembers(voters: readonly string[]): void {
    const changed = [...voters, ...this.voters].filter(
      (id) => voters.includes(id) !== this.voters.includes(id),
    );
    const isReady =
      this.configurationIndex <= this.commitIndex &&
      this.termAt(this.commitIndex) === this.currentTerm;
    if (!isReady || changed.length !== 1) throw new Error('the change is not possible now');
    this.append({ term: this.currentTerm, data: null, configuration: { voters } });
  }

  handOver(to: string): void {
    if (this.state === 'LEADER' && this.others.includes(to)) this.successor = to;
  }

  receive(from: string, message: Message): void {
    if (message.term > this.currentTerm) {
      this.currentTerm = message.term;
      this.votedFor = null;
      this.follow();
      this.persist();
    }
    const { currentTerm: term } = this;
    const isCurrent = message.term === term;
    if (message.kind === 'ballot') this.onBallot(from, message);
    else if (message.kind === 'entries') {
      if (isCurrent) this.onEntries(from, message);
      else this.options.send(from, { kind: 'ack', term, ok: false, index: this.log.length });
    } else if (!isCurrent) return;
    else if (message.kind === 'take over') this.startElection();
    else if (message.kind === 'ack') this.onAck(from, message);
    else if (message.granted) this.countVote(from);
  }

  private onBallot(from: string, ballot: Extract<Message, { kind: 'ballot' }>): void {
    const lastTerm = this.termAt(this.log.length)!;
    const granted =
      ballot.term === this.currentTerm &&
      (this.votedFor ?? from) === from &&
      (ballot.lastTerm - lastTerm || ballot.lastIndex - this.log.length) >= 0;
    if (granted) {
      this.votedFor = from;
      this.persist();
      this.resetElectionTimer();
    }
    this.options.send(from, { kind: 'vote', term: this.currentTerm, granted });
  }

  private onEntries(from: string, message: Extract<Message, { kind: 'entries' }>): void {
    const { term, prevIndex, prevTerm, entries, commit } = message;
    this.follow();
    this.resetElectionTimer();
    if (this.termAt(prevIndex) !== prevTerm) {
      const index = Math.min(prevIndex - 1, this.log.length);
      return this.options.send(from, { kind: 'ack', term, ok: false, index });
    }
    if (entries.some((entry, i) => this.termAt(prevIndex + 1 + i) !== entry.term)) {
      this.log.splice(prevIndex, Infinity, ...entries);
      this.readMembers();
      this.persist();
    }
    const index = prevIndex + entries.length;
    this.commit(Math.min(commit, index));
    this.options.send(from, { kind: 'ack', term, ok: true, index });
  }

  private onAck(from: string, { ok, index }: Extract<Message, { kind: 'ack' }>): void {
    if (this.state !== 'LEADER') return;
    const match = Math.max(this.matchIndex[from] ?? 0, ok ? index : 0);
    this.matchIndex[from] = match;
    this.nextIndex[from] = Math.max(match, index) + 1;
    if (from === this.successor && match === this.log.length) {
      this.successor = null;
      this.options.send(from, { kind: 'take over', term: this.currentTerm });
    }
    if (ok) this.advanceCommit();
    else this.replicate(from);
  }

  private follow(): void {
    if (this.state === 'LEADER') this.resetElectionTimer();
    clearInterval(this.heartbeatTimer);
    this.heartbeatTimer = undefined;
    this.state = 'FOLLOWER';
    this.successor = null;
  }

  private resetElectionTimer(): void {
    clearTimeout(this.electionTimer);
    this.electionTimer = setTimeout(() => this.startElection(), TIMEOUT_MS * (1 + Math.random()));
  }

  private startElection(): void {
    const { id, send } = this.options;
    this.resetElectionTimer();
    if (!this.voters.includes(id) && this.configurationIndex <= this.commitIndex) return;
    this.state = 'CANDIDATE';
    this.currentTerm++;
    this.votedFor = id;
    this.votes = new Set();
    this.persist();
    const { currentTerm: term } = this;
    const lastIndex = this.log.length;
    for (const to of this.others) {
      send(to, { kind: 'ballot', term, lastIndex, lastTerm: this.termAt(lastIndex)! });
    }
    this.countVote(id);
  }

  private countVote(from: string): void {
    this.votes.add(from);
    if (this.state !== 'CANDIDATE' || !this.isQuorum((id) => this.votes.has(id))) return;
    this.state = 'LEADER';
    this.matchIndex = {};
    this.nextIndex = {};
    clearTimeout(this.electionTimer);
    this.electionTimer = undefined;
    this.heartbeatTimer = setInterval(() => this.broadcast(), TIMEOUT_MS / 3);
    this.append({ term: this.currentTerm, data: null });
  }

  private append(entry: Entry): void {
    if (this.state !== 'LEADER') throw new Error('not the leader');
    this.log.push(entry);
    if (entry.configuration !== undefined) this.readMembers();
    this.persist();
    this.broadcast();
    this.advanceCommit();
  }

  private broadcast(): void {
    for (const to of this.others) this.replicate(to);
  }

  private replicate(to: string): void {
    const prevIndex = Math.min((this.nextIndex[to] ??= this.log.length) - 1, this.log.length);
    this.options.send(to, {
      kind: 'entries',
      term: this.currentTerm,
      prevIndex,
      prevTerm: this.termAt(prevIndex)!,
      entries: this.log.slice(prevIndex),
      commit: this.commitIndex,
    });
  }

  private advanceCommit(): void {
    for (let index = this.log.length; index > this.commitIndex; index--) {
      if (this.termAt(index) !== this.currentTerm) break;
      const holds = (id: string): boolean =>
        id === this.options.id || (this.matchIndex[id] ?? 0) >= index;
      if (this.isQuorum(holds)) this.commit(index);
    }
    const isRemoved =
      !this.voters.includes(this.options.id) && this.configurationIndex <= this.commitIndex;
    if (isRemoved) this.follow();
  }

  private commit(index: number): void {
    while (this.commitIndex < index) {
      const { data } = this.log[this.commitIndex++]!;
      if (data !== null) this.options.execute(this.commitIndex, data.value);
    }
  }

  private readMembers(): void {
    const at = this.log.findLastIndex(({ configuration }) => configuration !== undefined);
    this.configurationIndex = at + 1;
    this.voters = this.log[at]?.configuration!.voters ?? this.options.voters;
  }

  private persist(): void {
    const { currentTerm, votedFor, log } = this;
    this.options.write({ currentTerm, votedFor, log });
  }

  private get others(): string[] {
    return this.voters.filter((id) => id !== this.options.id);
  }

  private isQuorum(has: (id: string) => boolean): boolean {
    return 2 * this.voters.filter(has).length > this.voters.length;
  }

  private termAt(index: number): number | undefined {
    return index === 0 ? 0 : this.log[index - 1]?.term;
  }
}
