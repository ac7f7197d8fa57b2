/** Writes copies of the tests' Go solution, with planted mistakes. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Text of solution/raft.go, and what replaces it. */
export type Change = readonly [old: string, replacement: string];

export const MISTAKES = {
  'vote not persisted': [['rf.persist() // the vote', '']],
  'nextIndex not reset': [
    [
      'rf.nextIndex[server] = rf.lastIndex() + 1',
      'if !rf.hasLed { rf.nextIndex[server] = rf.lastIndex() + 1 }',
    ],
  ],
  'no heartbeats after re-election': [
    [
      'go rf.sendHeartbeats(rf.currentTerm)',
      'if !rf.hasLed { go rf.sendHeartbeats(rf.currentTerm) }',
    ],
  ],
  'applies from separate goroutines': [
    ['rf.applyCh <- message', 'go func() { rf.applyCh <- message }()'],
  ],
  'lock released before the vote is set': [
    ['rf.votedFor, reply.VoteGranted =', 'rf.mu.Unlock(); rf.mu.Lock(); $&'],
  ],
  'vote for a longer log': [
    ['args.LastLogTerm > lastTerm || args.LastLogTerm == lastTerm &&', 'lastTerm >= 0 &&'],
  ],
  'vote of an earlier term counted': [[' && rf.currentTerm == args.Term {', ' {']],
  'figure 8': [[' && rf.termAt(index) == term; index--', '; index--']],
} as const satisfies Readonly<Record<string, readonly Change[]>>;

const TEMPLATE = fileURLToPath(new URL('../../../cli/templates/lab-go', import.meta.url));
const SOLUTION = fileURLToPath(new URL('solution/raft.go', import.meta.url));

/**
 * Completes the skeleton of `init lab-go` in `folder`, and returns the directory of its package.
 * Throws if a change does not apply.
 */
export function writeSolution(folder: string, changes: readonly Change[] = []): string {
  cpSync(TEMPLATE, folder, { recursive: true });
  let text = readFileSync(SOLUTION, 'utf8');
  for (const [old, replacement] of changes) {
    if (!text.includes(old)) throw new Error(`the solution does not contain ${old}`);
    text = text.replace(old, replacement);
  }
  writeFileSync(join(folder, 'raft/raft.go'), text);
  return join(folder, 'raft');
}
