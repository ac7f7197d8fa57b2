/** Explains a violation in a calm period: finds the step of its episode that lost the time. */
import { OCCASIONS, type Scene } from '../../sim/check/liveness/without-faults.ts';
import type { Violation } from '../../sim/check/violation.ts';
import {
  inputOf,
  leadAt,
  requestIn,
  stepsDown,
  type Lead,
  type ServerStep,
  type Steps,
} from './steps.ts';

type Facts = Scene & {
  readonly follower?: number;
  readonly request?: string;
  readonly operation?: string;
};

/** Returns the lead for a violation of a check without faults, or null for any other violation. */
export function traceCalm(steps: Steps, violation: Violation): Lead[] | null {
  if (!('occasion' in violation.facts)) return null;
  const { server, occasion, sinceUs, follower, request, operation } = violation.facts as Facts;
  const own = steps.of(server).filter(({ event }) => event.timeUs >= sinceUs);
  const sends = (step: ServerStep, meaning: string): boolean =>
    steps.sentBy(step.number).some((each) => steps.meaningOf(each)?.endsWith(meaning) === true);
  // The first clause becomes part of the failure's identity, so it names the episode.
  const blame = (step: ServerStep | undefined, action: string): Lead[] =>
    leadAt(step, 100, (each) => `${action} ${OCCASIONS[occasion]}, on ${inputOf(each)}`);
  switch (violation.code) {
    case 'stepped-down':
      return blame(own.findLast(stepsDown), 'stepped down');
    case 'campaigned': {
      const step = own.findLast((each) => sends(each, 'vote request'));
      return blame(
        step ?? own.findLast(({ before, after }) => after.term > before.term),
        'campaigned',
      );
    }
    case 'refused': {
      const refuses = ({ event }: ServerStep): boolean =>
        event.effects.some((each) => each.type === 'requestDropped' && each.id === request);
      return blame(own.find(refuses), `refused a ${operation}`);
    }
    case 'lost': {
      const step = own.find((each) => (requestIn(each) as { id?: string })?.id === request);
      const role = step?.before.role === 'leader' ? 'as leader' : 'for its leader';
      return blame(step, `took a ${operation} ${role} and never answered it`);
    }
    case 'needless-snapshot':
      return blame(
        own.findLast((each) => sends(each, 'snapshot')) ?? own.at(-1),
        'sent a snapshot',
      );
    case 'resent':
    case 'not-pipelined':
    case 'too-busy': {
      const step = own.findLast(
        ({ arrived }) => arrived !== null && arrived.from === (follower ?? arrived.from),
      );
      return blame(step ?? own.at(-1), 'replicated inefficiently');
    }
    default: {
      const step = own.findLast(({ event }) => event.name !== 'timer' && event.name !== 'applied');
      return blame(step ?? own.at(-1), 'left work undone');
    }
  }
}
