/** Chooses the events of a run whose source lines the page shows, and finds those lines. */
import { isAbsolute, sep } from 'node:path';
import type { SourceLocation } from '../contract/peer.ts';
import { locateEvents } from '../project/source/locate.ts';
import { conflictOf, suspectRequests } from '../record/cause/conflict.ts';
import { findFileCrashes } from '../record/cause/file-crashes.ts';
import type { Recording } from '../record/recording.ts';
import type { SourceExcerpt, SourceRequest } from '../record/source.ts';
import type { EventSource } from './data/run-data.ts';

/** A program reports its own lines, so its page covers the length of a shrunk counterexample. */
const MAX_EVENTS = 60;
/** JavaScript is traced with the inspector, which takes a second or two for each event. */
const MAX_TRACED = 3;
const JAVASCRIPT = /\.[cm]?[jt]sx?$/;

/**
 * Returns the lines of the suspects, the conflicting facts and the events nearest to the cause, by
 * event. A passing run has none.
 */
export function sourcesOf(recording: Recording): EventSource[] {
  if (recording.violation === null) return [];
  const requests = chooseEvents(recording);
  const first = locate(recording, requests.slice(0, MAX_TRACED));
  const isReported = first.some(({ file }) => !JAVASCRIPT.test(file));
  const others = isReported ? locate(recording, requests.slice(MAX_TRACED)) : [];
  return [...first, ...others].toSorted((a, b) => a.event - b.event);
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
  const { culprit } = findFileCrashes(recording, conflict.misstep) ?? {};
  const requests = [
    ...(culprit ? [{ event: culprit.side.event, stacks: culprit.stacks }] : []),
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
