/** Finds the history and the source lines that the page of a run shows. */
import { isAbsolute, sep } from 'node:path';
import type { SourceLocation } from '../contract/peer.ts';
import type { ExecutedCode } from '../lib/executed-code.ts';
import { locateConflict, locateEvents } from '../project/source/locate.ts';
import { recordCode } from '../project/source/record-code.ts';
import { SourceText } from '../project/source/source-text.ts';
import type { Conflict } from '../record/cause/conflict-type.ts';
import { findFileCrashes } from '../record/cause/file-crashes.ts';
import { openingRows } from '../record/cause/opening-rows.ts';
import type { Recording } from '../record/recording.ts';
import type { HistoryRow, SourceExcerpt, SourceRequest } from '../record/source.ts';
import { zip } from './columns/zip.ts';
import type { EventSource } from './data/run-data.ts';

/** A program reports its own lines, so its page covers the length of a shrunk counterexample. */
const MAX_EVENTS = 60;
/** JavaScript needs only the lines of the report, because {@link executedIn} has the other events. */
const JAVASCRIPT = /\.[cm]?[jt]sx?$/;

/** The lines of code on each side of a row's line. */
const CONTEXT_LINES = 12;

/** The code of a failing run is recorded whole up to this many events and bytes of the page. */
const [MAX_WHOLE_EVENTS, MAX_CODE_BYTES] = [20_000, 1_000_000];
/** Otherwise the page has this many events from the start, and for a failure from the end. */
const PART_EVENTS = 500;
/** The limit on the calls of a function in one event, and on the values of a line in one call. */
const MAX_REPEATS = 40;

interface Evidence {
  /** The suspects and the history of the report. */
  readonly findings?: Pick<Conflict, 'suspects' | 'cause' | 'history'>;
  readonly sources: readonly EventSource[] | null;
}

/** Returns what the report of the run has. A passing run has nothing, and only `hasCode` allows lines. */
export function evidenceOf(recording: Recording, hasCode: boolean): Evidence {
  const conflict = hasCode ? locateConflict(recording) : null;
  if (conflict === null) return { sources: hasCode ? [] : null };
  const { suspects, cause, history, misstep } = conflict;
  const text = new SourceText();
  const { culprit } = findFileCrashes(recording, misstep) ?? {};
  const [before, after] = openingRows(conflict);
  const reported = [
    ...before.flatMap((row) => quote(row, text) ?? []),
    ...(culprit ? locate(recording, [{ event: culprit.side.event, stacks: culprit.stacks }]) : []),
    ...suspects.flatMap(({ event, source }) =>
      source ? { ...withShortPaths(source), event } : [],
    ),
  ];
  // The page opens an event at its first source.
  const quoted = after.flatMap((row) => quote(row, text) ?? []);
  const isProgram = [...reported, ...quoted].some(({ file }) => !JAVASCRIPT.test(file));
  const others = eventsNear(recording, conflict).filter(
    (at) => !reported.some(({ event }) => event === at),
  );
  const near = isProgram
    ? locate(
        recording,
        others.map((event) => ({ event })),
      )
    : [];
  const rows = history?.rows.map((row) => ({ ...row, stack: row.stack.map(withShortPath) }));
  return {
    findings: {
      suspects: suspects.map((side) => ({ ...side, source: undefined })),
      cause,
      ...(history && { history: { ...history, rows: rows! } }),
    },
    sources: [...reported, ...near, ...quoted].toSorted((a, b) => a.event - b.event),
  };
}

/** Returns what the code did in the events that the page covers, which include those of the report. */
export function executedIn(
  recording: Recording,
  { findings, sources }: Evidence,
): ExecutedCode | undefined {
  const { length, violation } = recording;
  const reported = new Set(
    [...(sources ?? []), ...(findings?.history?.rows ?? [])].map(({ event }) => event),
  );
  const isInPart = (event: number): boolean =>
    event < PART_EVENTS ||
    reported.has(event) ||
    (violation !== null && event >= length - PART_EVENTS);
  const isWhole = violation !== null && length <= MAX_WHOLE_EVENTS;
  let code = recordCode(recording, (event) => isWhole || isInPart(event), MAX_REPEATS);
  // The child process may also run out of time.
  if (
    isWhole &&
    length > 2 * PART_EVENTS &&
    (code === null || zip(JSON.stringify(code)).length > MAX_CODE_BYTES)
  )
    code = recordCode(recording, isInPart, MAX_REPEATS);
  return code === null ? undefined : { ...code, files: code.files.map(withShortPath) };
}

function quote(
  { event, stack: [own, ...callers] }: HistoryRow,
  text: SourceText,
): EventSource | null {
  if (own === undefined) return null;
  const first = Math.max(1, own.line - CONTEXT_LINES);
  const lines = text.linesOf(own.file).slice(first - 1, own.line + CONTEXT_LINES);
  const code = first + lines.length > own.line ? { first, lines } : null;
  return { ...withShortPaths({ ...own, action: 'handle', callers, code }), event };
}

function locate(recording: Recording, requests: readonly SourceRequest[]): EventSource[] {
  return locateEvents(recording, requests).flatMap((excerpt, i) =>
    excerpt === null ? [] : [{ ...withShortPaths(excerpt), event: requests[i]!.event }],
  );
}

/** The events of the conflicting facts, and those nearest to the cause. */
function eventsNear({ events }: Recording, { cause, later, earlier }: Conflict): number[] {
  const near = Array.from({ length: 2 * MAX_EVENTS }, (_, i) => [cause - i, cause + i]).flat();
  return [...new Set([later.event, earlier?.event ?? -1, ...near])]
    .filter((event) => (events[event]?.node ?? 0) > 0)
    .slice(0, MAX_EVENTS);
}

/** A page may be published, so it does not name directories outside the project. */
function withShortPaths(excerpt: SourceExcerpt): SourceExcerpt {
  const { callers, condition } = excerpt;
  return {
    ...withShortPath(excerpt),
    callers: callers.map(withShortPath),
    condition: condition && withShortPath(condition),
  };
}

function withShortPath<T extends Pick<SourceLocation, 'file'>>(location: T): T {
  const { file } = location;
  return isAbsolute(file) ? { ...location, file: `…/${file.split(sep).at(-1)}` } : location;
}
