/** `--since`: the seeds behind those that results in a directory have done. */
import { resolve } from 'node:path';
import { continuationOf, type Continuation } from '../../campaign/history/continuation.ts';
import { readHistory } from '../../campaign/history/past.ts';
import { MAX_SEED } from '../../campaign/engine/seeds.ts';
import type { FuzzSpec } from '../../campaign/kinds/fuzz/runs.ts';
import { printable, type RaftSimError } from '../../lib/errors.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { grouped, plural } from '../output/format.ts';
import type { Terminal } from '../output/terminal.ts';
import { usage } from './parse.ts';

export interface Since extends Continuation {
  readonly directory: string;
  /** Whether the outcome is kept there as well. */
  readonly isKeptThere: boolean;
}

export interface ToGoOn {
  readonly scenario: Scenario;
  readonly spec: FuzzSpec;
  /** Where the outcome is kept. */
  readonly results: string | null;
}

/** Throws RaftSimError E_USAGE if the campaign has an end, or if its parts would begin differently. */
export function goOnSince(directory: string, { scenario, spec, results }: ToGoOn): Since {
  if (spec.lastSeed !== MAX_SEED) {
    const found = `${spec.firstSeed}..${spec.lastSeed}`;
    throw usage('--seeds', found, `no last seed, such as ${spec.firstSeed}.., with --since`);
  }
  const isKeptThere = results !== null && resolve(results) === resolve(directory);
  if (isKeptThere && spec.shard !== undefined) {
    const hint = 'Copy the results there when all parts are done.';
    throw usage('--results', results, 'another directory than --since has, for --shard', hint);
  }
  const history = readHistory(directory);
  return { ...continuationOf(scenario, spec, history), directory, isKeptThere };
}

/** Says where it begins, and why. */
export function printSince(terminal: Terminal, since: Since): void {
  const { directory, firstSeed, behind, isOtherCode, unread } = since;
  const why =
    behind !== null
      ? 'behind those that the same code has done'
      : isOtherCode
        ? 'as the results are of other code'
        : unread.length > 0
          ? 'as no result can be read'
          : 'as there is no result yet';
  terminal.err(`raft-sim: ${printable(directory)}: from seed ${grouped(firstSeed)} on, ${why}`);
  printUnread(terminal, unread);
}

/** Files of a history that are passed over. */
export function printUnread(terminal: Terminal, unread: readonly RaftSimError[]): void {
  const [first, ...others] = unread;
  if (first === undefined) return;
  const more = others.length === 0 ? '' : ` (and ${plural(others.length, 'other file')})`;
  terminal.err(`raft-sim: passed over${more}: ${first.message}`);
}
