/** Gives an optional run to the child process of a report. */
import type { ReportNote } from '../lib/notes.ts';
import { evaluatedModules } from '../project/config/evaluated.ts';
import { askChild } from '../project/source/child.ts';
import { callSites } from '../project/source/running-step.ts';
import { usersFiles } from '../project/source/stack-files.ts';
import { neededFunctions, omission, type NotesRequest } from './find-notes.ts';

/** Says which modules may be loaded to create the peer again. */
export interface Origin {
  /** The files that have called `hostRaft`, innermost first, and those that have asked for the report. */
  readonly files: readonly string[];
  readonly callers: readonly string[];
  readonly evaluated: readonly string[];
}

export interface ChildRequest extends NotesRequest {
  /** This is present only if the run needs the user's functions. */
  readonly origin?: Origin;
}

/** `sites` is the stack that has called `hostRaft`. Never throws. */
export function notesFromChild(
  request: NotesRequest,
  sites: readonly NodeJS.CallSite[],
): ReportNote[] {
  try {
    const files = neededFunctions(request).length > 0 ? usersFiles(sites) : [];
    const callers = [...process.argv.slice(1, 2), ...usersFiles(callSites())];
    const whole: ChildRequest =
      files.length === 0
        ? request
        : { ...request, origin: { files, callers, evaluated: evaluatedModules(files) } };
    const answer = askChild('host/notes-main', whole) as ReportNote[] | string;
    return typeof answer === 'string' ? [omission(request, answer)] : answer;
  } catch (error) {
    return [omission(request, (error as Error).message)];
  }
}
