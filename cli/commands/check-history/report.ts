/** Prints the verdict on a history to the terminal. */
import { printable } from '../../../lib/errors.ts';
import { COLUMNS, wrap } from '../../../lib/wrap.ts';
import { drawLanes } from '../../../linearizability/lanes.ts';
import { briefValue } from '../../../linearizability/model/values.ts';
import type { HistoryFile } from '../../../linearizability/read/history-file.ts';
import type { Source } from '../../../linearizability/read/source.ts';
import { capitalise, grouped, label, plural } from '../../output/format.ts';
import type { Terminal } from '../../output/terminal.ts';
import { keysNamed, type Analysis, type Finding } from './analysis.ts';
import { describeReason, excerpt, listOperations, titleOf } from './counterexample.ts';

/** How many undecided keys are listed when the limit is reached. */
const MAX_NAMES = 5;

/** The most operations that are listed, and that are drawn as well, so that a report fits a screen. */
const MAX_LISTED = 10;
const MAX_DRAWN = 5;

export function printAnalysis(terminal: Terminal, analysis: Analysis): void {
  const { file, finding, notes } = analysis;
  if (finding !== null) printFinding(terminal, file.source, finding);
  terminal.out(`${label('History')}${describeSize(file)}`);
  terminal.out(`${label('Model')}${printable(describeModel(analysis))}`);
  for (const note of notes) terminal.out(`${label('Note')}${printable(note)}`);
  terminal.out(`${label('Verdict')}${describeVerdict(terminal, analysis)}`);
}

function describeSize({ operations, calls }: HistoryFile): string {
  const clients = new Set(operations.map(({ process }) => process)).size;
  const failed = calls.all.length - operations.length;
  const size = `${plural(operations.length, 'operation')} of ${plural(clients, 'client')}`;
  return failed === 0 ? size : `${size}, and ${grouped(failed)} that failed`;
}

function describeModel({ file: { model, keys }, initial }: Analysis): string {
  const where = { none: '', field: ' per key', pairs: ' per key of [key value]' }[keys];
  return `one ${model}${where}, initially ${briefValue(initial)}`;
}

function describeVerdict(terminal: Terminal, { file, verdict }: Analysis): string {
  switch (verdict.verdict) {
    case 'linearizable':
      return terminal.style('green', 'LINEARIZABLE');
    case 'not-linearizable':
      return terminal.style('red', 'NOT LINEARIZABLE');
    case 'unknown': {
      const { open, steps, limit } = verdict;
      const names = keysNamed(file, open, MAX_NAMES).map((key) => briefValue(key));
      const more = open.length > names.length ? ', ...' : '';
      const which = names.length === 0 ? '' : `, for key ${names.join(', ')}${more}`;
      const why =
        limit === 'memory' ? 'the search reached its memory limit' : '--steps allows more';
      return printable(`UNKNOWN after ${plural(steps, 'step')}${which}; ${why}`);
    }
  }
}

function printFinding(terminal: Terminal, source: Source, finding: Finding): void {
  const { model, operations } = finding;
  terminal.out(terminal.style('bold', printable(titleOf(finding))));
  const lanes = operations.length <= MAX_DRAWN ? drawLanes(model, operations) : [];
  const sentence = `${capitalise(describeReason(finding))}.`;
  const paragraphs = [
    lanes.every((line) => line.length <= COLUMNS - 2) ? lanes : [],
    listOperations(source, finding, excerpt(finding, MAX_LISTED)),
    wrap(printable(sentence), COLUMNS - 2),
  ];
  for (const lines of paragraphs.filter(({ length }) => length > 0)) {
    for (const line of lines) terminal.out(`  ${printable(line)}`);
    terminal.out('');
  }
}
