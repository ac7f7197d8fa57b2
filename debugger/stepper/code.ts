/**
 * The two views of the command `code`: what an event executed, and where a line ran.
 *
 * By default, `code` opens the function that made the event's change, or else its handler. Its callers
 * follow if they fit on the screen, and a long function is cut to the lines that led to the change.
 *
 * A line in a loop or a callback lists its values for each iteration, or only the first and last ones
 * unless the function was named. `…` stands for an operand that `&&` or `||` skipped, or for the rest of a
 * long value. In a `switch`, only the label that matched is marked. If a function continues after an
 * `await`, the later event lists it as `resumed`.
 */
import type { SourceLocation } from '../../contract/peer.ts';
import {
  callsIn,
  eventsOfLine,
  fullestCall,
  type ExecutedCode,
  type ListedCall,
} from '../../lib/executed-code.ts';
import { wrap, wrapBelow } from '../../lib/wrap.ts';
import { withSources } from '../../record/cause/sources.ts';
import { openingRows } from '../../record/cause/opening-rows.ts';
import { plural } from '../../record/format/format.ts';
import { rejectArgument, truncateLine, type Stepping, type StepperIo } from './command.ts';
import { eventLine } from './event-line.ts';

/** The limit on the calls of a function and the values of a line, without and with a function's name. */
const LIMIT = 20;
const NAMED_LIMIT = 1_000;
/** A long list of events shows this many at each end, and on each side of the position. */
const ENDS = 10;
/** Without an argument, the source code takes at most this many rows of the screen. */
const SOURCE_ROWS = 30;
/** A longer result is cut in the list of calls. */
const RESULT_WIDTH = 30;

/** A row of the screen. It has no `values` if its line did not run. */
interface Row {
  readonly line: number;
  readonly source: string;
  readonly values?: string | undefined;
}

function record(
  { session, io }: Stepping,
  isWanted: (event: number) => boolean,
  limit: number,
): ExecutedCode {
  return (
    io.recordCode?.(session.recording, isWanted, limit) ??
    rejectArgument(
      'code',
      'a run whose code cannot be recorded',
      'a pure peer or a class that has JavaScript or TypeScript sources, and gives the same run when they are instrumented',
      "'cause' shows the lines that are known.",
    )
  );
}

/** Prints the function that acted in an event, or the calls of `name`, or `all`. Event -1 is the first start. */
export function printCode(stepping: Stepping, event: number, name: string | undefined): void {
  const { io } = stepping;
  const limit = name === undefined || name === 'all' ? LIMIT : NAMED_LIMIT;
  const code = record(stepping, (each) => each === event, limit);
  const calls = callsIn(code, event);
  if (calls.length === 0) return io.out("none of the peer's code ran");
  const names = [...new Set(calls.map((call) => call.name))];
  const named = calls.filter((call) => name === 'all' || call.name === name);
  if (name !== undefined && named.length === 0)
    rejectArgument('code', `'${name}'`, `all, or a function that ran: ${names.join(', ')}`);
  io.out(`functions: ${names.map((each) => each + resultsOf(calls, each)).join(', ')}`);
  io.out("'>' marks lines that ran, '⇒' values. For more, add a function's name or 'all'.", 'dim');
  if (name === undefined) printActing(io, code, calls, actingLine(stepping, event));
  for (const call of named) {
    const isFirst =
      call === named.find((each) => each.file === call.file && each.first === call.first);
    const rows = rowsOf(code, call, io.width);
    printCall(io, code, call, isFirst ? rows : rows.filter(hasRun));
  }
  const { omitted } = code.events[event]!;
  if (omitted > 0)
    io.out(`not listed: ${plural(omitted, 'call')} in long loops or earlier ticks`, 'dim');
}

/** Returns the distinct results of a function, such as ` ⇒ true | false`. */
function resultsOf(calls: readonly ListedCall[], name: string): string {
  const results = calls
    .flatMap((call) => (call.name === name && call.result) || [])
    .map((text) => (text.length > RESULT_WIDTH ? text.replace(/([[{"]).*(.)/, '$1…$2') : text));
  const text = truncateLine([...new Set(results)].join(' | '), RESULT_WIDTH);
  return text && ` ⇒ ${text}`;
}

/** The line that the report names for an event, or else that of its most important change or its handler. */
function actingLine(
  { session: { recording }, io: { locate } }: Stepping,
  event: number,
): SourceLocation | undefined {
  if (locate === undefined) return undefined;
  const conflict = withSources(recording, locate);
  const [before, after] = (conflict ? openingRows(conflict) : []).map(
    (rows) => rows.find((row) => row.event === event)?.stack[0],
  );
  return (
    before ??
    conflict?.suspects.find((side) => side.event === event)?.source ??
    after ??
    locate(recording, [{ event }])[0] ??
    undefined
  );
}

/** Prints the call that ran the line `acting`. A small helper explains little, so its callers follow while they fit. */
function printActing(
  io: StepperIo,
  code: ExecutedCode,
  calls: readonly ListedCall[],
  acting: SourceLocation | undefined,
): void {
  const found = calls.findLast(
    ({ file, lines }) => code.files[file]!.file === acting?.file && acting.line in lines,
  );
  const main = found ?? fullestCall(calls);
  let room = SOURCE_ROWS;
  for (const call of [main, ...main.callers]) {
    const all = rowsOf(code, call, io.width);
    const rows = all.length <= room && call === main ? all : all.filter(hasRun);
    if (rows.length > room && call !== main) return;
    // The conditions that led to the line come before it.
    const end = Math.max(
      room,
      rows.findLastIndex(({ line }) => !found || line <= acting!.line) + 1,
    );
    printCall(io, code, call, rows.slice(end - room, end));
    if (call === main && all.length > room) io.out(`  add '${call.name}' for all its lines`, 'dim');
    room -= rows.length + 1;
  }
}

function printCall(
  io: StepperIo,
  code: ExecutedCode,
  call: ListedCall,
  rows: readonly Row[],
): void {
  const from = call.caller ? `, called from ${call.caller}` : '';
  io.out(`${call.title} at ${code.files[call.file]!.file}:${call.first}${from}`, 'bold');
  for (const { source, values } of rows) {
    if (values === undefined) io.out(source, 'dim');
    else if (io.outCode === undefined) io.out(source + values);
    else io.outCode(source, values);
  }
}

function hasRun({ values }: Row): boolean {
  return values !== undefined;
}

/** Values that do not fit beside their line get rows of their own, each with the mark. */
function rowsOf(
  code: ExecutedCode,
  { file, first, last, lines }: ListedCall,
  width: number,
): Row[] {
  return code.files[file]!.text.slice(first - 1, last).flatMap((text, at) => {
    const line = first + at;
    const values = lines[line]?.join('; ');
    const head = `${line in lines ? '>' : ' '}${String(line).padStart(5)}  `;
    const whole = (head + text.replaceAll('\t', '  ')).trimEnd();
    const indent = ' '.repeat(head.length + 4);
    const sources = wrapBelow(whole, indent.length, width);
    const parts = values ? wrap(values, Math.max(1, width - indent.length - 4)) : [];
    const fits = `${sources.at(-1)}  ⇒ ${values}`.length <= width;
    const beside = values && fits ? sources.pop()! : indent;
    return [
      ...sources.map((source) => ({ line, source, values: line in lines ? '' : undefined })),
      ...(fits && values ? [values] : parts).map((part) => ({
        line,
        source: beside,
        values: `  ⇒ ${part}`,
      })),
    ];
  });
}

function slashed(file: string): string {
  return `/${file}`.replaceAll(/[/\\]+(?:\.[/\\])?/g, '/');
}

/** Prints the events of the whole run in which a line ran. `path` is the end of its file's path. */
export function printLine(stepping: Stepping, path: string, line: number): void {
  const { session, io } = stepping;
  const code = record(stepping, () => true, 0);
  const paths = code.files.map(({ file }) => file);
  const fitting = paths.includes(path)
    ? [path]
    : paths.filter((each) => slashed(each).endsWith(slashed(path)));
  if (fitting.length !== 1)
    rejectArgument('code', `'${path}'`, `one of the files whose code ran: ${paths.join(', ')}`);
  const index = paths.indexOf(fitting[0]!);
  const { file, text } = code.files[index]!;
  if (line < 1 || line > text.length)
    rejectArgument('code', `line ${line}`, `a line from 1 to ${text.length}`);
  io.out(`${file}:${line}  ${text[line - 1]!.trim()}`, 'bold');
  const events = eventsOfLine(code, index, line);
  if (events === null) return io.out('has no statement of a function');
  if (events.length === 0) return io.out('never ran in a step of a server');
  if (events[0] === -1) io.out('ran at start-up');
  const numbers = events.filter((event) => event >= 0);
  if (numbers.length > 0) io.out(`ran in ${plural(numbers.length, 'event')}`);
  const next = numbers.filter((event) => event < session.position).length;
  const isShown = (at: number): boolean =>
    [0, next, numbers.length - 1].some((each) => Math.abs(at - each) < ENDS);
  for (const [at, event] of numbers.entries()) {
    if (isShown(at))
      io.out(truncateLine(`   ${eventLine(session.recording, event, io.width)}`, io.width));
    else if (isShown(at - 1)) io.out('   ...', 'dim');
  }
}
