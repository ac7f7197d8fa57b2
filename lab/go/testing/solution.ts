/** Writes copies of the tests' Go solution, with planted mistakes. */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Text of a solution, and what replaces it. In the replacement, `$&` stands for that text. */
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
  'own vote not persisted': [
    [
      'rf.currentTerm+1, rf.me, candidate\n\trf.persist()',
      'rf.currentTerm+1, nobody, candidate\n\trf.persist(); rf.votedFor = rf.me',
    ],
  ],
  'figure 8': [[' && rf.termAt(index) == term; index--', '; index--']],
} as const satisfies Readonly<Record<string, readonly Change[]>>;

/** These fail the tests that {@link writeCheckout} adds. */
export const TESTED_MISTAKES = {
  'sends under the lock': [
    ['rf.mu.Unlock()\n\t\trf.applyCh <- message', 'rf.applyCh <- message\n\t\trf.mu.Unlock()'],
  ],
  'one call at a time': [
    ['hasLed bool', '$&; isBusy [3]bool'],
    ['replicate(server int) {', '$& if rf.isBusy[server] { return }; rf.isBusy[server] = true'],
    [
      'if !rf.peers[server].Call(method, args, &reply) {',
      'ok := rf.peers[server].Call(method, args, &reply); rf.mu.Lock(); rf.isBusy[server] = false; rf.mu.Unlock(); if !ok {',
    ],
  ],
} as const satisfies Readonly<Record<string, readonly Change[]>>;

/** These take a part of the lab out of the solution. */
export const UNWRITTEN = {
  replication: [
    'rf.log = append(rf.log, Entry{rf.currentTerm, command})',
    'if true { return -1, -1, true }',
  ],
  persistence: ['rf.persister.Save(state.Bytes(), rf.snapshot)', ''],
} as const satisfies Readonly<Record<string, Change>>;

const COURSE = fileURLToPath(new URL('course', import.meta.url));
const TEMPLATE = fileURLToPath(new URL('../../../cli/templates/lab-go', import.meta.url));

/** The file of the solution that most tests use. */
export const SOLUTION = fileURLToPath(new URL('solution/raft.go', import.meta.url));

/**
 * Completes the skeleton of `init lab-go` in `folder`, and returns the directory of its package.
 * The changes are applied in order to a copy of `file`. Throws if one does not apply.
 */
export function writeSolution(
  folder: string,
  changes: readonly Change[] = [],
  file: string = SOLUTION,
): string {
  cpSync(TEMPLATE, folder, { recursive: true });
  let text = readFileSync(file, 'utf8');
  for (const [old, replacement] of changes) {
    if (!text.includes(old)) throw new Error(`the solution does not contain ${old}`);
    text = text.replace(old, replacement);
  }
  writeFileSync(join(folder, 'raft/raft.go'), text);
  return join(folder, 'raft');
}

/** Like {@link writeSolution}, with a stand-in for the course's tester and no configuration file. */
export function writeCheckout(folder: string, changes: readonly Change[] = []): string {
  const directory = writeSolution(folder, changes);
  rmSync(join(folder, 'raft-sim.config.ts'));
  cpSync(COURSE, folder, { recursive: true });
  return directory;
}
