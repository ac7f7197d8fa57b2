/** Describes a step of a counterexample in a few plain words, for the short report. */
import { NONE } from '../../contract/peer.ts';
import { formatRange } from '../format/format.ts';
import { describeTrigger, isWait, type RecordedStep } from '../format/steps.ts';

export interface BriefStep {
  /** What the server handled, with all details and then without them. */
  readonly inputs: readonly [long: string, short: string];
  /** What changed at the server. It may be empty. */
  readonly outcome: string;
}

/** `number` is that of the step, from 1. */
export function briefOf(step: RecordedStep, number: number, showsLog: boolean): BriefStep {
  return { inputs: inputsOf(step, number), outcome: changesOf(step, showsLog).join(', ') };
}

function inputsOf(step: RecordedStep, number: number): BriefStep['inputs'] {
  const { decision, cause, ended, discarded } = step;
  if (decision.do === 'deliver') {
    const { from, kind, says = kind, again } = decision;
    const verb = discarded === null ? 'receives' : 'does not receive';
    const origin = `from n${from}${again ? ' again' : ''}${cause < 0 || cause + 2 === number ? '' : ` (sent in step ${cause + 1})`}`;
    return [`${verb} ${says} ${origin}`, `${verb} ${kind} ${origin}`];
  }
  let text = describeTrigger(step);
  if (decision.do === 'restart' && decision.empty !== true) text = 'restarts';
  if (decision.do === 'persist')
    text = isWait(ended[0]) ? 'a file call returns' : 'a write finishes';
  if (decision.do === 'crash') {
    const verb = decision.power === undefined ? 'crashes' : 'loses power';
    text = ended.length > decision.writes ? `${verb} during a write` : verb;
  }
  return [text, text];
}

function changesOf(
  { decision, node, before, after, down }: RecordedStep,
  showsLog: boolean,
): string[] {
  // A start that throws leaves the view from before the crash.
  if (down !== null || decision.do === 'restart') return [];
  const { role, term, votedFor, log, commitIndex } = after;
  const isNewTerm = term !== before.term;
  let kept = Math.min(log.lastIndex, before.log.lastIndex);
  const floor = Math.max(log.snapshotIndex, before.log.snapshotIndex);
  while (kept > floor && log.entryAt(kept)?.term !== before.log.entryAt(kept)?.term) kept--;
  kept = Math.max(kept, floor);
  const entries = (last: number): string =>
    `${last === kept + 1 ? 'entry' : 'entries'} ${formatRange(kept + 1, last)}`;
  const votes = votedFor !== NONE && votedFor !== node && votedFor !== before.votedFor;
  return [
    role !== before.role ? `becomes ${role} in term ${term}` : isNewTerm && `enters term ${term}`,
    votes && `votes for n${votedFor}`,
    showsLog &&
      log.snapshotIndex > before.log.snapshotIndex &&
      `compacts up to ${log.snapshotIndex}`,
    showsLog &&
      before.log.lastIndex > kept &&
      log.lastIndex <= kept &&
      `drops ${entries(before.log.lastIndex)}`,
    showsLog &&
      log.lastIndex > kept &&
      `${before.log.lastIndex > kept ? 'rewrites' : 'appends'} ${entries(log.lastIndex)}`,
    commitIndex > before.commitIndex && `${showsLog ? 'commits' : 'applies'} up to ${commitIndex}`,
  ].filter((each) => each !== false);
}
