/** Converts the counterexample of a short failing run to lines that link to their events. */
import { NONE, type PeerMessage } from '../contract/peer.ts';
import { isNecessary } from '../record/counterexample/necessity.ts';
import {
  describeHealing,
  lostWriteReason,
  neededLosses,
  closingRemarks,
  legendOf,
} from '../record/counterexample/summary.ts';
import {
  counterexampleOf,
  type CounterexampleTrace,
  type CounterexampleState,
} from '../record/counterexample/counterexample.ts';
import { recordSteps } from '../record/counterexample/record.ts';
import { normalise, stepEvents } from '../record/counterexample/settle.ts';
import type { Recording } from '../record/recording.ts';
import type { CounterexampleLine } from './data/run-data.ts';

/** For a run with more decisions than this, the page lists only key events. */
const MAX_STEPS = 60;

/**
 * Returns no lines if there is no violation. `known` is an existing counterexample of the same
 * schedule, which already records which steps are necessary.
 */
export function counterexampleLines<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  known?: CounterexampleTrace,
): CounterexampleLine[] {
  const { violation, schedule } = recording;
  // A counterexample consists of decisions, which a scripted run does not have.
  if (violation === null || !recording.canResume) return [];
  if (known === undefined && (schedule.decisions ?? recording.decisions).length > MAX_STEPS)
    return [];
  const story = known ?? counterexampleIn(recording);
  const areAllNeeded = story.steps.every(({ necessary }) => isNecessary(necessary));
  const steps = story.steps.map((step): CounterexampleLine => {
    const { number, node, what, necessary, inPast, state } = step;
    const asides = [lostWriteReason(step) ?? [], neededLosses(story, step)].flat();
    return {
      event: step.event,
      step: `${number}${!areAllNeeded && isNecessary(necessary) ? '*' : ''}${inPast ? '' : '~'}`,
      node,
      text: what + asides.map((text) => ` (${text})`).join(''),
      state: formatState(state),
    };
  });
  const heal = recording.events.findIndex(({ name }) => name === 'heal');
  const summary = [...closingRemarks(story), ...legendOf(story)];
  return [...steps, ...remarks(heal, describeHealing(story)), ...remarks(-1, summary)];
}

/** A timed run has more events than its decisions do, and the page uses the numbers of the former. */
function counterexampleIn<S, M extends PeerMessage>(
  recording: Recording<S, M>,
): CounterexampleTrace {
  const { peer, schedule } = recording;
  const record = recordSteps(peer, normalise(peer, schedule));
  return counterexampleOf(record, {}, stepEvents(recording));
}

function remarks(event: number, texts: readonly string[]): CounterexampleLine[] {
  return texts.map((text) => ({ event, step: '', node: NONE, text, state: '' }));
}

function formatState({ role, term, vote, commit, log }: CounterexampleState): string {
  return [
    `${role} t${term}`,
    vote === NONE ? 'no vote' : `vote n${vote}`,
    ...(commit === null ? [] : [`commit ${commit}`]),
    `log terms ${log}`,
  ].join(' · ');
}
