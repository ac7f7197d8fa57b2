/** Explains a violation in a calm period: finds the step of its episode that lost the time. */
import { OCCASIONS, type Scene } from '../../sim/check/liveness/without-faults.ts';
import type { Violation } from '../../sim/check/violation.ts';
import type { FindingKind } from './kinds.ts';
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
  // Each episode runs other code, so it is part of the failure's identity.
  const blame = (step: ServerStep | undefined, kind: FindingKind, action: string): Lead[] =>
    leadAt(step, 100, kind, (each) => `${action} ${OCCASIONS[occasion]}, on ${inputOf(each)}`).map(
      (each) => ({ ...each, detail: [occasion, operation].join() }),
    );
  switch (violation.code) {
    case 'stepped-down':
      return blame(own.findLast(stepsDown), 'stepped-down', 'stepped down');
    case 'campaigned': {
      const step = own.findLast((each) => sends(each, 'vote request'));
      return blame(
        step ?? own.findLast(({ before, after }) => after.term > before.term),
        'campaigned',
        'campaigned',
      );
    }
    case 'refused': {
      const refuses = ({ event }: ServerStep): boolean =>
        event.effects.some((each) => each.type === 'requestDropped' && each.id === request);
      return blame(own.find(refuses), 'refused-request', `refused a ${operation}`);
    }
    case 'lost': {
      const step = own.find((each) => (requestIn(each) as { id?: string })?.id === request);
      const role = step?.before.role === 'leader' ? 'as leader' : 'for its leader';
      return blame(
        step,
        step?.before.role === 'leader' ? 'lost-request' : 'lost-forwarded-request',
        `took a ${operation} ${role} and never answered it`,
      );
    }
    case 'needless-snapshot':
      return blame(
        own.findLast((each) => sends(each, 'snapshot')) ?? own.at(-1),
        'sent-snapshot',
        'sent a snapshot',
      );
    case 'resent':
    case 'not-pipelined':
    case 'too-busy': {
      const step = own.findLast(
        ({ arrived }) => arrived !== null && arrived.from === (follower ?? arrived.from),
      );
      return blame(step ?? own.at(-1), 'replicated-inefficiently', 'replicated inefficiently');
    }
    default: {
      const step = own.findLast(({ event }) => event.name !== 'timer' && event.name !== 'applied');
      return blame(step ?? own.at(-1), 'left-work-undone', 'left work undone');
    }
  }
}
