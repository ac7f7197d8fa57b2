/**
 * A conventional Raft: a class built on timers and promises, unaware of the simulator. It stores
 * its whole state in one record and has no snapshots.
 */
export interface Store {
  save(record: Stored): Promise<void>;
}

export interface Stored {
  readonly term: number;
  readonly vote: number;
  readonly log: readonly Entry[];
}

export interface Entry {
  readonly term: number;
  /** Null for the no-op entry that starts a term. */
  readonly value: unknown;
}

type Message =
  | { type: 'vote'; term: number; lastIndex: number; lastTerm: number }
  | { type: 'voted'; term: number; yes: boolean }
  | {
      type: 'append';
      term: number;
      index: number;
      before: number;
      entries: readonly Entry[];
      commit: number;
    }
  | { type: 'appended'; term: number; index: number; ok: boolean };

export interface Options {
  readonly id: number;
  readonly others: readonly number[];
  readonly store: Store;
  readonly from?: Stored | undefined;
  readonly transmit: (to: number, message: unknown) => void;
  readonly commit: (index: number, value: unknown) => void;
}

export class TimedRaft {
  role: 'follower' | 'candidate' | 'leader' = 'follower';
  leader = 0;
  term: number;
  vote: number;
  private log: Entry[];
  private committed = 0;
  private votes = new Set<number>();
  private next = new Map<number, number>();
  private match = new Map<number, number>();
  private timer: ReturnType<typeof setTimeout> | undefined;
  private readonly options: Options;

  constructor(options: Options) {
    this.options = options;
    this.term = options.from?.term ?? 0;
    this.vote = options.from?.vote ?? 0;
    this.log = [...(options.from?.log ?? [])];
    this.wait();
  }

  private wait(): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => void this.stand(), 150 + Math.random() * 150);
  }

  private save(): Promise<void> {
    return this.options.store.save({ term: this.term, vote: this.vote, log: this.log.slice() });
  }

  private async stand(): Promise<void> {
    this.role = 'candidate';
    this.term++;
    this.vote = this.options.id;
    this.leader = 0;
    this.votes = new Set([this.options.id]);
    this.wait();
    const { term } = this;
    await this.save();
    if (this.term !== term || this.role !== 'candidate') return;
    const lastIndex = this.log.length;
    const lastTerm = this.log.at(-1)?.term ?? 0;
    this.broadcast({ type: 'vote', term, lastIndex, lastTerm });
    this.count();
  }

  private broadcast(message: Message): void {
    for (const other of this.options.others) this.options.transmit(other, message);
  }

  private get majority(): number {
    return Math.floor((this.options.others.length + 1) / 2) + 1;
  }

  private count(): void {
    if (this.role !== 'candidate' || this.votes.size < this.majority) return;
    this.role = 'leader';
    this.leader = this.options.id;
    this.next = new Map(this.options.others.map((id) => [id, this.log.length + 1]));
    this.match = new Map();
    clearTimeout(this.timer);
    void this.add(null);
    this.beat();
  }

  private beat(): void {
    if (this.role !== 'leader') return;
    for (const other of this.options.others) this.replicate(other);
    this.timer = setTimeout(() => this.beat(), 50);
  }

  private replicate(to: number): void {
    const index = this.next.get(to)! - 1;
    const before = this.log[index - 1]?.term ?? 0;
    const entries = this.log.slice(index);
    const { term, committed: commit } = this;
    this.options.transmit(to, { type: 'append', term, index, before, entries, commit });
  }

  /** Returns whether this server accepted the value. */
  propose(value: unknown): boolean {
    if (this.role !== 'leader') return false;
    void this.add(value);
    return true;
  }

  private async add(value: unknown): Promise<void> {
    this.log.push({ term: this.term, value });
    const { term } = this;
    const index = this.log.length;
    await this.save();
    if (this.term !== term || this.role !== 'leader') return;
    this.match.set(this.options.id, Math.max(index, this.match.get(this.options.id) ?? 0));
    this.advance();
  }

  private advance(): void {
    const held = [...this.match.values()].sort((a, b) => b - a)[this.majority - 1] ?? 0;
    if (held > this.committed && this.log[held - 1]!.term === this.term) this.commit(held);
  }

  private commit(to: number): void {
    while (this.committed < Math.min(to, this.log.length)) {
      const { value } = this.log[this.committed++]!;
      this.options.commit(this.committed, value);
    }
  }

  async receive(from: number, message: Message): Promise<void> {
    if (message.term > this.term) {
      this.term = message.term;
      this.vote = 0;
      this.leader = 0;
      if (this.role !== 'follower') this.wait();
      this.role = 'follower';
      await this.save();
    }
    const { term } = this;
    if (message.term < term) {
      if (message.type === 'vote') this.options.transmit(from, { type: 'voted', term, yes: false });
      if (message.type === 'append')
        this.options.transmit(from, { type: 'appended', term, index: 0, ok: false });
      return;
    }
    switch (message.type) {
      case 'vote': {
        const lastTerm = this.log.at(-1)?.term ?? 0;
        const isNew =
          message.lastTerm > lastTerm ||
          (message.lastTerm === lastTerm && message.lastIndex >= this.log.length);
        const yes = isNew && (this.vote === 0 || this.vote === from);
        if (yes) {
          this.vote = from;
          this.wait();
          await this.save();
        }
        this.options.transmit(from, { type: 'voted', term, yes });
        return;
      }
      case 'voted':
        if (message.yes) this.votes.add(from);
        this.count();
        return;
      case 'append':
        return this.follow(from, message);
      case 'appended': {
        if (this.role !== 'leader') return;
        if (message.ok) {
          const match = Math.max(message.index, this.match.get(from) ?? 0);
          this.match.set(from, match);
          this.next.set(from, match + 1);
          this.advance();
        } else {
          // A rejection carries the follower's log length, so the leader can skip back to it.
          const next = Math.min(this.next.get(from)! - 1, message.index + 1);
          this.next.set(from, Math.max((this.match.get(from) ?? 0) + 1, next));
        }
      }
    }
  }

  private async follow(from: number, message: Extract<Message, { type: 'append' }>): Promise<void> {
    const { term, index, before, entries, commit } = message;
    this.role = 'follower';
    this.leader = from;
    this.wait();
    if (index > this.log.length || (index > 0 && this.log[index - 1]!.term !== before)) {
      this.options.transmit(from, { type: 'appended', term, index: this.log.length, ok: false });
      return;
    }
    const fresh = entries.findIndex((entry, i) => this.log[index + i]?.term !== entry.term);
    if (fresh >= 0) this.log = [...this.log.slice(0, index + fresh), ...entries.slice(fresh)];
    const held = index + entries.length;
    await this.save();
    if (this.term !== term) return;
    this.options.transmit(from, { type: 'appended', term, index: held, ok: true });
    this.commit(Math.min(commit, held));
  }
}
