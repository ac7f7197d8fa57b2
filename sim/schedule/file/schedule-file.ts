/**
 * Schedule files: a run as JSON, to be kept, sent and replayed. Pure: text in, schedule out, and back.
 *
 * A file is data and nothing else. It names a scenario, which is looked up among the registered ones; it holds no path,
 * pattern or code. Reading copies every field into fresh objects after checking it.
 */
import type { z } from 'zod';
import type { PeerId, Us } from '../../../contract/peer.ts';
import { parseCheckedJson } from './checked-json.ts';
import { formatSeed, parseSeed } from '../../random/choose.ts';
import { describeValue, jsonText, RaftSimError } from '../../../lib/errors.ts';
import type { SimulationConfig } from '../config.ts';
import type { Decision } from '../decision.ts';
import { allRules } from '../../check/invariants/rules.ts';
import type { Violation } from '../../check/violation.ts';
import { withRules } from '../rule-choice.ts';
import type { Schedule } from '../schedule.ts';
import { checkTogether } from './checks.ts';
import { checkFormat, fieldOf, schemaError } from './errors.ts';
import { MAX_STRING } from './scan.ts';
import { decisionSchema } from './decision-schema.ts';
import { MAX_PEERS } from './fields.ts';
import {
  faultSchema,
  MAX_CHECKPOINTS,
  MAX_DECISIONS,
  MAX_FAULTS,
  MAX_RULES,
  scheduleFileSchema,
} from './schema.ts';

export const SCHEDULE_FORMAT = 'raft-sim/schedule';
export const FORMAT_VERSION = 3;
/**
 * Bumped whenever the trace hash of any schedule changes: only runs of the same semantics compare byte for byte. Since 2 the
 * clocks run true in the heal phase; since 3 a cluster that has recovered is asked for more; since 4 clients in a walk with a
 * plan repeat several commands at a time.
 */
export const ENGINE_SEMANTICS = 4;

/** How far a run has come, by its hash: position and hash at that position. */
export type HashCheckpoint = readonly [position: number, hash: string];

/** The outcome of a run when it was recorded. */
export interface Expectation {
  readonly verdict: 'pass' | 'violation' | 'limit';
  /** The violated property, else null. */
  readonly property: string | null;
  readonly kind: Violation['kind'] | null;
  /** Who broke it, if it is one server's doing. */
  readonly peer: PeerId | null;
  /** Number of events executed. */
  readonly position: number;
  readonly timeUs: Us;
  readonly hash: string;
  readonly checkpoints: readonly HashCheckpoint[];
}

/** Whose run it is. */
export interface PeerOrigin {
  readonly name: string;
  /** The module that exports it, as the command line named it, and a digest of its code; absent for the peers of this project. */
  readonly file?: string | undefined;
  readonly code?: string | undefined;
}

export interface ScheduleFile {
  readonly engine: { readonly name: string; readonly version: string; readonly semantics: number };
  readonly peer: PeerOrigin;
  readonly schedule: Schedule;
  /** null: nothing is known of the outcome, as in a file written by hand. */
  readonly expect: Expectation | null;
}

/**
 * Reads a schedule file. `source` names it in errors.
 *
 * Throws RaftSimError, whose code tells what is wrong: E_EMPTY, E_ENCODING, E_TOO_LARGE, E_TOO_DEEP, E_TRUNCATED, E_SYNTAX,
 * E_KEY, E_FORMAT, E_FORMAT_TOO_NEW or E_SCHEMA. Never throws anything else.
 */
export function parseScheduleFile(text: string, source: string): ScheduleFile {
  const parsed = parseCheckedJson(text, source, 'a schedule');
  checkFormat(parsed, source, SCHEDULE_FORMAT, FORMAT_VERSION);
  checkSizes(parsed, source);
  const result = scheduleFileSchema.safeParse(parsed, { jitless: true });
  if (!result.success) throw schemaError(parsed, result.error.issues, source);
  const { data } = result;
  const each = <T>(name: string, items: readonly unknown[], schema: z.ZodType<T>): T[] =>
    // One by one, to stop at the first that is wrong: a million complaints are one too many.
    items.map((item, i) => {
      const checked = schema.safeParse(item, { jitless: true });
      if (checked.success) return checked.data;
      const issues = checked.error.issues.map((issue) => ({
        ...issue,
        path: [name, i, ...issue.path],
      }));
      throw schemaError(parsed, issues, source);
    });
  const faults = each('faults', data.faults, faultSchema);
  const decisions =
    data.decisions == null ? null : each('decisions', data.decisions, decisionSchema);
  const { engine, peer, scenario, expect } = data;
  checkTogether({ ...data, faults, decisions }, source);
  const config = withWatchedRule(data);
  const seed = parseSeed(data.seed)!;
  const drawn = { scenario, seed, config, faults };
  const schedule = decisions === null ? drawn : { ...drawn, decisions };
  return { engine, peer, schedule, expect };
}

/** Before version 3 every rule watched every run. One that has to be asked for today is, if it is what the run broke. */
function withWatchedRule({
  formatVersion,
  config,
  expect,
}: z.infer<typeof scheduleFileSchema>): SimulationConfig {
  if (formatVersion > 2) return config;
  const broken = allRules().find(({ name }) => name === expect?.property);
  return broken?.bookkeeping === true ? withRules(config, { with: [broken.name] }) : config;
}

/** The text of a schedule file: fields in a fixed order, one fault, decision or checkpoint a line, so that files compare well. */
export function printScheduleFile(file: ScheduleFile): string {
  const { engine, peer, schedule, expect } = file;
  // Walks depend on the code of their strategy: a file holds the decisions that they led to (see write-down.ts).
  if (schedule.walk !== undefined)
    throw new Error('printScheduleFile: a walk is to be written down first');
  const fields: readonly (readonly [string, string])[] = [
    ['format', jsonText(SCHEDULE_FORMAT)],
    ['formatVersion', String(FORMAT_VERSION)],
    ['engine', jsonText(engine)],
    ['peer', jsonText(peer)],
    ['scenario', jsonText(schedule.scenario)],
    ['seed', jsonText(formatSeed(schedule.seed))],
    ['config', indent(jsonText(schedule.config, 2))],
    ['faults', list(schedule.faults, '  ')],
    [
      'decisions',
      schedule.decisions === undefined ? 'null' : list(schedule.decisions.map(readable), '  '),
    ],
    ['expect', expect === null ? 'null' : printExpectation(expect)],
  ];
  return `{\n${fields.map(([name, value]) => `  "${name}": ${value}`).join(',\n')}\n}\n`;
}

/** Without the words of a message if they are too long to be read again: its place still names it. */
function readable(decision: Decision): Decision {
  if (decision.do !== 'deliver' || decision.says === undefined) return decision;
  if (jsonText(decision.says).length <= MAX_STRING) return decision;
  const { says: _, ...rest } = decision;
  return rest;
}

function printExpectation(expect: Expectation): string {
  const { checkpoints, ...rest } = expect;
  const fields = Object.entries(rest).map(([name, value]) => `    "${name}": ${jsonText(value)}`);
  fields.push(`    "checkpoints": ${list(checkpoints, '    ')}`);
  return `{\n${fields.join(',\n')}\n  }`;
}

function list(items: readonly unknown[], margin: string): string {
  if (items.length === 0) return '[]';
  return `[\n${items.map((item) => `${margin}  ${jsonText(item)}`).join(',\n')}\n${margin}]`;
}

function indent(text: string): string {
  return text.replaceAll('\n', '\n  ');
}

/** No list may be longer than it can sensibly be, before anybody looks at its items. */
function checkSizes(parsed: unknown, source: string): void {
  const config = fieldOf(parsed, 'config');
  const bootstrap = fieldOf(config, 'bootstrap');
  const faults = fieldOf(parsed, 'faults');
  const lists: readonly (readonly [path: string, list: unknown, most: number])[] = [
    ['config.clocks.ratePpm', fieldOf(fieldOf(config, 'clocks'), 'ratePpm'), MAX_PEERS],
    ['config.bootstrap.voters', fieldOf(bootstrap, 'voters'), MAX_PEERS],
    ['config.bootstrap.learners', fieldOf(bootstrap, 'learners'), MAX_PEERS],
    ['config.adversaries', fieldOf(config, 'adversaries'), 100],
    ['config.without', fieldOf(config, 'without'), MAX_RULES],
    ['config.with', fieldOf(config, 'with'), MAX_RULES],
    ['expect.checkpoints', fieldOf(fieldOf(parsed, 'expect'), 'checkpoints'), MAX_CHECKPOINTS],
    ['faults', faults, MAX_FAULTS],
    ['decisions', fieldOf(parsed, 'decisions'), MAX_DECISIONS],
  ];
  for (const [path, items, most] of lists) checkSize(path, items, most, source);
  if (!Array.isArray(faults)) return;
  faults.forEach((fault: unknown, i) => {
    checkSize(`faults[${i}].links`, fieldOf(fault, 'links'), MAX_PEERS * MAX_PEERS, source);
  });
}

function checkSize(path: string, items: unknown, most: number, source: string): void {
  if (!Array.isArray(items) || items.length <= most) return;
  throw new RaftSimError('E_TOO_LARGE', {
    source,
    path,
    found: describeValue(items),
    expected: `at most ${most} items`,
  });
}
