/**
 * Every stored run is repeated with today's engine and checks, but with its own faults. This drops the
 * settings that once chose other checks, and marks the faults that a file has left unsaid.
 */
import { isRecord } from '../../../lib/arguments.ts';
import { effectConsistency } from '../../check/contract.ts';
import { LAB_CHECK_NAMES } from '../../check/external-checks.ts';
import { allRules } from '../../check/invariants/rules.ts';
import { withRules, type SimulationConfig } from '../config.ts';
import { fieldOf } from './errors.ts';

/** The last format of schedules that could choose the engine and the checks of a release. */
export const LAST_VERSIONED_FORMAT = 13;

/** The last format whose commands are plain JSON, and whose operations do not depend on the seed. */
export const LAST_PLAIN_FORMAT = 14;

/** The rule that restored false alarms. */
const RETIRED_RULE = 'Uncorrected Checks';

/** Migrates the JSON of a schedule file before it is validated. */
export function migrateSchedule(parsed: unknown): unknown {
  return migrateWords(migrateChecks(parsed));
}

function migrateWords(parsed: unknown): unknown {
  const config = fieldOf(parsed, 'config');
  const isOld = Number(fieldOf(parsed, 'formatVersion')) <= LAST_PLAIN_FORMAT;
  if (!isOld || !isRecord(parsed) || !isRecord(config)) return parsed;
  return { ...parsed, config: { ...config, fixedWords: true } };
}

function migrateChecks(parsed: unknown): unknown {
  const isOld = Number(fieldOf(parsed, 'formatVersion')) <= LAST_VERSIONED_FORMAT;
  if (!isOld || !isRecord(parsed)) return parsed;
  const config = migrateRules(parsed['config']);
  if (!isRecord(config)) return parsed;
  // A decision says what its crash is. Every other crash is drawn, including that of a server lost for good.
  const drawsCrashes = parsed['decisions'] == null || config['lostForGood'] !== undefined;
  return { ...parsed, config: drawsCrashes ? { ...config, fileCrashes: 'unstated' } : config };
}

/** Migrates the JSON of an older file's configuration or choice of checks. Anything invalid is left to its schema. */
export function migrateRules(stored: unknown): unknown {
  if (!isRecord(stored)) return stored;
  const { checksVersion: _version, gaveUpAt: _end, ...rest } = stored;
  const migrated: Record<string, unknown> = rest;
  for (const list of ['with', 'without']) {
    const names = migrated[list];
    if (!Array.isArray(names) || !names.includes(RETIRED_RULE)) continue;
    if (names.length === 1) delete migrated[list];
    else migrated[list] = names.filter((name) => name !== RETIRED_RULE);
  }
  return migrated;
}

interface StoredRun {
  readonly formatVersion: number;
  readonly config: SimulationConfig;
  readonly expect: { readonly property: string | null } | null;
}

/**
 * Returns a file's configuration. If the check that an older file has violated is now opt-in, this enables it.
 * An older file that disables Effect Consistency also disables the lab's checks, which were parts of it.
 */
export function withViolatedCheck({ formatVersion, config, expect }: StoredRun): SimulationConfig {
  if (formatVersion > LAST_VERSIONED_FORMAT) return config;
  const violated = allRules().find(({ name }) => name === expect?.property);
  const isOptIn =
    violated?.bookkeeping === true && config.without?.includes(violated.name) !== true;
  const without = config.without?.includes(effectConsistency.name) ? LAB_CHECK_NAMES : [];
  return withRules(config, { with: isOptIn ? [violated.name] : [], without });
}
