/**
 * The configuration file, `raft-sim.config.ts`: what a project tests, and how it wants to be tested. Each thread loads it, so
 * it may hold functions.
 */
import type { Reporter } from './reporter.ts';
import type { LabRaft, MakeRaft } from '../../lab/api/api.ts';
import type { OptionValues, Peer } from '../../contract/index.ts';
import { describeValue, didYouMean, RaftSimError } from '../../lib/errors.ts';
import { registerScenario } from '../../scenarios/index.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { registerStrategy } from '../../search/strategies/index.ts';
import type { Strategy } from '../../search/strategies/strategy.ts';
import { registerInvariant } from '../../sim/check/invariants/index.ts';
import type { Invariant } from '../../sim/check/invariant.ts';
import { optionsOf } from '../../sim/peer/peer-options.ts';
import { withMembers } from '../../lib/with-members.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import type { Project } from '../../scenarios/project.ts';

/** A class whose objects are servers in the style of the lab. */
export type LabClass = (new (...args: Parameters<MakeRaft>) => LabRaft) &
  Pick<MakeRaft, 'decodeState' | 'keyValue'>;

export interface Config {
  /** The peer that every command runs; `--peer` takes its place. Servers in the style of the lab run in `lab` only. Default: our Raft. */
  // oxlint-disable-next-line typescript/no-explicit-any -- a peer of whatever states, messages and inputs
  readonly peer?: Peer<any, any, any> | MakeRaft | LabClass;
  /** Values for the peer's own options (`Peer.options`), in place of their defaults. */
  readonly options?: OptionValues;
  /** Further rules, which watch every run. */
  readonly invariants?: readonly Invariant[];
  /** Further strategies, for `--strategy`. */
  readonly strategies?: readonly Strategy[];
  /** Further scenarios, for `--scenario`. */
  readonly scenarios?: readonly Scenario[];
  /** Rules that do not watch, as by `--without`. */
  readonly without?: readonly string[];
  /** Rules that watch although by default they would not, as by `--with`. */
  readonly with?: readonly string[];
  /** Where failures are written, as by `--failures`. Default: `failures`. */
  readonly failures?: string;
  /** Where the corpus of past failures is, as by `--regressions`. Default: `scenarios/regressions`. */
  readonly regressions?: string;
  /** Who is told of a campaign, as by `--reporter`: names, or reporters of your own. Default: `console`, and `github` in its actions. */
  readonly reporters?: readonly (string | Reporter)[];
}

/**
 * Gives a configuration its type.
 *
 * @example
 * // raft-sim.config.ts
 * import { defineConfig } from 'raft-sim';
 * import { mine } from './mine.ts';
 *
 * export default defineConfig({ peer: mine, without: ['Vote Once'] });
 */
export function defineConfig(config: Config): Config {
  argumentsOf('defineConfig').object('config', config);
  return config;
}

type Kind = 'a peer' | 'a list' | 'an object' | 'a text';

const FIELDS: Readonly<Record<keyof Config, Kind>> = {
  peer: 'a peer',
  options: 'an object',
  invariants: 'a list',
  strategies: 'a list',
  scenarios: 'a list',
  without: 'a list',
  with: 'a list',
  failures: 'a text',
  regressions: 'a text',
  reporters: 'a list',
};

/** What `exported` says. Throws RaftSimError E_SCHEMA at the first field that is unknown or of another kind. */
export function checkConfig(exported: unknown, source: string): Config {
  const fail = (path: string, found: string, expected: string, hint = ''): never => {
    throw new RaftSimError('E_SCHEMA', { source, path, found, expected, hint });
  };
  if (typeof exported !== 'object' || exported === null || Array.isArray(exported)) {
    return fail('export default', describeValue(exported), 'what defineConfig returns');
  }
  const names = Object.keys(FIELDS);
  for (const [name, value] of Object.entries(exported)) {
    const kind = Object.hasOwn(FIELDS, name) ? FIELDS[name as keyof Config] : undefined;
    if (kind === undefined) {
      fail(name, 'an unknown field', `one of ${names.join(', ')}`, didYouMean(name, names));
    } else if (value !== undefined && !isOf(kind, value)) fail(name, describeValue(value), kind);
  }
  return exported;
}

function isOf(kind: Kind, value: unknown): boolean {
  if (kind === 'a list') return Array.isArray(value);
  if (kind === 'a text') return typeof value === 'string';
  return typeof value === 'object' || (kind === 'a peer' && typeof value === 'function');
}

/** The project of a configuration that tests `peer`. Throws as {@link withDefaults} does. */
export function projectOf(config: Config, peer: Peer | undefined): Project {
  const { invariants = [], scenarios = [], strategies = [], options } = config;
  return { peer: peer && withDefaults(peer, options), invariants, scenarios, strategies };
}

/** Registers what a configuration adds, for the rest of the process. Throws RaftSimError E_USAGE if a name is taken. */
export function registerAll({ invariants = [], strategies = [], scenarios = [] }: Config): void {
  invariants.forEach(registerInvariant);
  strategies.forEach(registerStrategy);
  scenarios.forEach(registerScenario);
}

/** The peer with other defaults. Throws RaftSimError E_SCHEMA if it has no such option, or one of another type. */
export function withDefaults(peer: Peer, values: OptionValues = {}): Peer {
  if (Object.keys(values).length === 0) return peer;
  const { name, options = {} } = peer;
  optionsOf({ name, options }, values);
  const changed = Object.entries(options).map(([option, spec]) => {
    return [option, { ...spec, default: values[option] ?? spec.default }] as const;
  });
  return withMembers(peer, { options: Object.fromEntries(changed) });
}
