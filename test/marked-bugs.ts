/**
 * The key events, by number, in the smallest run of each planted bug (docs/bugs/NAME.json). The
 * marks are model-labelled from the events and the bug's source, before the tools that are measured
 * against them were written. Liveness bugs have no marks, because their failure is a missing event.
 */
import { fileURLToPath } from 'node:url';
import { readSchedule } from '../project/files/read-schedule.ts';
import { Recording } from '../record/recording.ts';

/**
 * The two conflicting events (`earlier` is null if there is only one), and the first event in which
 * the planted code misbehaves.
 */
export type Marks = readonly [earlier: number | null, later: number, mistake: number];

export const MARKS: Readonly<Record<string, Marks>> = {
  'double-vote': [8, 10, 4],
  'votes-counted-not-collected': [15, 19, 7],
  'vote-of-any-term': [8, 12, 8],
  'vote-cleared-by-append': [6, 13, 9],
  'length-only-comparison': [16, 22, 20],
  'half-a-quorum': [1, 4, 1],
  'new-term-old-leader': [14, 16, 14],
  'truncates-always': [21, 23, 15],
  'matching-entry-rewritten': [11, 13, 13],
  'entries-appended-not-placed': [12, 14, 14],
  'previous-term-not-compared': [18, 20, 20],
  'unchecked-heartbeat': [12, 17, 17],
  'commit-to-end-of-log': [14, 17, 17],
  'old-leader-obeyed': [14, 22, 16],
  'match-from-own-log': [13, 15, 15],
  'match-goes-back': [10, 12, 12],
  'reply-of-any-term': [20, 31, 31],
  'hint-taken-for-match': [10, 26, 26],
  'commit-by-counting': [28, 32, 28],
  'most-frequent-match': [12, 16, 12],
  'upper-median': [4, 5, 5],
  'scan-stops-at-old-entry': [14, 16, 16],
  'forgotten-vote': [7, 9, 9],
  'early-vote': [null, 2, 2],
  'early-ack': [12, 15, 7],
  'term-not-saved': [null, 6, 6],
  'own-unwritten-entries-counted': [5, 7, 7],
  'tail-forgotten': [2, 8, 5],
  'wiped-disk': [9, 17, 11],
  'snapshot-past-applied': [27, 29, 15],
  'snapshot-drops-suffix': [22, 24, 24],
  'snapshot-keeps-conflict': [10, 21, 21],
  'stale-snapshot-installed': [24, 38, 33],
  'entries-in-place-of-snapshot': [5, 19, 18],
  'request-below-snapshot-refused': [19, 25, 17],
  'term-from-snapshot': [37, 46, 41],
  'change-before-own-commit': [6, 8, 8],
  'overlapping-changes': [10, 12, 12],
  'majority-of-all': [29, 35, 35],
  'new-voters-commit': [8, 11, 11],
  'one-old-voter': [4, 5, 5],
  'learners-counted': [16, 20, 14],
  'configuration-not-reverted': [52, 57, 24],
  'configuration-forgotten': [28, 30, 19],
  'configuration-when-applied': [27, 29, 15],
  'snapshot-without-configuration': [34, 40, 27],
  'pre-vote-counted': [8, 10, 8],
  'unconfirmed-read': [28, 29, 29],
  'read-before-own-commit': [4, 9, 9],
  'read-quorum-one-short': [28, 29, 29],
  'read-at-follower': [6, 7, 7],
  'lease-from-answer': [29, 30, 10],
  'lease-during-transfer': [26, 27, 10],
  'promise-forgotten': [35, 36, 20],
  'lease-without-margin': [29, 30, 6],
  'repeated-request': [6, 12, 9],
  'sessions-not-captured': [14, 39, 15],
  'answer-not-kept': [6, 12, 12],
};

/** Marks for bugs planted after the tools were written, labelled before the tools ran on them. */
export const HELD_OUT_MARKS: Readonly<Record<string, Marks>> = {
  // This run was shrunk again, and labelled after the tools had run on it.
  'learner-campaigns': [23, 27, 23],
  'read-before-apply': [16, 19, 19],
  'lease-until-step-down': [29, 30, 21],
  'filtered-on-arrival': [null, 16, 8],
  'answered-by-index': [null, 21, 20],
  'sessions-expire-locally': [14, 34, 15],
};

/** The MCP test's fixed script does not reach the planted function of these bugs. */
export const HIDDEN_MISTAKES = [
  'entries-in-place-of-snapshot',
  'learners-counted',
  'snapshot-without-configuration',
  'lease-from-answer',
  'lease-during-transfer',
  'promise-forgotten',
  'lease-without-margin',
  'repeated-request',
  'sessions-not-captured',
  'learner-campaigns',
  'lease-until-step-down',
  'filtered-on-arrival',
  'answered-by-index',
  'sessions-expire-locally',
];

/** The path of the smallest run of a planted bug. */
export function fileOfBug(name: string): string {
  return fileURLToPath(new URL(`../docs/bugs/${name}.json`, import.meta.url));
}

export function recordingOfBug(name: string): Recording {
  const { scenario, file } = readSchedule(fileOfBug(name));
  return new Recording(scenario.peer, file.schedule);
}
