/** What the user's code did in the events of a run. The page and the stepper show it. Lines count from 1. */

export interface CodeFile {
  readonly file: string;
  readonly text: readonly string[];
  /** The lines that belong to a statement or the head of a function. Only these are recorded. */
  readonly executable: readonly number[];
}

/** One call of a function within one event, with the callbacks that are written in it and ran during it. */
export interface CodeCall {
  readonly name: string;
  /** An index into `files`. */
  readonly file: number;
  readonly first: number;
  readonly last: number;
  readonly node: number;
  /** The name of the user's function that called it in this event, if any. */
  readonly caller: string | undefined;
  /** Whether it began in an earlier step, and continues after an `await` or a `yield`. */
  readonly isResumed: boolean;
  /** What it returned in this event, unless that is undefined. */
  readonly result?: string | undefined;
  /** Each line that ran, with its values in the order of their evaluation. */
  readonly lines: Readonly<Record<number, readonly string[]>>;
}

export interface EventCode {
  /** Indices into `calls`, in the order in which they began. Equal calls have the same index. */
  readonly calls: readonly number[];
  /** For each of these, the position of its caller among them, or -1. */
  readonly parents?: readonly number[];
  /** The number of calls that are not listed, because their function ran too often. */
  readonly omitted: number;
  /** An index into `paths`. */
  readonly path: number;
}

export interface ExecutedCode {
  readonly files: readonly CodeFile[];
  readonly calls: readonly CodeCall[];
  /** All lines that an event ran, by file. Many events share one entry. */
  readonly paths: readonly Readonly<Record<number, readonly number[]>>[];
  /** The recorded events by number. Event -1 is the first start of the servers. */
  readonly events: Readonly<Record<number, EventCode>>;
}

/** Returns the numbers of the recorded events in order. */
export function recordedEvents({ events }: ExecutedCode): number[] {
  return Object.keys(events)
    .map(Number)
    .toSorted((a, b) => a - b);
}

/** Returns the recorded events in which a line ran, or null if the line is not executable. */
export function eventsOfLine(code: ExecutedCode, file: number, line: number): number[] | null {
  if (!code.files[file]!.executable.includes(line)) return null;
  const hasLine = code.paths.map((path) => path[file]?.includes(line));
  return recordedEvents(code).filter((event) => hasLine[code.events[event]!.path]);
}

export interface ListedCall extends CodeCall {
  /** The name with remarks, such as `send (3 times)`. */
  readonly title: string;
  /** The calls that led to it, innermost first. */
  readonly callers: readonly ListedCall[];
}

/** Returns the calls of a recorded event, each followed by those that it made. Equal calls of one caller are merged. */
export function callsIn(code: ExecutedCode, event: number): ListedCall[] {
  const { calls, parents } = code.events[event]!;
  const nodes = new Set(calls.map((index) => code.calls[index]!.node));
  const madeBy = (positions: readonly number[], callers: readonly ListedCall[]): ListedCall[] => {
    const own = [...calls.keys()].filter((at) => positions.includes(parents?.[at] ?? -1));
    return [...new Set(own.map((at) => calls[at]!))].flatMap((index) => {
      const call = code.calls[index]!;
      const equal = own.filter((at) => calls[at] === index);
      const remarks = [
        nodes.size > 1 && `n${call.node}`,
        call.isResumed && 'resumed',
        equal.length > 1 && `${equal.length} times`,
      ].filter(Boolean);
      const title = call.name + (remarks.length > 0 ? ` (${remarks.join(', ')})` : '');
      const listed = { ...call, title, callers };
      return [listed, ...madeBy(equal, [listed, ...callers])];
    });
  };
  return madeBy([-1], []);
}

/** Returns the call that has the most values, which stands for the handler if no line of an event is known. */
export function fullestCall(calls: readonly ListedCall[]): ListedCall {
  const counts = calls.map(({ lines }) => Object.values(lines).flat().length);
  return calls[counts.indexOf(Math.max(...counts))]!;
}
