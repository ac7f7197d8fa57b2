/** The run and its branches. A branch is named by the departures that lead to it, so a link can make it again. */
import type { Branched, Departure } from '../../data/protocol.ts';
import { unpackRun } from '../../decode.ts';
import { sceneOf, type Scene } from '../diagram/scene.ts';
import type { Ask } from './engine-client.ts';

export interface Line {
  /** As the engine counts; 0: the run itself. */
  readonly number: number;
  /** Its departures as JSON; empty: the run itself. */
  readonly name: string;
  readonly scene: Scene;
  readonly origin: Origin | null;
}

export interface Origin extends Pick<Branched, 'text' | 'position' | 'skipped' | 'alignment'> {
  readonly parent: Line;
  /** The position at which it leaves its parent. */
  readonly leftAt: number;
}

/** The departures in a name. Throws Error if it is none; what they say is for the engine to refuse. */
export function departuresOf(name: string): readonly Departure[] {
  const parsed: unknown = name === '' ? [] : JSON.parse(name);
  if (Array.isArray(parsed) && parsed.every((each: Departure) => Number.isInteger(each.position)))
    return parsed as Departure[];
  throw new Error('The link names no branch.');
}

/** The name of the branch that leaves `parent` by `departure`. */
export function nameOf(parent: Line, departure: Departure): string {
  return JSON.stringify([...departuresOf(parent.name), departure]);
}

/** Has the engine run a branch. Rejects if it is not possible. */
export async function grow(ask: Ask, parent: Line, departure: Departure): Promise<Line> {
  const { line, bytes, ...rest } = await ask('branch', parent.number, departure);
  return {
    number: line,
    name: nameOf(parent, departure),
    scene: sceneOf(unpackRun(bytes)),
    origin: { ...rest, parent, leftAt: departure.position },
  };
}

/** `The run`, `Branch 2`. */
export function titleOf({ number }: Line): string {
  return number === 0 ? 'The run' : `Branch ${number}`;
}
