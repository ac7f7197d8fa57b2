/** The library's reader of Jepsen histories. */
import { argumentsOf } from '../lib/arguments.ts';
import { textOf, type Operation } from './model/operation.ts';
import type { RegisterInput } from './model/register.ts';
import { approximate } from './model/values.ts';
import { emptyHistory, readHistoryFile } from './read/history-file.ts';
import { KEY_LAYOUTS } from './read/keys.ts';
import { orderByTime, ORDERS } from './read/order.ts';

export interface HistoryOptions {
  /**
   * Where the keys are: nowhere, in a `key` field, or first in a pair with each value. Default:
   * inferred, and an ambiguous history is rejected.
   */
  readonly keys?: 'none' | 'field' | 'pairs';
  /**
   * What orders the events: their place in the file, or their `time` fields. Default: the file, and
   * a history whose `index` decreases is rejected.
   */
  readonly order?: 'file' | 'time';
}

type RegisterOperation = Operation<RegisterInput>;

/**
 * Parses a history of register operations in EDN, JSON or Jepsen's columns. `source` names the file
 * in errors. Returns the operations in order of completion, followed by those that did not end.
 *
 * Values are JSON values: a keyword or a very large number becomes a string, and a set a list. If
 * that would make two different values equal, all such values are wrapped instead, as in
 * `{ $keyword: 'a' }`.
 *
 * @throws RaftSimError E_EMPTY or E_ENCODING; E_SYNTAX, E_TRUNCATED, E_KEY, E_SCHEMA, E_TOO_DEEP or
 * E_TOO_LARGE with the line number; E_USAGE if an argument is wrong.
 *
 * @example
 * readHistory(readFileSync('history.edn', 'utf8'), 'history.edn');
 */
export function readHistory(
  text: string,
  source: string,
  options: HistoryOptions = {},
): readonly Operation<RegisterInput>[] {
  const checks = argumentsOf('readHistory').text('text', text).known(options, ['keys', 'order']);
  const { keys, order } = options;
  checks
    .that(
      'options.keys',
      keys,
      keys === undefined || KEY_LAYOUTS.includes(keys),
      KEY_LAYOUTS.join(', '),
    )
    .that('options.order', order, order === undefined || ORDERS.includes(order), ORDERS.join(', '));
  const file = readHistoryFile(text, source, { keys, order });
  const { calls } = file;
  if (calls.all.length === 0) throw emptyHistory(source);
  if (file.model !== 'register') {
    const at = calls.offsets[file.operations[0]!.began]!;
    throw file.source.error('E_SCHEMA', at, 'a transaction', 'read, write, append or cas');
  }
  if (order === 'time') {
    const { operations } = orderByTime(file.source, calls, file.operations);
    return withJsonValues(operations.toSorted((a, b) => a.ended - b.ended || 0));
  }
  const ends = new Map(calls.all.map(({ began, ended }) => [began, ended < 0 ? Infinity : ended]));
  return withJsonValues(
    file.operations.toSorted((a, b) => ends.get(a.began)! - ends.get(b.began)! || 0),
  );
}

/** Replaces values with their nearest JSON values, unless that would make different ones equal. */
function withJsonValues(operations: readonly RegisterOperation[]): readonly RegisterOperation[] {
  const originals = new Map<string, string>();
  let isLossless = true;
  const convert = (value: unknown, role: string): unknown => {
    const near = approximate(value);
    const [text, original] = [role + textOf(near), textOf(value)];
    isLossless &&= originals.getOrInsert(text, original) === original;
    return near;
  };
  const converted = operations.map((each) => {
    const fields = Object.entries(each.input).map(([name, value]) => [
      name,
      name === 'f' ? value : convert(value, name === 'key' ? 'key ' : 'value '),
    ]);
    const output = each.input.f === 'read' ? convert(each.output, 'value ') : each.output;
    return { ...each, input: Object.fromEntries(fields) as RegisterInput, output };
  });
  return isLossless ? converted : operations;
}
