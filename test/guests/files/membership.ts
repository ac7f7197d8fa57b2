/** Edits that let the example class add or remove one voter at a time (dissertation §4.1). */
export const MEMBERSHIP = [
  [
    '  handle(from',
    `  membersAt(index) {
      const { log, snapshot } = this;
      const at = log.findLastIndex((entry, i) => entry.configuration && snapshot.index + i < index);
      const { voters } = log[at]?.configuration ?? snapshot.configuration ?? this.bootstrap;
      return { voters, index: snapshot.index + at + 1 };
    }
    get members() {
      return this.membersAt(Infinity);
    }
    get others() {
      return this.members.voters.filter((id) => id !== this.options.id);
    }
    get isRemoved() {
      const { voters, index } = this.members;
      return !voters.includes(this.options.id) && index <= this.commitIndex;
    }
    change(voters, learners) {
      return this.locked(async () => {
        const { voters: old, index } = this.members;
        const changed = [...voters, ...old].filter((id) => old.includes(id) !== voters.includes(id));
        const isReady = index <= this.commitIndex && this.termAt(this.commitIndex) === this.term;
        if (this.role !== 'leader' || !isReady || changed.length !== 1) return false;
        if (learners.length > 0 || voters.length === 0) return false;
        const entry = { term: this.term, command: null, configuration: { voters, learners } };
        await this.store([entry], this.lastIndex + 1);
        this.changedAt = this.lastIndex;
        this.nextIndex.set(changed[0], this.lastIndex);
        if (voters.length > old.length) this.matchIndex.set(changed[0], 0);
        else this.matchIndex.delete(changed[0]);
        await this.advanceCommit();
        return true;
      });
    }
    handle(from`,
  ],
  [
    'await this.observe(request.term);',
    `const isOutsider = request.type === 'RequestVote' && !this.members.voters.includes(from);
    if (isOutsider && this.leader !== null) return { term: this.term, success: false };
    await this.observe(request.term);`,
  ],
  [
    "if (this.role === 'leader') return;\n    const { id, others, storage } = this.options;",
    `if (this.role === 'leader') return;
    this.leader = null;
    if (this.isRemoved) return;
    const { others, options: { id, storage } } = this;`,
  ],
  // A server that joins again may have a new disk, so replies from before a change do not count.
  [
    '{ term, snapshot, commitIndex: leaderCommit }',
    '{ term, snapshot, commitIndex: leaderCommit, changedAt }',
  ],
  ['const match = ', 'if (changedAt !== this.changedAt) return;\nconst match = '],
  ['this.leader = this.options.id;', 'this.leader = this.options.id;\nthis.matchIndex.clear();'],
  ['this.options.others', 'this.others'],
  ['let votes = 1;', 'const votes = [id];'],
  ['votes++', 'votes.push(to)'],
  ['holders.length + 1', '[this.options.id, ...holders]'],
  [
    '2 * count > this.others.length + 1',
    '2 * this.members.voters.filter((id) => count.includes(id)).length > this.members.voters.length',
  ],
  [
    'return this.commit(index);',
    `{
      await this.commit(index);
      if (!this.isRemoved) return;
      clearTimeout(this.timer);
      this.dismissCallers();
      this.role = 'follower';
      this.leader = null;
      return;
    }`,
  ],
  [
    'if (success) await this.advanceCommit();',
    "if (success && this.role === 'leader') await this.advanceCommit();",
  ],
  [
    'term, data: machine.snapshot() }',
    `term, data: machine.snapshot(),
    configuration: { voters: this.membersAt(this.commitIndex).voters, learners: [], outgoing: [] } }`,
  ],
  ['await raft.start();', 'raft.bootstrap = runtime.bootstrap;\nawait raft.start();'],
  ['read: () => raft.read(),', 'reconfigure: (...members) => raft.change(...members),'],
];
