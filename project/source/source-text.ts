/** Reads the user's files, and finds the function around a line by its indentation. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { SourceLocation } from '../../contract/index.ts';

/** A larger file is generated, or no source code. */
const MAX_FILE_BYTES = 2_000_000;

/** The first line of a named function in JavaScript, TypeScript, Go, Python or Rust. */
const HEADERS = [
  /\b(?:function\*?|def|fn|func(?: \([^)]*\))?) +([\w$]+)/,
  /([\w$#]+)\s*(?::[^=]*)?[=:]\s*(?:async\s*)?(?:function\b|(?:\((?:[^()]|\([^()]*\))*\)|[\w$]+)\s*(?::[^=]*)?=>)/,
  /^\s*(?:[a-z]+ )*\*?(?!(?:if|for|while|switch|catch|return|await|function|func|async)\b)([\w$#]+)(?:<.*>)?\((?:(?!=>|function).)*\).*\{$/,
  /^\s*(?:(?:private|protected|public|static|async|override) )+([\w$#]+)(?:<.*>)?\(/,
];

/** The first line of a method or an arrow function whose parameters take several lines. */
const LONG_HEADER = /^\s*(?:[a-z]+ )*(?!(?:if|for|while)\b)([\w$#]+)(?: = (?:async )?)?\(\{?$/;

const RAFT_NAMES = /votedFor|currentTerm|commit(?:ted)?Index|(?:last|prev)Log(?:Index|Term)/i;

const COMMENT_OR_STRING =
  /(?:\/\/|# ).*|\/\*[^]*?\*\/|`[^`]*`|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'/g;

/** The files of one request. They are not kept, because the user may edit them. */
export class SourceText {
  private readonly files = new Map<string, readonly string[]>();
  private readonly code = new Map<string, readonly string[]>();
  private readonly aboutRaft = new Map<string, boolean>();

  /** The lines of a file; none if it cannot be read, as when a program was built elsewhere. */
  linesOf(file: string): readonly string[] {
    if (!this.files.has(file)) this.files.set(file, readLines(file));
    return this.files.get(file)!;
  }

  /** The lines of a file without comments and strings. */
  codeOf(file: string): readonly string[] {
    if (!this.code.has(file)) {
      const text = this.linesOf(file).join('\n');
      const code = text.replaceAll(COMMENT_OR_STRING, (each) => each.replaceAll(/./g, ''));
      this.code.set(file, code.split('\n'));
    }
    return this.code.get(file)!;
  }

  /** Where the function `name` begins: in `near`, in the rest of its Go package, or in a file that a trace has read. */
  definitionOf(name: string, near: string): SourceLocation | null {
    const cwd = dirname(near);
    const siblings = near.endsWith('.go')
      ? readdirSync(cwd)
          .filter((each) => /(?<!_test)\.go$/.test(each))
          .toSorted()
      : [];
    for (const file of [near, ...siblings.map((each) => join(cwd, each)), ...this.files.keys()]) {
      const at = this.codeOf(file).findIndex(
        (line) => line.includes(name) && /[{(]\s*$/.test(line) && nameIn(line, HEADERS) === name,
      );
      if (at >= 0) return { file, line: at + 1, function: name };
    }
    return null;
  }

  /** Whether a file names Raft's variables, which tells a Raft's package from those that it uses. */
  isAboutRaft(file: string): boolean {
    if (!this.aboutRaft.has(file))
      this.aboutRaft.set(
        file,
        this.linesOf(file).some((line) => RAFT_NAMES.test(line)),
      );
    return this.aboutRaft.get(file)!;
  }

  /** The innermost named function that contains a line, from line `first` on, or null if none is recognised. */
  functionAt({
    file,
    line,
  }: SourceLocation): { name: string; first: number; body: readonly string[] } | null {
    const lines = this.linesOf(file);
    let depth = Infinity;
    let isInSignature = false;
    for (let at = Math.min(line, lines.length) - 1; at >= 0; at--) {
      const text = lines[at]!;
      if (text.trim() === '' || indentOf(text) >= depth) continue;
      depth = indentOf(text) + (closes(text) ? 1 : 0);
      const headers = isInSignature ? [...HEADERS, LONG_HEADER] : HEADERS;
      isInSignature = closes(text) && /\).*\{$/.test(text);
      const name = nameIn(text, headers);
      if (name === undefined || closes(text)) continue;
      const end = lines.findIndex(
        (each, i) =>
          i > at && each.trim() !== '' && indentOf(each) <= depth && !/^\s*[)}].*\{$/.test(each),
      );
      return { name, first: at + 1, body: lines.slice(at, end < 0 ? lines.length : end) };
    }
    return null;
  }
}

function nameIn(line: string, headers: readonly RegExp[]): string | undefined {
  return headers.map((header) => header.exec(line.slice(0, 200))?.[1]).find(Boolean);
}

function indentOf(text: string): number {
  return text.length - text.trimStart().length;
}

function readLines(file: string): readonly string[] {
  try {
    const status = statSync(file);
    if (!status.isFile() || status.size > MAX_FILE_BYTES) return [];
    return readFileSync(file, 'utf8').split(/\r?\n/);
  } catch {
    return [];
  }
}

function closes(text: string): boolean {
  return /^\s*[})]/.test(text);
}
