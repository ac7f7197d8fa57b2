/** Renders a counterexample as text, one row per step in fixed-width columns, or as Markdown. */
import { printable } from '../../lib/errors.ts';
import { COLUMNS, wrap, wrapBelow } from '../../lib/wrap.ts';
import { sentenceOf } from '../../sim/check/violation.ts';
import { abridge, nameOfRange } from './abridge.ts';
import type {
  CounterexampleTrace,
  CounterexampleState,
  CounterexampleStep,
} from './counterexample.ts';
import { printMermaid } from './mermaid.ts';
import { isNecessary } from './necessity.ts';
import { detailLines, findingsOf, foldDrawing, lookAtLines, noteLines } from './report.ts';
import {
  describeHealing,
  lostWriteReason,
  neededLosses,
  describeSize,
  closingRemarks,
  legendOf,
  nameOf,
} from './summary.ts';

/** Highlights a part of the text. The output must be complete without it. */
export type CounterexampleStyle = (
  part: 'broken' | 'reference' | 'lost' | 'faint',
  text: string,
) => string;

export interface PrintOptions {
  /**
   * Folds repeated exchanges, and omits steps in the middle if there are still more than this.
   * The diagnosis and the steps that it names are always printed. Default: print every step.
   */
  readonly maxSteps?: number | undefined;
  /** Leaves out the title and what `violationLines` has, because the caller has printed those. Default: false. */
  readonly omitsViolation?: boolean | undefined;
}

/** Reports indent a counterexample by this many columns. */
const MARGIN = 2;
const MIN_WIDTH = 30;
const MAX_WIDTH = 160;
const LOG_WIDTH = 12;
/** If less is left for the text of a step, the server's state moves to a line of its own. */
const MIN_TEXT_WIDTH = 24;

/**
 * Returns the lines of a counterexample. They fit a terminal of `columns` columns (at least 30),
 * even if the caller indents them by two. `style` may add only zero-width text, such as colours.
 */
export function printCounterexample(
  counterexample: CounterexampleTrace,
  style: CounterexampleStyle = (_part, text) => text,
  columns = COLUMNS,
  { maxSteps = Infinity, omitsViolation = false }: PrintOptions = {},
): string[] {
  const width = Math.min(Math.max(columns, MIN_WIDTH), MAX_WIDTH) - MARGIN;
  const markFor = stepMarker(counterexample);
  const layout = computeLayout(counterexample, markFor, width);
  const referred = new Set(counterexample.references.map(({ step }) => step));
  const lines = [
    ...(omitsViolation ? [] : headLines(counterexample, style, width)),
    ...detailLines(findingsOf(counterexample), { columns: width, verbose: true }),
  ];
  if (lines.length > 0) lines.push('');
  const heading = [`${describeSize(counterexample)}.`, ...legendOf(counterexample)];
  lines.push(...heading.flatMap((text) => wrap(text, width)));
  for (const step of abridge(counterexample, maxSteps)) {
    if (!('number' in step)) {
      const text = `... ${nameOfRange(counterexample.steps, step.first, step.last)} ${step.text}`;
      lines.push(...wrap(text, width - 1).map((line) => style('faint', ` ${line}`)));
      continue;
    }
    const broken = isViolatingStep(counterexample, step);
    const part = broken ? 'broken' : referred.has(step.number) ? 'reference' : null;
    const paint = (text: string): string =>
      part !== null ? style(part, text) : step.inPast ? text : style('faint', text);
    lines.push(...stepLines(step, layout, markFor(step), paint));
    for (const text of step.printed ?? []) {
      lines.push(...asideLines(layout, '>', text, (_, line) => style('faint', line)));
    }
    const reason = lostWriteReason(step);
    if (reason !== null) lines.push(...asideLines(layout, 'x', reason, style));
    for (const words of neededLosses(counterexample, step)) {
      lines.push(...asideLines(layout, 'x', words, style));
    }
  }
  const end = endLines(counterexample, style, width);
  return [...lines, ...end];
}

function headLines(
  counterexample: CounterexampleTrace,
  style: CounterexampleStyle,
  width: number,
): string[] {
  const { violation, scenario } = counterexample.header;
  if (violation === null) return wrap(printable(`No violation (${scenario})`), width);
  const { property, kind, statement, source } = violation;
  const title = wrap(printable(`${property} is violated (${kind})`), width);
  const message = wrap(describeViolation(counterexample), width - 2);
  const lines = [
    ...wrap(printable(`${statement} [${source}]`), width - 2),
    ...message.map((line) => style('broken', line)),
  ];
  return [
    ...title.map((line) => style('broken', line)),
    ...lines.map((line) => `  ${line}`),
    ...lookAtLines(findingsOf(counterexample), width),
    ...noteLines(violation.notes, width),
  ];
}

function describeViolation({
  header: { violation },
  steps,
  diagnosis,
}: CounterexampleTrace): string {
  const message = sentenceOf(violation!);
  if (violation!.kind === 'liveness') return printable(`In the end: ${message}`);
  return printable(
    diagnosis && steps.length > 0 ? `#${diagnosis.detection.event}: ${message}` : message,
  );
}

type StateFormat = (state: CounterexampleState) => string;

interface Layout {
  /** The column at which the text of a step begins. */
  readonly indent: number;
  readonly number: number;
  readonly mark: number;
  readonly node: number;
  readonly width: number;
  /** The width of the text column. */
  readonly what: number;
  /** The columns of a server's state, each with its width. */
  readonly states: readonly (readonly [format: StateFormat, width: number])[];
}

function computeLayout(
  { steps, header }: CounterexampleTrace,
  markFor: (step: CounterexampleStep) => string,
  width: number,
): Layout {
  const { hidden = [] } = header;
  const formats = [
    formatRole,
    hidden.includes('log') ? formatKnownTerm : formatTerm,
    ...(hidden.includes('vote') ? [] : [formatVote]),
    ...(hidden.includes('log') ? [formatCommit] : [formatCommit, formatLog]),
  ];
  const states = formats.map(
    (format) =>
      [format, steps.reduce((max, { state }) => Math.max(max, format(state).length), 1)] as const,
  );
  const number = steps.length === 0 ? 0 : nameOf(steps.at(-1)!).length;
  const node = `n${header.servers}`.length;
  const mark = steps.reduce((max, step) => Math.max(max, markFor(step).length), 0);
  const indent = number + mark + node + (mark === 0 ? 4 : 5);
  const right = states.reduce((sum, [, each]) => sum + each + 1, 2);
  return { indent, number, mark, node, width, what: width - indent - right, states };
}

function stepLines(
  step: CounterexampleStep,
  { number, mark: markWidth, node, indent, width, what, states }: Layout,
  mark: string,
  paint: (text: string) => string,
): string[] {
  const { state } = step;
  const marked = markWidth === 0 ? '' : `${mark.padEnd(markWidth)} `;
  const place = `n${step.node}`.padEnd(node);
  const head = `${nameOf(step).padStart(number + 1)} ${marked}${place}  `;
  const columns = states
    .map(([format, size]) => format(state).padEnd(size))
    .join(' ')
    .trimEnd();
  if (what < MIN_TEXT_WIDTH) {
    const below = wrapBelow(`| ${columns}`, 2, width - indent).map(
      (line) => ' '.repeat(indent) + line,
    );
    return [...wrapBelow(head + printable(step.what), indent + 2, width), ...below].map(paint);
  }
  return wrap(printable(step.what), what).map((line, i) =>
    i === 0
      ? paint(`${head}${line.padEnd(what)} | ${columns}`)
      : paint(`${' '.repeat(indent)}  ${line}`),
  );
}

const formatRole = ({ role }: CounterexampleState): string => (role === 'leader' ? 'LEADER' : role);
const formatTerm = ({ term }: CounterexampleState): string => `t${term}`;
/** The disk of a peer that hides its log does not show its term either. */
const formatKnownTerm = (state: CounterexampleState): string =>
  state.role === 'down' && state.term === 0 ? '-' : formatTerm(state);
const formatVote = ({ vote }: CounterexampleState): string => (vote === 0 ? '-' : `n${vote}`);
const formatCommit = ({ commit }: CounterexampleState): string => String(commit ?? '-');
const formatLog = ({ log }: CounterexampleState): string =>
  log.length > LOG_WIDTH ? `..${log.slice(2 - LOG_WIDTH)}` : log;

/** Formats a remark below a step. */
function asideLines(
  { indent, width }: Layout,
  mark: string,
  text: string,
  style: CounterexampleStyle,
): string[] {
  const lead = ' '.repeat(indent);
  return wrap(printable(text), width - indent - 2).map((line, i) =>
    style('lost', `${lead}${i === 0 ? mark : ' '} ${line}`),
  );
}

function isViolatingStep(
  { header: { violation }, steps }: CounterexampleTrace,
  { number }: Pick<CounterexampleStep, 'number'>,
): boolean {
  return violation !== null && violation.kind !== 'liveness' && number === steps.length;
}

/** Returns the marker of each step. If every step is necessary, none gets a `*`. */
function stepMarker({ steps }: CounterexampleTrace): (step: CounterexampleStep) => string {
  const all = steps.every(({ necessary }) => isNecessary(necessary));
  return ({ necessary, inPast }) => {
    const needed = !all && isNecessary(necessary);
    return `${needed ? '*' : ''}${inPast ? '' : '~'}`;
  };
}

function endLines(
  counterexample: CounterexampleTrace,
  style: CounterexampleStyle,
  width: number,
): string[] {
  const { violation } = counterexample.header;
  const lines = describeHealing(counterexample).flatMap((text) => wrap(text, width));
  if (violation !== null) {
    lines.push(...foldDrawing(violation.drawing ?? [], width - 2).map((line) => `  ${line}`));
  }
  for (const reference of counterexample.references) {
    // The violation already describes its own step.
    if (isViolatingStep(counterexample, { number: reference.step })) continue;
    const text = `${nameOf(reference)}: ${reference.text}.`;
    lines.push(...wrap(text, width).map((line) => style('reference', line)));
  }
  lines.push(...closingRemarks(counterexample).flatMap((text) => wrap(text, width)));
  return lines;
}

const FENCE = '```';

/**
 * Returns a diagram and the text as two fenced blocks, for pull request comments and web pages. A
 * peer's description of its messages cannot close a block.
 */
export function printMarkdown(counterexample: CounterexampleTrace): string[] {
  return [
    `${FENCE}mermaid`,
    printMermaid(counterexample),
    FENCE,
    '',
    `${FENCE}text`,
    ...printCounterexample(counterexample).map((line) => line.replaceAll(FENCE, "'''")),
    FENCE,
  ];
}
