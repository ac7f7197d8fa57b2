/** Mistakes that do their harm long after the faulty line has run, each with the function that a report must name. */
import { fileURLToPath } from 'node:url';
import { SOLUTION, type Change } from './solution.ts';

interface TracedMistake {
  readonly file: string;
  readonly changes: readonly Change[];
}

export const TRACED_MISTAKES: Readonly<Record<string, TracedMistake>> = {
  // The restart replaces the term of the snapshot by its index, so the server wins votes that it should not get.
  'restored-term': {
    file: fileURLToPath(new URL('replicators/raft.go', import.meta.url)),
    changes: [['= currentTerm, votedFor, log\n', '$&\trf.log[0].Term = rf.log[0].Index\n']],
  },
  // The entries of a log that ends before the snapshot move behind it.
  'keeps-short-log': {
    file: SOLUTION,
    changes: [
      [
        'rf.compact(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)',
        'old := rf.log[1:]\n\t\t$&\n\t\tif len(rf.log) == 1 {\n\t\t\trf.log = append(rf.log, old...)\n\t\t}',
      ],
    ],
  },
  // The service is told to install a snapshot that entries have overtaken.
  'cond-accepts-old': {
    file: SOLUTION,
    changes: [
      ['\thasLed bool', '$&\n\toffered *ApplyMsg\n\tisAsking bool'],
      [
        'rf.compact(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)\n\t\trf.commit(args.LastIncludedIndex)',
        `rf.offered = &ApplyMsg{SnapshotValid: true, Snapshot: args.Data, SnapshotIndex: args.LastIncludedIndex, SnapshotTerm: args.LastIncludedTerm}
		rf.changed.Signal()`,
      ],
      [
        'for rf.lastApplied >= rf.commitIndex {',
        'for rf.isAsking || rf.lastApplied >= rf.commitIndex && rf.offered == nil {',
      ],
      [
        'if rf.lastApplied < rf.base {',
        'if rf.offered != nil {\n\t\t\tmessage, rf.offered, rf.isAsking = *rf.offered, nil, true\n\t\t} else $&',
      ],
      [
        'func (rf *Raft) compact(',
        `func (rf *Raft) CondInstallSnapshot(term, index int, snapshot []byte) bool {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.isAsking = false
	rf.changed.Signal()
	if index > rf.commitIndex {
		rf.compact(index, term, snapshot)
		rf.commitIndex, rf.lastApplied = index, index
	}
	return true
}

$&`,
      ],
    ],
  },
};
