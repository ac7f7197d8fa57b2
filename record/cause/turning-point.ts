/**
 * Data flow through a peer's private state. The input of a step is given to each earlier state of
 * its server, newest first, until the server reacts differently. The step after that state is the
 * one that decided the reaction. Only states that really occurred are used, so none is malformed.
 */
import type { AnyInput, PeerConfig } from '../../contract/peer.ts';
import { partText } from '../../sim/node/values.ts';
import { isShown } from '../server.ts';
import {
  actionsOf,
  inputOf,
  lead,
  leadAt,
  requestIn,
  stepsDown,
  takesOffice,
  type Lead,
  type ServerStep,
  type Steps,
} from './steps.ts';
import {
  enterStep,
  installTripwires,
  leaveStep,
  removeTripwires,
} from '../../sim/peer/purity-guard.ts';
import { isObject } from '../../lib/values/values.ts';

/** How many earlier states are tried. */
const MAX_STATES = 300;
/** How many changed fields a reason names. */
const MAX_FIELDS = 2;
/** A step whose view changed is usually an ordinary precondition, such as being elected. */
const VISIBLE_PENALTY = 25;

/**
 * Returns the steps that decided how the server reacted in `step`, with at most this `weight`.
 * Returns none unless the peer's states are immutable and it reads no clock.
 */
export function findTurningPoints(steps: Steps, step: ServerStep, weight: number): Lead[] {
  const { recording } = steps;
  const { peer } = recording;
  const input = recordedInput(step);
  if (input === null || !recording.canResume) return [];
  if (peer.states !== 'immutable' || peer.needs.includes('clock')) return [];
  const { config } = recording.worldAt(0).nodes[step.node]!;
  const { numbers, states } = recording.touchesOf(step.node);
  const last = numbers.findLastIndex((number) => number < step.number);
  const actual = reactionOf(steps, config, states[last]!.state, input);
  for (let at = last; at > 0 && at > last - MAX_STATES; at--) {
    if (reactionOf(steps, config, states[at - 1]!.state, input) === actual) continue;
    const effect = `until then it would have reacted differently to ${inputOf(step)}`;
    const turn = steps.at(numbers[at]!);
    if (turn === undefined) {
      return [
        lead(
          { number: numbers[at]!, node: step.node },
          weight,
          'restart-decided',
          `restarted; ${effect}`,
        ),
      ];
    }
    const changes = changedFields(steps, turn).slice(0, MAX_FIELDS);
    const fields = changes.map(({ text }) => text).join(' and ');
    const change = fields === '' ? `handled ${inputOf(turn)}` : `changed ${fields}`;
    const isVisible = (['role', 'term', 'log', 'commitIndex'] as const).some(
      (field) => turn.before[field] !== turn.after[field],
    );
    return [
      {
        ...lead(
          turn,
          isVisible ? weight - VISIBLE_PENALTY : weight,
          changes.length === 0 ? 'handled-input' : 'changed-state',
          `${change}; ${effect}`,
        ),
        detail: changes.map(({ name }) => name).join(),
      },
      ...missedResets(steps, turn, step, weight),
    ];
  }
  return [];
}

/** The steps at which the state that `turn` set up would normally have been cleared. */
function missedResets(steps: Steps, turn: ServerStep, step: ServerStep, weight: number): Lead[] {
  const idle = steps
    .of(step.node, turn.number + 1, step.number - 1)
    .find(
      (each) =>
        each.event.name === 'timer' &&
        actionsOf(each).length === 0 &&
        steps.timerOf(each) !== 'flush' &&
        changedFields(steps, each).length === 0,
    );
  const since = steps.restartOf(step.node, turn.number)?.number ?? 0;
  const resigned = takesOffice(turn)
    ? steps.of(step.node, since, turn.number).findLast(stepsDown)
    : undefined;
  return [
    ...leadAt(idle, weight + 2, 'idle-timer', (each) => `did nothing when ${inputOf(each)} fired`),
    ...leadAt(
      resigned,
      weight - VISIBLE_PENALTY + 1,
      'kept-old-state',
      ({ before }) => `stepped down in term ${before.term}, and may have kept state of that term`,
    ),
  ];
}

function recordedInput(step: ServerStep): AnyInput | null {
  const { arrived, event } = step;
  if (arrived !== null) return { type: 'message', from: arrived.from, message: arrived.message };
  if (event.name === 'timer') return { type: 'timer', timer: event.what };
  return requestIn(step) ?? null;
}

/** Summarises what a state does with an input, without the indices and terms involved. */
function reactionOf(steps: Steps, config: PeerConfig, state: unknown, input: AnyInput): string {
  const { peer } = steps.recording;
  // This is the peer's code, which must not read the clock or end the process here either.
  installTripwires();
  enterStep(config.id, input.type);
  try {
    const result = peer.step(config, state, input);
    const effects = result.effects.flatMap((effect) => {
      if (['setTimer', 'cancelTimer', 'log'].includes(effect.type)) return [];
      if (effect.type !== 'send') return effect.type;
      const words = peer.describe(effect.message).replaceAll(/[0-9]+/g, '');
      return `${effect.to} ${words}`;
    });
    return [peer.view(result.state).role, ...new Set(effects)].join();
  } catch {
    // The input is out of place in this state, or the step under analysis is one that throws.
    return 'throws';
  } finally {
    leaveStep();
    removeTripwires();
  }
}

interface FieldChange {
  readonly name: string;
  /** Such as `successor from 0 to 2`. */
  readonly text: string;
}

/** Returns the top-level private fields that a step changed. */
export function changedFields({ recording }: Steps, { node, number }: ServerStep): FieldChange[] {
  const [before, after] = [recording.touchAt(node, number), recording.touchAt(node, number + 1)];
  if (recording.peer.states !== 'immutable') return [];
  if (!isObject(before.state) || !isObject(after.state)) return [];
  const old = before.state as Readonly<Record<string, unknown>>;
  return Object.entries(after.state).flatMap(([name, value]) => {
    if (Object.is(old[name], value) || isShown(after, name)) return [];
    if (isObject(value) || isObject(old[name])) return { name, text: `\`${name}\`` };
    return { name, text: `\`${name}\` from ${partText(old[name], 20)} to ${partText(value, 20)}` };
  });
}
