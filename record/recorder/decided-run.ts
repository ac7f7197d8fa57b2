/** Writes a recorded run down as decisions, so that other schedules can branch off from it. */
import type { PeerMessage } from '../../contract/peer.ts';
import {
  DecisionRecorder,
  type RecorderSource,
} from '../../sim/scheduler/decisions/decision-recorder.ts';
import type { Described } from '../../sim/node/envelope.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import type { Aside, RunEvent } from './run-event.ts';

export interface DecidedRun {
  readonly decisions: readonly Decision[];
  /** By event: how many of them had been taken before it. */
  readonly counts: readonly number[];
  /** How many of them came before the heal phase; -1: there was none. */
  readonly beforeHeal: number;
}

export function decidedRunOf<S, M extends PeerMessage>(
  peer: Described<M>,
  events: readonly RunEvent<S, M>[],
  source: RecorderSource,
): DecidedRun {
  const recorder = new DecisionRecorder<M>(peer);
  recorder.attach(source);
  const counts: number[] = [];
  const tell = (asides: readonly Aside[]): void => {
    for (const aside of asides) {
      if (aside.kind === 'crash') {
        const { node, survival, cause } = aside.crash;
        recorder.onCrash(node, survival, cause);
      } else if (aside.kind === 'restart') recorder.onRestart(aside.node);
      else if (aside.kind === 'offer') recorder.onProposal(aside.node, aside.command);
      else if (aside.kind === 'ask') recorder.onRequest(aside.node, aside.request);
      else if (aside.kind === 'note') recorder.onNote(aside.note);
    }
  };
  for (const { number, happened, arrived, discarded, asides } of events) {
    counts.push(recorder.decisions.length);
    if (arrived !== null) recorder.named(arrived.number, arrived);
    tell(asides);
    recorder.onEvent({ number, event: happened, discarded });
  }
  return { decisions: recorder.decisions, counts, beforeHeal: recorder.beforeHeal };
}
