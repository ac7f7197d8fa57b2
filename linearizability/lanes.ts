/** Lays out operations as bars on a timeline, with one lane per client. */
import { wrap } from '../lib/wrap.ts';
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
 * Draws one line of text per client, such as `client 1  |write 1|     |read -> 2|`. If the bars would take
 * more than `maxWidth` columns, each operation has a line of its own, with its label on the right.
 */
export function drawLanes(
  model: Model,
  operations: readonly Operation[],
  maxWidth = Infinity,
): readonly string[] {
  const labelled = layOutLanes(model, operations);
  if (labelled.width <= maxWidth) return drawBars(labelled.lanes, labelled.width);
  const { lanes, width } = layOutLanes({ ...model, describe: () => '-' }, operations);
  const rows = lanes.flatMap(({ process, bars }) => bars.map((bar) => ({ process, bars: [bar] })));
  const lines = drawBars(rows, width);
  const column = Math.max(...lines.map(({ length }) => length)) + 2;
  return rows.flatMap(({ bars }, at) =>
    wrap(
      describeOperation(model, bars[0]!.operation),
      Math.max(MIN_LABEL_WIDTH, maxWidth - width),
    ).map((text, i) => (i === 0 ? lines[at]! : '').padEnd(column) + text),
  );
}

const MIN_LABEL_WIDTH = 30;

function drawBars(lanes: readonly Lane[], width: number): string[] {
  const longest = Math.max(...lanes.map(({ process }) => process.length));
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
