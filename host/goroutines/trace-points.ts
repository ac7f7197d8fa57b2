/**
 * Finds the edits that let a guest tell which line of the user's code acts. Each inserted
 * call is guarded by a flag that only the replay of a failure sets, and no edit adds a line.
 */
import { HOST } from '../toolchain/scheduling-points.ts';
import { closing, isOpening, isWord, type Edit, type Token } from '../toolchain/tokens.ts';

/** A function or a method at the top level of a file. */
export interface Declared {
  /** As in a stack trace: `Make`, `(*Raft).Start`. */
  readonly name: string;
  readonly line: number;
}

/** Statements after which nothing may be inserted, or that change nothing by themselves. */
const UNMARKED = /^(?:return|panic|goto|break|continue|fallthrough|go|defer|const|type)$/;
/** An address that is passed on, an atomic operation, decoding, `copy`, `delete`, or the server's first values. */
export const WRITES_INDIRECTLY =
  /[(,] & \S+ \.|\. (?:Store|Add|Swap|CompareAndSwap|Decode|Unmarshal)\w* \(|\b(?:copy|delete) \(|& Raft \{/;
const ENDS_TYPE = new Set(['\n', ';', ',', ')', ']', '}', '=', ':']);

/**
 * Returns the edits for a file, and its functions. It accepts any tokens. `servers` is a pattern for the
 * types whose allocations are reported. In an application, the start of each function and every return
 * statement are marked too. `writes` matches the statements that write without an assignment. With
 * `marksResults`, the return statements with results get a mark of their own.
 */
export function traceEdits(
  tokens: readonly Token[],
  servers = 'Raft',
  isApplication = false,
  writes: RegExp = WRITES_INDIRECTLY,
  marksResults = false,
): {
  readonly edits: readonly Edit[];
  readonly functions: readonly Declared[];
} {
  const walker = new Walker(tokens, servers, isApplication, writes);
  const functions: Declared[] = [];
  for (let i = 0; i < tokens.length; i++) {
    const { text, line } = tokens[i]!;
    if (isOpening(text)) i = closing(tokens, i);
    if (text !== 'func' || tokens[i - 1]?.text !== '\n') continue;
    const body = walker.bodyOfFunction(i);
    if (body === null) continue;
    const [, star, type, name] = /^func(?: \( (?:[^ *]+ )?(\* )?(\S+) \))? (\S+)/.exec(
      walker.code(i, body),
    )!;
    const receiver = type === undefined ? '' : star === undefined ? `${type}.` : `(*${type}).`;
    functions.push({ name: `${receiver}${name}`, line });
    // A function without results may have no other mark.
    if (isApplication) walker.after(body, guarded('Returns()'));
    // A mark would keep an accessor from being inlined. A test is worth that.
    const isAccessor = /^(?!bool )\S+ \{ (?:\n )?return /.test(walker.code(body - 1, body + 4));
    walker.marksResults = marksResults && !isAccessor;
    i = walker.block(body);
  }
  return { edits: walker.edits, functions };
}

/** Returns the opening brace of the function whose keyword is at `start`, or null if it is only a type. */
export function bodyOfFunction(tokens: readonly Token[], start: number): number | null {
  return new Walker(tokens).bodyOfFunction(start);
}

/** Visits statements. Its methods take and return positions in the list of tokens. */
class Walker {
  readonly edits: Edit[] = [];
  marksResults = false;
  private readonly tokens: readonly Token[];
  private readonly allocation: RegExp;
  private readonly isApplication: boolean;
  private readonly writes: RegExp;

  constructor(
    tokens: readonly Token[],
    servers = 'Raft',
    isApplication = false,
    writes = WRITES_INDIRECTLY,
  ) {
    this.writes = writes;
    this.allocation = new RegExp(`^(?:& (?:${servers}) \\{|new \\( (?:${servers}) \\))`);
    this.isApplication = isApplication;
    this.tokens = tokens;
  }

  code(from: number, to: number): string {
    return this.tokens
      .slice(from, to)
      .map(({ text }) => text)
      .join(' ');
  }

  /** Returns the opening brace of the function at `start`, or null if it is only a type. */
  bodyOfFunction(start: number): number | null {
    // In `[]func(){...}`, the braces belong to the list.
    if (this.text(start - 1) === ']') return null;
    for (let i = start + 1; i < this.tokens.length && !ENDS_TYPE.has(this.text(i)); i++) {
      if (this.text(i) === '{' && !/^(?:struct|interface)$/.test(this.text(i - 1))) return i;
      if (isOpening(this.text(i))) i = closing(this.tokens, i);
    }
    return null;
  }

  /** Returns the closing brace. */
  block(open: number): number {
    const end = closing(this.tokens, open);
    for (let i = open + 1; i < end;) i = Math.max(i + 1, this.statement(i));
    return end;
  }

  /** Returns the position after the statement, the label or the case at `start`. */
  private statement(start: number): number {
    const first = this.text(start);
    if (first === '\n' || first === ';') return start + 1;
    if (first === '{') return this.block(start) + 1;
    if (/^(?:if|for|switch|select)$/.test(first)) return this.compound(start, '');
    if (first === 'case' || first === 'default') {
      const colon = this.scan(start, (at) => this.text(at) === ':');
      this.after(colon, this.sendMark(start + 1));
      return colon + 1;
    }
    if (this.text(start + 1) === ':') return start + 2;
    const end = this.scan(start, (at) => /^[\n;]$/.test(this.text(at)));
    if (first === 'return' && (end === start + 1 || this.isApplication))
      this.before(start, guarded('Returns()'));
    else if (first === 'return' && this.marksResults) this.before(start, guarded('Yields()'));
    const mark = UNMARKED.test(first) ? '' : this.sendMark(start) || this.writeMark(start, end);
    if (mark !== '') this.after(end - 1, `;${mark.slice(0, -1)}`);
    return end;
  }

  /** A write in a header is noticed in whichever branch follows. `inherited` is that of an earlier `if`. */
  private compound(start: number, inherited: string): number {
    const open = this.scan(start + 1, (at) => this.text(at) === '\n' || this.isBody(at));
    if (this.text(open) !== '{') return open;
    const keyword = this.text(start);
    const hasStatements = keyword === 'if' || keyword === 'for';
    const mark = hasStatements ? this.writeMark(start + 1, open) || inherited : '';
    this.after(open, mark);
    const end = this.block(open);
    if (this.text(end + 1) !== 'else') {
      if (keyword === 'if' && mark !== '') this.after(end, ` else {${mark}}`);
      return end + 1;
    }
    if (this.text(end + 2) === 'if') return this.compound(end + 2, mark);
    this.after(end + 2, mark);
    return this.block(end + 2) + 1;
  }

  /** The braces of a literal in a header are followed by more of the header. */
  private isBody(at: number): boolean {
    if (this.text(at) !== '{') return false;
    const next = this.text(closing(this.tokens, at) + 1);
    if (next !== ';') return next === '\n' || next === '}' || next === 'else';
    return !/(?:\] (?:\* )?(?:\S+ \. )?[^\s)\]]+|\})$/.test(this.code(Math.max(0, at - 5), at));
  }

  /**
   * Visits the function literals and the allocations from `start` on. Returns the first position
   * outside brackets that satisfies `isEnd` or closes an earlier bracket.
   */
  private scan(start: number, isEnd: (at: number) => boolean): number {
    let i = start;
    for (; i < this.tokens.length && !isEnd(i) && !/^[)\]}]$/.test(this.text(i)); i++) {
      const body = this.text(i) === 'func' ? this.bodyOfFunction(i) : null;
      if (body !== null) i = this.block(body);
      else if (isOpening(this.text(i))) i = this.scan(i + 1, () => false);
      else if (this.allocation.test(this.code(i, i + 4))) {
        const type = this.text(this.text(i) === '&' ? i + 1 : i + 2);
        this.before(i, `${HOST}.Made(`);
        i = this.scan(i + 3, () => false);
        this.after(i, `).(*${type})`);
      }
    }
    return i;
  }

  /** The channel is evaluated again, so it must be a plain name such as `rf.applyCh`. */
  private sendMark(start: number): string {
    let end = start + 1;
    while (this.text(end) === '.' && isWord(this.tokens[end + 1])) end += 2;
    if (!isWord(this.tokens[start]) || this.text(end) !== '<-') return '';
    return guarded(`Sent(${this.code(start, end)}, ${this.tokens[start]!.line})`);
  }

  /** Assignments to local variables, which are the most frequent, need no mark. */
  private writeMark(from: number, to: number): string {
    let isIndirect = false;
    let writes = this.writes.test(this.code(from, to));
    for (let i = from; i < to && !writes; i++) {
      const text = this.text(i);
      writes = isIndirect && (text === '=' || text === '++' || text === '--');
      if (text === ';') isIndirect = false;
      else isIndirect ||= text === '.' || text === '[' || text === '*' || text === '(';
      if (isOpening(text)) i = closing(this.tokens, i);
    }
    return writes ? guarded(`Wrote(${this.tokens[from]!.line})`) : '';
  }

  private text(at: number): string {
    return this.tokens[at]?.text ?? '';
  }

  private before(position: number, text: string): void {
    this.edits.push({ at: this.tokens[position]!.at, length: 0, text });
  }

  after(position: number, text: string): void {
    const token = this.tokens[position];
    if (token !== undefined && text !== '')
      this.edits.push({ at: token.at + token.text.length, length: 0, text });
  }
}

function guarded(call: string): string {
  return `if ${HOST}.Tracing {${HOST}.${call}};`;
}
