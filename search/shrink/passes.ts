/** Which passes shrinking consists of, and in which order. */
import { dropServers, mergeServers } from './fewer-servers.ts';
import { endAlone, leaveOut, leaveOutByName, leaveOutKinds, leaveOutRounds } from './leave-out.ts';
import type { Pass } from './pass.ts';
import { calmTheWorld, plainNames, simplerWords } from './simplify.ts';

/** For a run as it was found, thousands of decisions long. */
export const BEGINNING: readonly Pass[] = [endAlone, calmTheWorld, leaveOutKinds, leaveOut];

/** For what is left, whenever it has changed; those that save most come first. */
export const PASSES: readonly Pass[] = [
  calmTheWorld,
  dropServers,
  mergeServers,
  leaveOutKinds,
  leaveOutRounds,
  leaveOut,
  simplerWords,
];

/** When nothing more is found. Names do not matter to what can be left out. */
export const FINISHING: readonly Pass[] = [leaveOut, leaveOutByName, plainNames];
