/**
 * Finds the edits that connect a solution of the course to guest/labrpc/watch.go. They do nothing
 * unless the run is watched, and no edit adds a line.
 */
import { traceEdits, WRITES_INDIRECTLY } from '../../host/goroutines/trace-points.ts';
import { HOST } from '../../host/toolchain/scheduling-points.ts';
import { closing, isOpening, type Edit, type Token } from '../../host/toolchain/tokens.ts';

/** The types whose fields are recorded. The course's skeletons give them these names. */
const ACTORS = 'Raft|RSM|KVServer|ShardCtrler|ShardMaster|ShardKV|Clerk';

/** A receiver or a parameter of such a type. */
const TAKES_ACTOR = new RegExp(
  `^func (?:\\w+ )?\\((?:[^()]* ,)? (?!_ )(\\w+) \\* (?:${ACTORS}) [,)]`,
);
const MAKES_ACTOR = new RegExp(`& (?:${ACTORS}) \\{|new \\( (?:${ACTORS}) \\)`);
const HANDLER = /^func \([^)]*\) ([A-Z]\w*) \( (?!_ )(\w+) [^,]+ , (?!_ )(\w+) \* [^,]+ \)$/;
const SAVE = /^func \( \w+ \* Persister \) Save\w* \( (\w+) /;

/** The skeleton's `killed` passes the address of a field to an atomic load, which writes nothing. */
const WRITES = new RegExp(`(?<!\\. Load\\w* )(?:${WRITES_INDIRECTLY.source})`);

export function watchEdits(tokens: readonly Token[]): readonly Edit[] {
  const code = (from: number, to: number): string =>
    tokens
      .slice(from, to)
      .map(({ text }) => text)
      .join(' ');
  const isPersister = code(0, tokens.length).includes('type Persister struct {');
  const entries = tokens.flatMap(({ text }, i): Edit[] => {
    const open = text === 'func' && tokens[i - 1]?.text === '\n' ? bodyOf(tokens, i) : null;
    const call = open && entryOf(code(i, open), code(open, closing(tokens, open)));
    if (!call) return [];
    return [{ at: tokens[open]!.at + 1, length: 0, text: `if ${HOST}.Tracing {${call}};` }];
  });
  // The runtime reports sends, because a test may fail before the sender runs again.
  const writes = isPersister ? [] : traceEdits(tokens, ACTORS, false, WRITES).edits;
  return [...entries, ...writes.filter(({ text }) => !text.includes(`${HOST}.Sent(`))];
}

/** The statement with which a function begins, or null if it needs none. */
function entryOf(head: string, body: string): string | null {
  const state = SAVE.exec(head)?.[1];
  if (state !== undefined) return `${HOST}.SimActed("save", len(${state}))`;
  const actor = TAKES_ACTOR.exec(head)?.[1];
  if (actor === undefined && !MAKES_ACTOR.test(body)) return null;
  const other = head.endsWith(') Kill ( )') ? 'Kill' : '';
  const [, method = other, args = 'nil', reply = 'nil'] = HANDLER.exec(head) ?? [];
  return `defer ${HOST}.Enter(${actor ?? 'nil'}, "${method}", ${args}, ${reply})()`;
}

/** Returns the position of the brace that opens the body of the function at `start`, or null. */
export function bodyOf(tokens: readonly Token[], start: number): number | null {
  for (let i = start + 1; i < tokens.length; i++) {
    const { text } = tokens[i]!;
    if (text === '{' && !/^(?:interface|struct)$/.test(tokens[i - 1]!.text)) return i;
    if (isOpening(text)) i = closing(tokens, i);
    else if (/^[\n,;:)\]}]$/.test(text)) break;
  }
  return null;
}
