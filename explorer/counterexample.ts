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
  buildCounterexample,
  type CounterexampleTrace,
  type CounterexampleState,
} from '../record/counterexample/counterexample.ts';
import type { RunEvent, RunMessage } from '../record/recorder/run-event.ts';
import type { Recording } from '../record/recording.ts';
import { disconnectEnds } from '../sim/node/events.ts';
import type { Decision } from '../sim/schedule/decision.ts';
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
  const { violation, peer, schedule } = recording;
  // A counterexample consists of decisions, which a scripted run does not have.
  if (violation === null || !recording.canResume) return [];
  if (known === undefined && (schedule.decisions ?? recording.decisions).length > MAX_STEPS)
    return [];
  const story = known ?? buildCounterexample(peer, schedule);
  const events = findDecisionEvents(
    recording,
    story.steps.map(({ decision }) => decision),
  );
  const areAllNeeded = story.steps.every(({ necessary }) => isNecessary(necessary));
  const steps = story.steps.map((step, i): CounterexampleLine => {
    const { number, node, what, necessary, inPast, state } = step;
    const asides = [lostWriteReason(step) ?? [], neededLosses(story, step)].flat();
    return {
      event: events[i]!,
      step: `${number}${!areAllNeeded && isNecessary(necessary) ? '*' : ''}${inPast ? '' : '~'}`,
      node,
      text: numberByEvent(what, events) + asides.map((text) => ` (${text})`).join(''),
      state: formatState(state),
    };
  });
  const heal = recording.events.findIndex(({ name }) => name === 'heal');
  const healing = describeHealing(story).map((text) => text.replace(/^After step \d+ /, 'Then '));
  const summary = [
    ...closingRemarks(story),
    ...legendOf(story).map((text, at) => (at === 0 ? LEGEND : text)),
  ];
  return [...steps, ...remarks(heal, healing), ...remarks(-1, summary)];
}

const LEGEND = '(->#N) arrives in event #N, (->x) never arrives, (#N->) was sent because of #N.';

/** Converts the step numbers in `(->3,5)` and `(1->)` to event numbers, which the page uses. */
function numberByEvent(text: string, events: readonly number[]): string {
  return text.replaceAll(/\(->[\d,]+\)|\(\d+->\)/g, (reference) =>
    reference.replaceAll(/\d+/g, (step) => {
      const event = events[Number(step) - 1] ?? -1;
      return event < 0 ? `step ${step}` : `#${event}`;
    }),
  );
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

/**
 * Maps each decision to the number of its event, or -1 if none is found. Decisions are in event
 * order, but instantaneous events have no decision, so each search starts after the last match.
 */
export function findDecisionEvents<S, M extends PeerMessage>(
  { events, messages }: Recording<S, M>,
  decisions: readonly Decision[],
): number[] {
  let newest = -1;
  return decisions.map((decision) => {
    // A crash or restart can be part of the previous decision's event.
    const isAside = decision.do === 'crash' || decision.do === 'restart';
    for (let at = isAside ? Math.max(0, newest) : newest + 1; at < events.length; at++) {
      if (!isEventOf(events[at]!, decision, messages)) continue;
      newest = at;
      return at;
    }
    return -1;
  });
}

function isEventOf(
  { name, node, what, message, crashes, touches, happened }: RunEvent,
  decision: Decision,
  messages: readonly RunMessage[],
): boolean {
  switch (decision.do) {
    case 'deliver': {
      const { from, to, kind, nth } = decision;
      const arrived = messages[message];
      return (
        arrived?.from === from && arrived.to === to && arrived.kind === kind && arrived.nth === nth
      );
    }
    case 'timeout':
      return name === 'timer' && node === decision.node && what === decision.timer;
    case 'persist':
      return name === 'persisted' && node === decision.node;
    case 'fail-disk':
      return name === 'note' && node === decision.node;
    case 'fail-write':
      return name === 'refused' && node === decision.node;
    case 'apply':
      return name === 'applied' && node === decision.node;
    case 'snapshot':
      return name === 'snapshot' && node === decision.node;
    case 'propose':
    case 'ask':
      return name === decision.do && node === decision.node;
    case 'crash':
      return crashes.some((crash) => crash.node === decision.node);
    case 'disconnect':
      return name === 'disconnect' && areEnds(decision, disconnectEnds(happened));
    case 'restart':
      return (
        touches.some((touch) => touch.node === decision.node && touch.up) && name !== 'deliver'
      );
  }
}

function areEnds(
  { node, other }: Extract<Decision, { do: 'disconnect' }>,
  ends: readonly number[],
): boolean {
  return ends.includes(node) && ends.includes(other);
}
