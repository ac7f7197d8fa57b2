/** Finds the user's line for events of a recording, for reports and the explorer. */
import { readFileSync } from 'node:fs';
import { isAbsolute, relative, resolve } from 'node:path';
import type { SourceAction, SourceLocation, SourceNote } from '../../contract/index.ts';
import { withSources, type Conflict } from '../../record/cause/conflict.ts';
import type { Recording } from '../../record/recording.ts';
import type { Focus, SourceExcerpt, SourceRequest } from '../../record/source.ts';
import { collectNotes } from './collect.ts';

/** The actions that say most about a step, in that order. */
const BY_IMPORTANCE: readonly SourceAction[] = [
  'role',
  'log',
  'commitIndex',
  'votedFor',
  'term',
  'apply',
  'progress',
  'send',
  'write',
  'answer',
  'handle',
];

/** The lines of code that an excerpt holds on each side of its line. */
const CONTEXT_LINES = 8;

/**
 * Returns the user's line for each request, or null where it is unknown. It repeats the run once.
 * The effort is bounded and is spent on the first requests first. Never throws.
 */
export function locateEvents(
  recording: Recording,
  requests: readonly SourceRequest[],
): (SourceExcerpt | null)[] {
  try {
    const events = requests.map(({ event }) => event);
    const notes = recording.sources?.(events) ?? collectNotes(recording, events);
    return requests.map(({ focus }, at) => excerptOf(notes[at] ?? [], focus));
  } catch {
    // Some runtimes have no inspector, and the violation must be reported anyway.
    return requests.map(() => null);
  }
}

/** Returns the conflict of a run, with the user's line for the cause or for each suspect. */
export function locateConflict(recording: Recording): Conflict | null {
  return withSources(recording, locateEvents);
}

function excerptOf(notes: readonly SourceNote[], focus: Focus | undefined): SourceExcerpt | null {
  const located = notes.filter(({ stack }) => stack.length > 0);
  for (const action of [...(focus?.actions ?? []), ...BY_IMPORTANCE]) {
    const alike = located.filter((note) => note.action === action);
    const note = alike.find(({ to }) => to === focus?.to) ?? alike[0];
    if (note === undefined) continue;
    const [own, ...callers] = note.stack.map(shorten);
    return { ...own!, action, callers, code: readCode(own!) };
  }
  return null;
}

function shorten(location: SourceLocation): SourceLocation {
  const path = relative('.', location.file);
  const isInside = !path.startsWith('..') && !isAbsolute(path);
  return { ...location, file: isInside ? path : resolve(location.file) };
}

function readCode({ file, line }: SourceLocation): SourceExcerpt['code'] {
  try {
    const all = readFileSync(file, 'utf8').split(/\r?\n/);
    const first = Math.max(1, line - CONTEXT_LINES);
    return line > all.length ? null : { first, lines: all.slice(first - 1, line + CONTEXT_LINES) };
  } catch {
    // A program may have been built elsewhere.
    return null;
  }
}
