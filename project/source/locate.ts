/** Finds the user's line for events of a recording, for reports and the explorer. */
import { isAbsolute, relative, resolve } from 'node:path';
import type { SourceAction, SourceLocation } from '../../contract/index.ts';
import { withSources, type Conflict } from '../../record/cause/conflict.ts';
import type { Recording } from '../../record/recording.ts';
import type { Focus, SourceExcerpt, SourceRequest } from '../../record/source.ts';
import { collectNotes } from './collect.ts';
import { SourceText } from './source-text.ts';
import type { TracedNote } from './traced-notes.ts';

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
    const text = new SourceText();
    const thrown = requests.map(({ event }) => thrownIn(recording, event, text));
    const events = requests.map(({ event }, at) => (thrown[at] === null ? event : -1));
    const notes = recording.sources?.(events) ?? collectNotes(recording, events, text);
    return requests.map(({ focus }, at) => {
      const note = thrown[at] ?? chooseNote(notes[at] ?? [], focus);
      return note && excerptOf(note, text);
    });
  } catch {
    // Some runtimes have no inspector, and the violation must be reported anyway.
    return requests.map(() => null);
  }
}

/** Returns the conflict of a run, with the user's line for the cause or for each suspect. */
export function locateConflict(recording: Recording): Conflict | null {
  return withSources(recording, locateEvents);
}

/** The line that threw in an event, or null. */
function thrownIn({ events }: Recording, event: number, text: SourceText): TracedNote | null {
  const place = events[event]?.notes.find((note) => note.kind === 'threw')?.place ?? '';
  const [, file, line] = /^(.+?):([0-9]+)(?::[0-9]+)?$/.exec(place) ?? [];
  if (file === undefined || text.linesOf(file).length === 0) return null;
  const location = { file, line: Number(line) };
  const stack = [{ ...location, function: text.functionAt(location)?.name }];
  return { action: 'handle', text: 'throws', stack };
}

function chooseNote(notes: readonly TracedNote[], focus: Focus | undefined): TracedNote | null {
  const located = notes.filter(({ stack }) => stack.length > 0);
  for (const action of [...(focus?.actions ?? []), ...BY_IMPORTANCE]) {
    const alike = located.filter((note) => note.action === action);
    // The last change of a field gave it its value.
    const note =
      action === 'send' ? (alike.find(({ to }) => to === focus?.to) ?? alike[0]) : alike.at(-1);
    if (note !== undefined) return note;
  }
  return null;
}

function excerptOf(note: TracedNote, text: SourceText): SourceExcerpt {
  // A callback adds nothing to the function that contains it.
  const stack = note.stack.filter(
    (each, at, all) =>
      at === 0 || each.file !== all[at - 1]!.file || each.function !== all[at - 1]!.function,
  );
  const deciding = note.action === 'handle' ? 0 : stack.findIndex((each) => !isHelper(each, text));
  const at = Math.max(0, deciding);
  const own = stack[at]!;
  const lines = text.linesOf(own.file);
  const first = Math.max(1, own.line - CONTEXT_LINES);
  return {
    ...shorten(own),
    action: note.action,
    text: note.text,
    helpers: stack.slice(0, at).toReversed().map(shorten),
    callers: stack.slice(at + 1).map(shorten),
    condition: note.condition && shorten(note.condition),
    code:
      own.line > lines.length
        ? null
        : { first, lines: lines.slice(first - 1, own.line + CONTEXT_LINES) },
  };
}

/** Whether a function only does what its caller has decided. */
function isHelper(location: SourceLocation, text: SourceText): boolean {
  const { name = location.function ?? '', body } = text.functionAt(location) ?? {};
  if (/(?:^|[._#])(?:persist|save|store|send|reply|emit|write)(?:State|Message)?$/i.test(name)) {
    return true;
  }
  if (body === undefined) return false;
  return body.length <= 3 || (body.length <= 12 && !/\b(?:if|switch)\b/.test(body.join('\n')));
}

function shorten<T extends SourceLocation>(location: T): T {
  const path = relative('.', location.file);
  const isInside = !path.startsWith('..') && !isAbsolute(path);
  return { ...location, file: isInside ? path : resolve(location.file) };
}
