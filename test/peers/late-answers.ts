/** The built-in Raft, with its answers to proposals delayed by some steps. */
import type { Effect, Peer } from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';

interface State {
  readonly raft: RaftState;
  readonly steps: number;
  /** Delayed answers, each with the step in which it is due. */
  readonly waiting: readonly (readonly [step: number, answer: Answer])[];
}

type Answer = Extract<
  Effect<RaftMessage>,
  { readonly type: 'proposalAccepted' | 'requestDropped' }
>;

function isAnswer(effect: Effect<RaftMessage>): effect is Answer {
  return effect.type === 'proposalAccepted' || effect.type === 'requestDropped';
}

/** Answers `by` steps late. With `once`, a request repeated meanwhile gets only the last answer. */
export function answeringLate(by: number, once = false): Peer<State, RaftMessage> {
  return {
    name: 'late-answers',
    init(config, durable) {
      const { state, effects } = raft.init(config, durable);
      return { state: { raft: state, steps: 0, waiting: [] }, effects };
    },
    step(config, before, input) {
      const { state, effects } = raft.step(config, before.raft, input);
      const steps = before.steps + 1;
      const answers = effects.filter(isAnswer);
      // Repeating a request does not extend its delay.
      const due = (id: string): number =>
        before.waiting.find(([, answer]) => once && answer.id === id)?.[0] ?? steps + by;
      const kept = before.waiting.filter(
        ([, { id }]) => !once || !answers.some((answer) => answer.id === id),
      );
      const waiting = [...kept, ...answers.map((answer) => [due(answer.id), answer] as const)];
      return {
        state: { raft: state, steps, waiting: waiting.filter(([step]) => step > steps) },
        effects: [
          ...effects.filter((effect) => !isAnswer(effect)),
          ...waiting.filter(([step]) => step <= steps).map(([, answer]) => answer),
        ],
      };
    },
    view: (state) => state.raft,
    kinds: raft.kinds,
    kind: (message) => raft.kind(message),
    claims: (message, from, to) => raft.claims(message, from, to),
  };
}

export const lateAnswers = answeringLate(3);
