/** Mistakes that people make, planted in the example Rafts. */
import type { Edit } from '../../host/class/testing.ts';

/** A name and the edits. The first edit is the line to repair. */
export type Mistake = readonly [name: string, ...edits: Edit[]];

/** In examples/class/raft.ts. */
export const IN_CLASS: readonly Mistake[] = [
  [
    'own vote not recorded',
    ['    this.votedFor = id;\n', '\n'],
    ['saveVote(this.term, id)', 'saveVote(this.term, this.votedFor)'],
  ],
  ['counts itself twice', ['holders.length + 1', 'holders.length + 2']],
  [
    'entries not awaited',
    ['await this.options.storage.saveEntries', 'void this.options.storage.saveEntries'],
  ],
  ['vote not loaded', ['this.votedFor = votedFor;', '']],
  [
    'acknowledges what it refuses',
    [
      'return { term: this.term, success: false, lastIndex: this.lastIndex };',
      'return { term: this.term, success: prevLogIndex <= this.lastIndex, lastIndex: this.lastIndex };',
    ],
  ],
  ['heartbeats after stepping down', ["if (this.role === 'leader') this.awaitLeader();", '']],
  ['votes for any log', ['request.lastLogTerm > lastTerm ||', 'request.lastLogTerm >= 0 ||']],
  ['votes twice', [' || (this.votedFor ?? from) !== from', '']],
  [
    'vote not recorded',
    [
      '    this.votedFor = from;\n    await this.options.storage.saveVote(this.term, from);\n',
      '\n',
    ],
  ],
  [
    'vote not awaited',
    [
      'await this.options.storage.saveVote(this.term, from)',
      'void this.options.storage.saveVote(this.term, from)',
    ],
  ],
  ['vote not saved', ['await this.options.storage.saveVote(this.term, from);', '']],
  ['candidacy not saved', ['await storage.saveVote(this.term, id);', '']],
  ['term not saved', ['await this.options.storage.saveVote(term, null);', '']],
  ['vote never cleared', ['    this.votedFor = null;\n    this.leader', '\n    this.leader']],
  ['longer log wins', ['(request.lastLogTerm === lastTerm && request', '(request']],
  [
    'stays leader',
    ["    this.role = 'follower';\n    this.term = term;", '\n    this.term = term;'],
  ],
  [
    'always truncates',
    [
      'if (fresh >= 0) await this.store(entries.slice(fresh), prevLogIndex + 1 + fresh);',
      'if (prevLogIndex >= this.snapshot.index) await this.store(entries, prevLogIndex + 1);',
    ],
  ],
  ['conflicts stay', ['this.termAt(index) !== term;', 'index > this.lastIndex;']],
  ['match not reset', ['this.matchIndex.set(to, 0);', 'this.matchIndex.set(to, this.lastIndex);']],
  ['old snapshot installed', ['snapshot.index > this.commitIndex', 'snapshot.index > 0']],
  [
    'acknowledges early',
    ['await this.append(command);', 'await this.append(command); resolve(true);'],
  ],
];

/** In the store on that class, or in its adapter. */
export const IN_STORE: readonly Mistake[] = [
  [
    'write not awaited',
    [
      'if (!(await this.raft.propose({ key, value }))) throw new NotLeader();',
      "if (this.raft.role !== 'leader') throw new NotLeader();\n    this.raft.propose({ key, value }).catch(() => {});",
    ],
  ],
  [
    'adapter reads locally',
    ['return await store.get(operation.key);', "return store['values'].get(operation.key);"],
  ],
  ['local read', ['!(await this.raft.read())', "this.raft.role !== 'leader'"]],
  [
    'adapter does not wait',
    [
      'return await store.set(operation.key, operation.value);',
      'return void store.set(operation.key, operation.value).catch(() => {});',
    ],
  ],
];

/** In test/guests/sync-raft.ts. */
export const IN_SYNC_CLASS: readonly Mistake[] = [
  ['own vote not recorded', ['this.votedFor = id;', '']],
  [
    'vote saved too early',
    [
      'this.votedFor = from;\n      this.persist();',
      'this.persist();\n      this.votedFor = from;',
    ],
  ],
  ['heartbeats not stopped', ['clearInterval(this.heartbeatTimer);', '']],
  [
    'old term committed',
    ['if (this.termAt(index) !== this.currentTerm) break;', ''],
    ['this.append({ term: this.currentTerm, data: null });', ''],
  ],
];

/** In lab/go/testing/solution/raft.go. */
export const IN_GO: readonly Mistake[] = [
  [
    'term reset at a start',
    [
      'rf.commitIndex, rf.lastApplied = rf.base, rf.base',
      'rf.commitIndex, rf.lastApplied = rf.base, rf.base\n\tif len(rf.log) == 1 { rf.currentTerm = 0 }',
    ],
  ],
  ['entries not persisted', ['args.Entries[i:]...)\n\t\t\trf.persist()', 'args.Entries[i:]...)\n']],
  ['vote not persisted', ['rf.persist() // the vote', '']],
  [
    'own vote not recorded',
    ['rf.currentTerm+1, rf.me, candidate', 'rf.currentTerm+1, nobody, candidate'],
  ],
  [
    'commits to the end of its log',
    ['min(args.LeaderCommit, reply.Next-1)', 'min(args.LeaderCommit, rf.lastIndex())'],
    [
      'rf.log[previous-rf.base+1:]...)',
      'rf.log[previous-rf.base+1:min(len(rf.log), previous-rf.base+2)]...)',
    ],
  ],
  ['match from own log', ['max(rf.matchIndex[server], reply.Next-1)', 'rf.lastIndex()']],
  [
    'vote for a longer log',
    ['args.LastLogTerm > lastTerm || args.LastLogTerm == lastTerm &&', 'lastTerm >= 0 &&'],
  ],
  ['vote of an earlier term counted', [' && rf.currentTerm == args.Term {', ' {']],
  [
    'applies from separate goroutines',
    ['rf.applyCh <- message', 'go func() { rf.applyCh <- message }()'],
  ],
  [
    'vote cleared by a heartbeat',
    [
      'rf.role = follower\n\t\trf.resetTimer()',
      'rf.role, rf.votedFor = follower, nobody\n\t\trf.resetTimer()',
    ],
  ],
];
