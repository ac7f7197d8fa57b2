/** What a mutable peer showed, as immutable data. Parts that have not changed are shared with the copy before. */
import type { Configuration, PeerView, ProgressView } from '../../../contract/index.ts';
import { sameCommand } from '../../node/commands.ts';
import { CapturedLog } from './captured-log.ts';

export interface CapturedView extends PeerView {
  readonly log: CapturedLog;
}

/** Copies `view`; returns `last`, the copy before, if nothing has changed since. */
export function captureView(view: PeerView, last: CapturedView | null): CapturedView {
  const { role, term, votedFor, leader, commitIndex, lastApplied } = view;
  const log = CapturedLog.of(view.log, last === null ? null : last.log);
  const progress = captureProgress(view.progress, last === null ? null : last.progress);
  const configuration = captureConfiguration(view.configuration, last?.configuration);
  const isLast =
    last !== null &&
    last.log === log &&
    last.progress === progress &&
    last.configuration === configuration &&
    last.role === role &&
    last.term === term &&
    last.votedFor === votedFor &&
    last.leader === leader &&
    last.commitIndex === commitIndex &&
    last.lastApplied === lastApplied;
  if (isLast) return last;
  const copy = { role, term, votedFor, leader, commitIndex, lastApplied, log, progress };
  return configuration === undefined ? copy : { ...copy, configuration };
}

function captureProgress(
  progress: PeerView['progress'],
  last: PeerView['progress'],
): PeerView['progress'] {
  // A peer without types may leave it out.
  if (progress === null || progress === undefined) return null;
  const copy = progress.map((each, id) => captureBeliefs(each, last?.[id] ?? null));
  const isLast = copy.length === last?.length && copy.every((each, id) => each === last[id]);
  return isLast ? last : copy;
}

function captureBeliefs(now: ProgressView | null, last: ProgressView | null): ProgressView | null {
  if (now === null || now === undefined) return null;
  const { matchIndex, nextIndex } = now;
  const isLast = last !== null && last.matchIndex === matchIndex && last.nextIndex === nextIndex;
  return isLast ? last : { matchIndex, nextIndex };
}

function captureConfiguration(
  now: Configuration | undefined,
  last: Configuration | undefined,
): Configuration | undefined {
  if (now === undefined || sameCommand(now, last)) return now === undefined ? undefined : last;
  const { voters, outgoing, learners } = now;
  return { voters: voters.slice(), outgoing: outgoing.slice(), learners: learners.slice() };
}
