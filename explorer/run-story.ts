/** The story of a short failing run (see record/counterexample/), with the event that each step became. */
import type { Recording } from '../record/recording.ts';
import { NONE, type PeerMessage } from '../contract/peer.ts';
import { isNecessary } from '../record/counterexample/necessity.ts';
import { tellStory, type Story, type StoryState } from '../record/counterexample/story.ts';
import {
  healingWords,
  lostWriteReason,
  neededLosses,
  summaryOf,
} from '../record/counterexample/story-words.ts';
import type { StoryLine } from './data/run-data.ts';
import { eventsOf } from './decision-events.ts';

/** Nobody reads more steps than these one by one. Of longer runs the page picks the turning points. */
const MOST_STEPS = 60;

/** The lines; none if nothing broke. `told`: a story of the same schedule that already knows what mattered. */
export function storyOf<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  told?: Story,
): StoryLine[] {
  const { violation, peer, schedule } = recording;
  // A story is told of decisions.
  if (violation === null || !recording.canResume) return [];
  if (told === undefined && (schedule.decisions ?? recording.decisions).length > MOST_STEPS)
    return [];
  const story = told ?? tellStory(peer, schedule);
  const events = eventsOf(
    recording,
    story.steps.map(({ decision }) => decision),
  );
  const areAllNeeded = story.steps.every(({ necessary }) => isNecessary(necessary));
  const steps = story.steps.map((step, i): StoryLine => {
    const { number, node, what, necessary, inPast, state } = step;
    const asides = [lostWriteReason(step) ?? [], neededLosses(story, step)].flat();
    return {
      event: events[i]!,
      step: `${number}${!areAllNeeded && isNecessary(necessary) ? '*' : ''}${inPast ? '' : '~'}`,
      node,
      text: what + asides.map((text) => ` (${text})`).join(''),
      state: stateWords(state),
    };
  });
  const heal = recording.events.findIndex(({ name }) => name === 'heal');
  return [...steps, ...remarks(heal, healingWords(story)), ...remarks(-1, summaryOf(story))];
}

function remarks(event: number, texts: readonly string[]): StoryLine[] {
  return texts.map((text) => ({ event, step: '', node: NONE, text, state: '' }));
}

function stateWords({ role, term, vote, commit, log }: StoryState): string {
  return [
    `${role} t${term}`,
    vote === NONE ? 'no vote' : `vote n${vote}`,
    ...(commit === null ? [] : [`commit ${commit}`]),
    `log terms ${log}`,
  ].join(' · ');
}
