/** Mistakes that need a crash between two saves, a call of `Kill`, a racing snapshot or a quiet end. */
import type { Mistake } from './mistakes.ts';
import type { Change } from './solution.ts';

const COMPACTED = 'rf.log, rf.base, rf.snapshot = log, index, snapshot\n';

/** Gives the solution a `Kill` with this body, and a channel `done` for it. */
export function killing(body: string): readonly Change[] {
  return [
    ['hasLed bool', '$&; done chan bool'],
    ['rf.changed = sync.NewCond(&rf.mu)', '$&; rf.done = make(chan bool)'],
    ['func (rf *Raft) GetState()', `func (rf *Raft) Kill() { ${body} }\n\n$&`],
  ];
}

export const CRASH_MISTAKES = {
  'two-saves': {
    part: 'D',
    harm: 'The trimmed log is saved before its snapshot, so a crash between the two loses applied entries.',
    changes: [
      [COMPACTED, 'rf.log, rf.base = log, index\n\trf.persist()\n\trf.snapshot = snapshot\n'],
    ],
  },
  'snapshot-set-after-unlock': {
    part: 'D',
    harm: 'Snapshot releases the lock between trimming the log and keeping its data, so another save stores only the first.',
    changes: [
      [
        'rf.compact(index, rf.termAt(index), snapshot)',
        `rf.log, rf.base = append([]Entry{{Term: rf.termAt(index)}}, rf.log[index-rf.base+1:]...), index
		rf.mu.Unlock()
		rf.mu.Lock()
		if rf.base == index {
			rf.snapshot = snapshot
			rf.persist()
		}`,
      ],
    ],
  },
  'term-below-snapshot': {
    part: 'D',
    harm: 'A leader reads the term of the entry that a reply confirms, which a later snapshot may have trimmed.',
    changes: [
      [
        'rf.nextIndex[server] = rf.matchIndex[server] + 1\n',
        '$&\tif method == "Raft.InstallSnapshot" { _ = rf.termAt(reply.Next - 1) }\n',
      ],
    ],
  },
  'kill-closes-apply-channel': {
    part: 'C',
    harm: 'Kill closes applyCh while the applier may still send on it, which panics.',
    changes: killing('close(rf.applyCh)'),
  },
  'kill-waits-for-nobody': {
    part: 'C',
    harm: 'Kill sends on a channel that nobody reads, so the tester waits for ever.',
    changes: killing('rf.done <- true'),
  },
  'start-blocks-after-kill': {
    part: 'C',
    harm: 'Kill keeps the lock, so a call of Start in the churn tests never returns.',
    changes: killing('rf.mu.Lock()'),
  },
  'lost-signal': {
    part: 'B',
    harm: 'The applier waits without looking for work first, so it sleeps through a commit if no other follows.',
    changes: [
      [
        'rf.applyCh <- message\n',
        `rf.mu.Lock()
		isIdle := rf.lastApplied >= rf.commitIndex
		rf.mu.Unlock()
		$&		if isIdle {
			rf.mu.Lock()
			rf.changed.Wait()
			rf.mu.Unlock()
		}
`,
      ],
    ],
  },
} as const satisfies Readonly<Record<string, Mistake>>;
