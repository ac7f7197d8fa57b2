/**
 * The configuration file, `raft-sim.config.ts`, which names the peer to test and sets defaults for
 * the commands. Each thread loads the file itself, so it may contain functions.
 */
import type { Reporter } from './reporter.ts';
import type { LabRaft, MakeRaft } from '../../lab/api/api.ts';
import type { OptionValues, Peer } from '../../contract/index.ts';
import { describeValue, didYouMean, RaftSimError } from '../../lib/errors.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import type { Strategy } from '../../search/strategies/strategy.ts';
import type { Invariant } from '../../sim/check/invariant.ts';
import { resolvePeer } from '../../scenarios/resolve-subject.ts';
import { argumentsOf, isRecord } from '../../lib/arguments.ts';
import type { Project } from '../../scenarios/project.ts';

/** A class whose instances are lab-style servers. */
export type LabClass = (new (...args: Parameters<MakeRaft>) => LabRaft) &
  Pick<MakeRaft, 'decodeState' | 'keyValue'>;

/** Lab-style servers, as a user exports them: a class or a factory function. */
export type LabServers = MakeRaft | LabClass;

export interface Config {
  /**
   * The peer that every command runs, unless `--peer` overrides it. For a Raft in Go, use
   * `goLab`. Default: the built-in Raft.
   */
  // oxlint-disable-next-line typescript/no-explicit-any -- any state, message and input types
  readonly peer?: Peer<any, any, any> | MakeRaft | LabClass;
  /** Overrides for the defaults of the peer's own options (`Peer.options`). */
  readonly options?: OptionValues;
  /**
   * The scenario of campaigns and seeds, like `--scenario`. Default: `adaptive-5`, or `lab-3` for
   * lab-style servers. `ask` ignores it, and `search` takes only its transport.
   */
  readonly scenario?: string;
  /** Custom invariants, which are checked in every run. */
  readonly invariants?: readonly Invariant[];
  /** Custom strategies, for `--strategy`. */
  readonly strategies?: readonly Strategy[];
  /** Custom scenarios, for `--scenario`. */
  readonly scenarios?: readonly Scenario[];
  /** Invariants to disable, like `--without`. */
  readonly without?: readonly string[];
  /** Opt-in invariants to enable, like `--with`. */
  readonly with?: readonly string[];
  /** The directory for failure files, like `--failures`. Default: `failures`. */
  readonly failures?: string;
  /** The regression corpus, like `--regressions`. Default: `scenarios/regressions`. */
  readonly regressions?: string;
  /**
   * Reporter names, like `--reporter`, or custom reporters. Default: `console`, and also `github`
   * in GitHub Actions.
   */
  readonly reporters?: readonly (string | Reporter)[];
}

/**
 * Declares a configuration, which the commands read and which tests give to `runs`, `simulate`, `run`, `fuzz` and
 * `replayRegression` in place of a peer. A test that imports it but gives them only its peer still gets its
 * `invariants`, `with` and `options`. If several configurations share that peer, it gets the checks of all.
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
  // Each configuration gets a list of its own, by which `configsBehind` knows it.
  const { without = [] } = config;
  const own: unknown = Array.isArray(without) ? [...without] : without;
  const defined = Object.isFrozen(config) ? { ...config } : config;
  Object.defineProperty(defined, 'without', {
    value: own,
    enumerable: config.without !== undefined,
    writable: true,
    configurable: true,
  });
  definedConfigs.add(defined);
  return defined;
}

/** The results of {@link defineConfig} that a test may have imported. */
export const definedConfigs = new Set<Config>();

/** The configuration from which a test has taken its list `without`, or else all that have its `peer`. */
export function configsBehind(peer: unknown, without: unknown): readonly Config[] {
  const all = [...definedConfigs];
  const source = all.filter((each) => each.without === without);
  return source.length > 0 ? source : all.filter((each) => peer && each.peer === peer);
}

/** Tells a configuration from a peer. Both may have `options`, and anything else counts as an invalid peer. */
export function isConfig(value: unknown): value is Config {
  if (!isRecord(value) || ['init', 'step', 'view'].some((name) => name in value)) return false;
  return Object.keys(FIELDS).some((name) => name !== 'options' && name in value);
}

type Kind = 'a peer' | 'a list' | 'an object' | 'a text';

const FIELDS: Readonly<Record<keyof Config, Kind>> = {
  peer: 'a peer',
  options: 'an object',
  scenario: 'a text',
  invariants: 'a list',
  strategies: 'a list',
  scenarios: 'a list',
  without: 'a list',
  with: 'a list',
  failures: 'a text',
  regressions: 'a text',
  reporters: 'a list',
};

/**
 * Validates a configuration, located by `source` and `at`. Throws RaftSimError E_SCHEMA for the first
 * field that is unknown or has the wrong type.
 */
export function checkConfig(exported: unknown, source: string, at = 'export default'): Config {
  const fail = (path: string, found: string, expected: string, hint = ''): never => {
    throw new RaftSimError('E_SCHEMA', { source, path, found, expected, hint });
  };
  if (typeof exported !== 'object' || exported === null || Array.isArray(exported)) {
    return fail(at, describeValue(exported), 'what defineConfig returns');
  }
  // These have no fields, and would pass for an empty configuration.
  if ('then' in exported || Symbol.iterator in exported) {
    const isPromise = 'then' in exported;
    const [found, hint] = isPromise ? ['a promise', 'Is an await missing?'] : ['a collection', ''];
    return fail(at, found, 'what defineConfig returns', hint);
  }
  if ('peer' in exported && exported.peer === undefined) {
    const hint = 'Check its import. To test the built-in Raft, leave the field out.';
    return fail('peer', 'undefined', 'a peer', hint);
  }
  const names = Object.keys(FIELDS);
  for (const [name, value] of Object.entries(exported)) {
    const kind = Object.hasOwn(FIELDS, name) ? FIELDS[name as keyof Config] : undefined;
    if (kind === undefined) {
      fail(name, 'an unknown field', `one of ${names.join(', ')}`, didYouMean(name, names));
    } else if (value !== undefined && !hasKind(kind, value)) fail(name, describeValue(value), kind);
  }
  return exported;
}

function hasKind(kind: Kind, value: unknown): boolean {
  if (kind === 'a list') return Array.isArray(value);
  if (kind === 'a text') return typeof value === 'string';
  return typeof value === 'object' || (kind === 'a peer' && typeof value === 'function');
}

/** The project that tests `peer` with a configuration. Throws as `resolvePeer` does. */
export function toProject(config: Config, peer: Peer | undefined): Project {
  const { invariants = [], scenarios = [], strategies = [], options } = config;
  const tested = peer && resolvePeer(peer, 'the configuration', options);
  return { peer: tested, invariants, scenarios, strategies };
}

/** Turns a class into a factory function. A factory is returned unchanged. */
export function toFactory(exported: LabServers): MakeRaft {
  // Only its source text distinguishes a class from a function.
  if (!/^class\b/.test(Function.prototype.toString.call(exported))) return exported as MakeRaft;
  const constructor = exported as LabClass;
  const { decodeState, keyValue } = constructor;
  const make: MakeRaft = Object.assign(
    (...args: Parameters<MakeRaft>) => new constructor(...args),
    decodeState && { decodeState },
    keyValue && { keyValue },
  );
  return Object.defineProperty(make, 'name', { value: constructor.name });
}
