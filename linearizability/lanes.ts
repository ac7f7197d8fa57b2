/** Lays out operations as bars on a timeline, with one lane per client. */
import { describeOperation, type Model, type Operation } from './model/operation.ts';

/** A bar between two columns. `to` is null if the operation never completed. */
export interface Bar {
  readonly operation: Operation;
  readonly words: string;
  readonly from: number;
  readonly to: number | null;
}

export interface Lane {
  readonly process: string;
  readonly bars: readonly Bar[];
}

/** Assigns columns so that each label fits into its bar. `width` is the number of columns. */
export function layOutLanes(
  model: Model,
  operations: readonly Operation[],
): { readonly lanes: readonly Lane[]; readonly width: number } {
  const events = operations
    .flatMap((operation) => [
      { at: operation.began, operation, isEnd: false },
      { at: operation.ended, operation, isEnd: true },
    ])
    .filter(({ at }) => at !== Infinity)
    .sort((a, b) => a.at - b.at);
  const from = new Map<Operation, number>();
  const to = new Map<Operation, number>();
  let column = -1;
  let width = 0;
  for (const { operation, isEnd } of events) {
    column++;
    const { length } = describeOperation(model, operation);
    if (isEnd) {
      column = Math.max(column, from.get(operation)! + length + 1);
      to.set(operation, column);
    } else from.set(operation, column);
    width = Math.max(width, column + 1, isEnd ? 0 : column + length + 2);
  }
  const lanes: { process: string; bars: Bar[] }[] = [];
  for (const operation of operations) {
    const { process } = operation;
    const words = describeOperation(model, operation);
    const bar = { operation, words, from: from.get(operation)!, to: to.get(operation) ?? null };
    // A retry has the name of an attempt that may still be open, and then needs a lane of its own.
    const lane = lanes.find(
      (each) => each.process === process && (each.bars.at(-1)!.to ?? Infinity) < bar.from,
    );
    if (lane === undefined) lanes.push({ process, bars: [bar] });
    else lane.bars.push(bar);
  }
  return { lanes, width };
}

/**
 * Draws one line of text per client, such as `client 1  |write 1|     |read -> 2|`. If a line would take more
 * than `maxWidth` columns, each operation has a line of its own, with its whole label on the right. If even the
 * bare bars leave too little room for those, numbers give the order of the requests and answers.
 */
export function drawLanes(
  model: Model,
  operations: readonly Operation[],
  maxWidth = Infinity,
): readonly string[] {
  const labelled = layOutLanes(model, operations);
  const whole = drawBars(labelled.lanes, labelled.width);
  if (widthOf(whole) <= maxWidth) return whole;
  const { lanes, width } = layOutLanes({ ...model, describe: () => '-' }, operations);
  const rows = lanes.flatMap(({ process, bars }) => bars.map((bar) => ({ process, bars: [bar] })));
  const drawn = rows.map(({ bars }) => bars[0]!.operation);
  const bars = drawBars(rows, width);
  const heads = widthOf(bars) + MIN_LABEL_WIDTH <= maxWidth ? bars : numberBars(drawn);
  const column = widthOf(heads) + 2;
  return drawn.map((each, at) => heads[at]!.padEnd(column) + describeOperation(model, each));
}

const MIN_LABEL_WIDTH = 24;

function widthOf(lines: readonly string[]): number {
  return Math.max(...lines.map(({ length }) => length));
}

/** Returns a line such as `client 1  from 1 to 4` for each operation. */
function numberBars(operations: readonly Operation[]): string[] {
  const times = operations.flatMap(({ began, ended }) => [began, ended]).sort((a, b) => a - b);
  const longest = widthOf(operations.map(({ process }) => process));
  return operations.map(({ process, began, ended }) => {
    const end = ended === Infinity ? 'on' : `to ${times.indexOf(ended) + 1}`;
    return `client ${process.padEnd(longest)}  from ${times.indexOf(began) + 1} ${end}`;
  });
}

function drawBars(lanes: readonly Lane[], width: number): string[] {
  const longest = widthOf(lanes.map(({ process }) => process));
  return lanes.map(({ process, bars }) => {
    const line = Array.from({ length: width }, () => ' ');
    const put = (at: number, text: string): void => {
      for (let i = 0; i < text.length; i++) line[at + i] = text[i]!;
    };
    for (const { from, to, words } of bars) {
      const end = to ?? width;
      put(from, '|'.padEnd(end - from, '-'));
      put(from + 1, words);
      if (to !== null) put(to, '|');
    }
    return `client ${process.padEnd(longest)}  ${line.join('').trimEnd()}`;
  });
}
