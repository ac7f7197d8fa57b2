/** Turns schema failures into readable errors, and checks the format header of a file. */
import type { core, ZodType } from 'zod';
import { isRecord } from '../../../lib/arguments.ts';
import { describeValue, didYouMean, RaftSimError } from '../../../lib/errors.ts';
import { formatPath } from './checked-json.ts';

type Issue = core.$ZodIssue;

/** Returns what `schema` makes of `parsed`, which lies at the path `at` of the file `source`. Throws RaftSimError E_SCHEMA. */
export function parseWith<T>(
  schema: ZodType<T>,
  parsed: unknown,
  source: string,
  at: readonly PropertyKey[] = [],
): T {
  const result = schema.safeParse(parsed, { jitless: true });
  if (!result.success) throw schemaError(parsed, result.error.issues, source, at);
  return result.data;
}

/**
 * Converts the first issue to an error. An unknown field takes precedence, because a misspelt name
 * also causes a missing field.
 */
function schemaError(
  parsed: unknown,
  issues: readonly Issue[],
  source: string,
  at: readonly PropertyKey[],
): RaftSimError {
  const first = issues[0]!;
  const issue = issues.find((each) => each.code === 'unrecognized_keys') ?? first;
  if (issue.code === 'unrecognized_keys') {
    const key = issue.keys[0] ?? '';
    const missing = issues
      .filter(
        (each) => each !== issue && formatPath(each.path.slice(0, -1)) === formatPath(issue.path),
      )
      .map((each) => String(each.path.at(-1)));
    return new RaftSimError('E_SCHEMA', {
      source,
      path: formatPath([...at, ...issue.path, key]),
      found: 'an unknown field',
      expected: 'only fields that the format defines',
      hint: didYouMean(key, missing),
    });
  }
  let value = parsed;
  for (const step of issue.path) value = fieldOf(value, step);
  return new RaftSimError('E_SCHEMA', {
    source,
    path: formatPath([...at, ...issue.path]),
    found: describeValue(value),
    expected: expectedBy(issue),
  });
}

function expectedBy(issue: Issue): string {
  if (issue.code === 'invalid_type') {
    return issue.expected === 'array' || issue.expected === 'tuple' ? 'a list' : 'an object';
  }
  if (issue.code === 'too_small') return `a list of ${issue.minimum}`;
  if (issue.code === 'too_big') return `a list of ${issue.maximum}`;
  if (issue.code === 'invalid_key') return issue.issues[0]?.message ?? 'another name';
  if ('options' in issue) return `one of ${issue.options.join(', ')}`;
  // Custom validators put the expected value in their message.
  return issue.message;
}

/** Returns an own property of a parsed value, or undefined. */
export function fieldOf(value: unknown, key: PropertyKey): unknown {
  if (typeof value !== 'object' || value === null) return undefined;
  const own: unknown = Object.getOwnPropertyDescriptor(value, key)?.value;
  return own;
}

/**
 * Throws RaftSimError E_FORMAT if the file has a different format, or E_FORMAT_TOO_NEW if its
 * version is above `newest`.
 */
export function checkFormat(
  parsed: unknown,
  source: string,
  expected: string,
  newest: number,
): void {
  const format = fieldOf(parsed, 'format');
  if (format !== expected) {
    throw new RaftSimError('E_FORMAT', {
      source,
      path: isRecord(parsed) ? 'format' : '',
      found: describeValue(isRecord(parsed) ? format : parsed),
      expected: isRecord(parsed) ? `"${expected}"` : 'an object, as in files written by raft-sim',
    });
  }
  const version = fieldOf(parsed, 'formatVersion');
  if (typeof version === 'number' && version > newest) {
    throw new RaftSimError('E_FORMAT_TOO_NEW', {
      source,
      path: 'formatVersion',
      found: String(version),
      expected: `${newest} or less`,
      hint: `This raft-sim reads files up to version ${newest}; version ${version} needs a newer one.`,
    });
  }
}
