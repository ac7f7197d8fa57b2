/** Validates schedules and configurations passed to the API. Files have a stricter schema. */
import { type Arguments, argumentsOf, isObject } from '../../lib/arguments.ts';
import { seedOf } from '../random/choose.ts';
import { CALM_CONFIG, type SimulationConfig } from './config.ts';
import type { Schedule, ScheduleLike } from './schedule.ts';

/** Validates a schedule and normalises its seed. Throws RaftSimError E_USAGE, naming `source`. */
export function scheduleOf(given: ScheduleLike, source: string): Schedule {
  const check = argumentsOf(source)
    .object('schedule', given, 'config')
    .list('faults', given.faults);
  if (given.decisions !== undefined) check.list('decisions', given.decisions);
  const seed = seedOf(given.seed, source);
  return seed === given.seed ? (given as Schedule) : { ...given, seed };
}

/** Throws RaftSimError E_USAGE at the first required field that is missing or has a wrong type. */
export function checkSimulationConfig(config: SimulationConfig, source: string): void {
  const check = argumentsOf(source).object('config', config);
  check.integer('config.peers', config.peers, 1);
  checkFields(check, 'config', config, CALM_CONFIG);
  const { checks, without = [], with: asked = [] } = config;
  check.list('config.without', without).list('config.with', asked);
  check.that(
    'config.checks',
    checks,
    [undefined, 'all', 'end-to-end'].includes(checks),
    "'end-to-end' or nothing",
  );
}

function checkFields(check: Arguments, path: string, given: object, model: object): void {
  for (const [name, like] of Object.entries(model)) {
    const value: unknown = Reflect.get(given, name);
    if (typeof like === 'number') {
      if (!(typeof value === 'number' && value >= 0)) check.number(`${path}.${name}`, value);
    } else if (Array.isArray(like)) check.list(`${path}.${name}`, value);
    else if (isObject(like)) {
      check.object(`${path}.${name}`, value);
      checkFields(check, `${path}.${name}`, value as object, like);
    }
  }
}
