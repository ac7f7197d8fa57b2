/** Compares the explanation of a failure with the faulty steps that its model labels. */
import type { AnyInput, Durable, Peer, PeerConfig } from '../../contract/index.ts';
import { countBelow } from '../../lib/arrays.ts';
import { diagnosisOf } from '../../record/counterexample/diagnosis.ts';
import { stepEvents } from '../../record/counterexample/settle.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { Recording } from '../../record/recording.ts';
import { withClients } from '../../scenarios/subject.ts';
import { shrink } from '../../search/shrink/shrink.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';

/** The exports of a model; see model.ts. */
export interface Model {
  readonly default: Peer;
  readonly isFaultyStep?: (config: PeerConfig, state: unknown, input: AnyInput) => boolean;
  readonly isFaultyInit?: (config: PeerConfig, durable: Durable) => boolean;
}

export interface Score {
  /** The length of the shrunk run. */
  readonly decisions: number;
  readonly hasCause: boolean;
  /** Whether the cause, or one of the suspects, is a faulty step. */
  readonly isHit: boolean;
}

/** This benchmark shrinks each failure with at most this many runs. */
const SHRINK_RUNS = 400;

/** Shrinks a failing schedule and scores its explanation. Returns null if it depends on timing. */
export function scoreExplanation(model: Model, failing: Schedule): Score | null {
  try {
    return scoreShrunk(model, failing);
  } catch (error) {
    if (error instanceof RaftSimError && error.code === 'E_TIMING') return null;
    throw error;
  }
}

function scoreShrunk(model: Model, failing: Schedule): Score {
  const peer = withClients(model.default);
  const { schedule, decisions } = shrink(peer, failing, SHRINK_RUNS)!.best;
  const recording = new Recording(peer, schedule, { strict: false });
  const { cause, suspects } = diagnosisOf(recording)!;
  const starts = stepEvents(recording);
  const heal = recording.events.findIndex(({ name }) => name === 'heal');
  // A step includes the writes that complete at once. In the heal phase each event stands alone.
  const stepOf = (event: number): number =>
    heal >= 0 && event >= heal ? -event : countBelow(starts, event + 1);
  const faulty = faultyEvents(model, peer, schedule).map(stepOf);
  const isHit = suspects.some(({ event }) => faulty.includes(stepOf(event)));
  return { decisions: decisions.length, hasCause: cause !== null, isHit };
}

function faultyEvents(model: Model, peer: Peer, schedule: Schedule): number[] {
  const events: number[] = [];
  let position = 0;
  const labelled: Peer = {
    ...peer,
    init(config, durable) {
      if (model.isFaultyInit?.(config, durable) === true) events.push(position);
      return peer.init(config, durable);
    },
    step(config, state, input) {
      if (model.isFaultyStep?.(config, state, input) === true) events.push(position);
      return peer.step(config, state, input);
    },
  };
  const observer = { onEvent: (): void => void position++ };
  simulate({ peer: labelled, ...schedule, observer }).run();
  return events;
}
