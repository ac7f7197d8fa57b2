/** Explains the verdict on a history and prints it to the terminal. */
import { printable } from '../../../lib/errors.ts';
import { COLUMNS, wrap } from '../../../lib/wrap.ts';
import {
  register,
  smallest,
  type Operation,
  type Verdict,
  type Part,
  type RegisterInput,
} from '../../../linearizability/index.ts';
import { drawLanes } from '../../../linearizability/lanes.ts';
import { describeOperation, textOf, type Model } from '../../../linearizability/model/operation.ts';
import { findReason, type Reason } from '../../../linearizability/reason.ts';
import { capitalise, grouped, label, plural } from '../../output/format.ts';
import type { Terminal } from '../../output/terminal.ts';

/** How many undecided keys are listed when the limit is reached. */
const MAX_NAMES = 5;

export interface Checked {
  readonly history: readonly Operation[];
  readonly verdict: Verdict;
  /** Null unless the history is not linearizable. */
  readonly finding: Finding | null;
}

export function printVerdict(terminal: Terminal, { history, verdict, finding }: Checked): void {
  if (finding !== null) printFinding(terminal, finding);
  const clients = new Set(history.map(({ process }) => process)).size;
  const size = `${plural(history.length, 'operation')} of ${plural(clients, 'client')}`;
  terminal.out(`${label('History')}${size}`);
  terminal.out(`${label('Verdict')}${describeVerdict(terminal, verdict)}`);
}

function describeVerdict(terminal: Terminal, verdict: Verdict): string {
  switch (verdict.verdict) {
    case 'linearizable':
      return terminal.style('green', 'LINEARIZABLE');
    case 'not-linearizable':
      return terminal.style('red', 'NOT LINEARIZABLE');
    case 'unknown': {
      const { open, steps } = verdict;
      const names = open.filter((name) => name !== '').slice(0, MAX_NAMES);
      const which =
        names.length === 0
          ? ''
          : `, for key ${names.join(', ')}${open.length > names.length ? ', ...' : ''}`;
      return printable(`UNKNOWN after ${grouped(steps)} steps${which}; --steps allows more`);
    }
  }
}

function printFinding(terminal: Terminal, { key, operations, reason }: Finding): void {
  const place = key === '' ? '' : ` for key ${key}`;
  terminal.out(terminal.style('bold', printable(`Not linearizable${place}`)));
  const lanes = drawLanes(model, operations);
  const fit = lanes.every((line) => line.length <= COLUMNS - 2);
  const listed = operations.map(
    (each) => `client ${each.process}  ${describeOperation(model, each)}`,
  );
  for (const line of fit ? lanes : listed) terminal.out(`  ${printable(line)}`);
  terminal.out('');
  const sentence = `${capitalise(describeReason(reason))}.`;
  for (const line of wrap(printable(sentence), COLUMNS - 2)) terminal.out(`  ${line}`);
  terminal.out('');
}

/** A linearizability violation, shrunk to the few operations that show it. */
export interface Finding {
  /** The key; empty if there is only one register. */
  readonly key: string;
  /** In order of invocation. */
  readonly operations: readonly Operation<RegisterInput>[];
  readonly reason: Reason;
}

export const model = register as Model;

export function explainViolation(part: Part): Finding {
  const operations = smallest(model, part) as readonly Operation<RegisterInput>[];
  return { key: part.name, operations, reason: findReason(operations) };
}

/** Formats the reason as a sentence, without the final full stop. */
export function describeReason(reason: Reason): string {
  switch (reason.code) {
    case 'not-written':
      return `client ${reason.read.process} read ${valueOf(reason.read)}, which no client had begun to write`;
    case 'overwritten': {
      const { read, since } = reason;
      const value = valueOf(read);
      const again = read.output === null ? '' : `, and no client wrote ${value} again`;
      return `client ${read.process} read ${value}, although ${describeOperation(model, since)} had ended before${again}`;
    }
    case 'no-order':
      return 'no order of these operations explains all answers';
  }
}

function valueOf({ output }: Operation): string {
  return output === null ? 'nothing' : textOf(output);
}
