/** Finds the history and the source lines that the page of a run shows. */
import { isAbsolute, sep } from 'node:path';
import type { SourceLocation } from '../contract/peer.ts';
import { locateEvents } from '../project/source/locate.ts';
import { SourceText } from '../project/source/source-text.ts';
import { conflictOf, suspectRequests } from '../record/cause/conflict.ts';
import { findFileCrashes } from '../record/cause/file-crashes.ts';
import { foldFileRows } from '../record/history/file-rows.ts';
import { selectRows } from '../record/history/history.ts';
import { joinVotes } from '../record/history/rows.ts';
import type { Recording } from '../record/recording.ts';
import type { FactHistory, HistoryRow, SourceExcerpt, SourceRequest } from '../record/source.ts';
import type { EventSource } from './data/run-data.ts';

/** A program reports its own lines, so its page covers the length of a shrunk counterexample. */
const MAX_EVENTS = 60;
/** JavaScript is traced statement by statement, so its page covers only the first events. */
const MAX_TRACED = 3;
const JAVASCRIPT = /\.[cm]?[jt]sx?$/;

/** The lines of code on each side of a row's line. */
const CONTEXT_LINES = 12;

interface Evidence {
  readonly history?: FactHistory | undefined;
  readonly sources: readonly EventSource[] | null;
}

/** A passing run has no history and no lines. Unless `hasCode`, the history names no functions. */
export function evidenceOf(recording: Recording, hasCode: boolean): Evidence {
  const conflict = conflictOf(recording);
  if (!hasCode) return { history: untracedHistory(recording), sources: null };
  if (conflict === null) return { sources: [] };
  const request = conflict.misstep === null ? undefined : suspectRequests(recording)[0];
  const { history: found, cause } = locateEvents.history(recording, request) ?? {};
  const history = found && {
    ...found,
    rows: found.rows.map((row) => ({ ...row, stack: row.stack.map(withShortPath) })),
  };
  const text = new SourceText();
  const sources = [
    ...(found?.isTraced ? locate(recording, undoneCalls(recording)) : locateNearCause(recording)),
    ...(request && cause ? [{ ...withShortPaths(cause), event: request.event }] : []),
    ...(found?.rows ?? []).toReversed().flatMap((row) => quote(row, text) ?? []),
  ];
  return { history, sources: sources.toSorted((a, b) => a.event - b.event) };
}

function untracedHistory(recording: Recording): FactHistory | undefined {
  const selected = selectRows(recording);
  if (selected === null) return undefined;
  const rows = foldFileRows(joinVotes(selected.rows.map((row) => ({ ...row, stack: [] })))).map(
    ({ event, node, text }) => ({ event, node, text, stack: [], isContext: false }),
  );
  return { subject: selected.subject, rows, isTraced: false };
}

function quote(
  { event, stack: [own, ...callers] }: HistoryRow,
  text: SourceText,
): EventSource | null {
  if (own === undefined) return null;
  const first = Math.max(1, own.line - CONTEXT_LINES);
  const lines = text.linesOf(own.file).slice(first - 1, own.line + CONTEXT_LINES);
  const code = first + lines.length > own.line ? { first, lines } : null;
  return { ...withShortPaths({ ...own, action: 'handle', helpers: [], callers, code }), event };
}

/** Asks for the line of the file call that a crash has undone, if there is one. */
function undoneCalls(recording: Recording): SourceRequest[] {
  const { culprit } = findFileCrashes(recording, conflictOf(recording)!.misstep) ?? {};
  return culprit ? [{ event: culprit.side.event, stacks: culprit.stacks }] : [];
}

/** Returns the lines of the suspects, the conflicting facts and the events nearest to the cause. */
function locateNearCause(recording: Recording): EventSource[] {
  const requests = chooseEvents(recording);
  const first = locate(recording, requests.slice(0, MAX_TRACED));
  const isReported = first.some(({ file }) => !JAVASCRIPT.test(file));
  const others = isReported ? locate(recording, requests.slice(MAX_TRACED)) : [];
  return [...first, ...others];
}

function locate(recording: Recording, requests: readonly SourceRequest[]): EventSource[] {
  return locateEvents(recording, requests).flatMap((excerpt, i) =>
    excerpt === null ? [] : [{ ...withShortPaths(excerpt), event: requests[i]!.event }],
  );
}

function chooseEvents(recording: Recording): SourceRequest[] {
  const conflict = conflictOf(recording)!;
  const { cause } = conflict;
  const near = Array.from({ length: 2 * MAX_EVENTS }, (_, i) => [cause - i, cause + i]).flat();
  const others = [conflict.later.event, conflict.earlier?.event, ...near];
  const requests = [
    ...undoneCalls(recording),
    ...suspectRequests(recording),
    ...others.map((event = -1): SourceRequest => ({ event })),
  ];
  return requests
    .filter(({ event }) => (recording.events[event]?.node ?? 0) > 0)
    .filter(({ event }, i, all) => all.findIndex((each) => each.event === event) === i)
    .slice(0, MAX_EVENTS);
}

/** A page may be published, so it does not name directories outside the project. */
function withShortPaths(excerpt: SourceExcerpt): SourceExcerpt {
  const { helpers, callers, condition } = excerpt;
  return {
    ...withShortPath(excerpt),
    helpers: helpers.map(withShortPath),
    callers: callers.map(withShortPath),
    condition: condition && withShortPath(condition),
  };
}

function withShortPath<T extends SourceLocation>(location: T): T {
  const { file } = location;
  return isAbsolute(file) ? { ...location, file: `…/${file.split(sep).at(-1)}` } : location;
}
