/**
 * Reads events in Jepsen's columns: process, type, f, value and an optional error. That is the form
 * of history.txt, and of jepsen.log, where each line starts with the name of its logger.
 */
import { describeValue } from '../../lib/errors.ts';
import { exactNumber } from '../model/values.ts';
import { readEdnValue } from './edn.ts';
import { EdnScanner } from './edn-scanner.ts';
import type { EventListener, Source } from './source.ts';

/** A prefix such as `INFO  jepsen.util - ` or `... [jepsen worker 0] jepsen.print: `. */
const LOGGER = /^.{0,200}?\bjepsen\.(?:util|print)(?::|\s+-)?\s+/;
const COLUMNS = /^\s*(-?[0-9]+|:?[A-Za-z][\w./-]*)\s+:?(invoke|ok|fail|info)\s+(\S+)/;
/** A line that has this is an event, even if it is damaged or its prefix is unknown. */
const TRACE_OF_EVENT = /(?:^|\s)[0-9]+\s+:(?:invoke|ok|fail|info)\b/;

/** The other columns end well before this offset in a line. */
const HEAD_LENGTH = 500;

const EXPECTED = 'an event in EDN, in JSON, or in columns such as `0 :invoke :write 3`';

/**
 * Returns the number of lines of a log that hold other messages. A file of bare columns has none.
 *
 * @throws RaftSimError E_SYNTAX, E_TRUNCATED, E_KEY, E_TOO_DEEP or E_TOO_LARGE.
 */
export function readColumnEvents(source: Source, onEvent: EventListener): number {
  const { text } = source;
  const isLog = /\bjepsen\.(?:util|print)(?::|\s+-)?\s+\S+\s+:invoke\s/.test(text);
  let otherLines = 0;
  for (const { 0: line, index: start } of text.matchAll(/[^\r\n]+/g)) {
    if (!/\S/.test(line)) continue;
    const head = line.slice(0, HEAD_LENGTH);
    const prefix = isLog ? (LOGGER.exec(head)?.[0].length ?? 0) : 0;
    const columns = isLog && prefix === 0 ? null : COLUMNS.exec(head.slice(prefix));
    if (columns === null) {
      const isCutOff = prefix > 0 && /^[0-9]+\s*(?::|$)/.test(head.slice(prefix));
      if (!isLog || isCutOff || TRACE_OF_EVENT.test(head)) {
        throw source.error('E_SYNTAX', start, describeValue(head), EXPECTED);
      }
      otherLines++;
      continue;
    }
    const [matched, name = '', type, f] = columns;
    const process = /^-?[0-9]/.test(name) ? exactNumber(name) : name;
    let value: unknown;
    // Other values play no role, and a nemesis may print anything.
    if (type === 'invoke' || type === 'ok') {
      const end = start + line.length;
      const scanner = new EdnScanner(source, start + prefix + matched.length, end);
      value = readEdnValue(scanner);
      if (!/^\s*$|^ *\t|^ {2}/.test(text.slice(scanner.at, end))) {
        scanner.peek(0);
        throw scanner.unexpected('one value, then a tab or the end of the line');
      }
    }
    onEvent({ process, type, f, value }, start);
  }
  return otherLines;
}
