/**
 * Generates mutants with Stryker. Each makes one change, such as a different operator, a constant
 * condition or an empty block. In addition, each call or assignment statement is removed.
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { Instrumenter } from '@stryker-mutator/instrumenter';
import { parseSync } from '@swc/core';

export interface Mutant {
  /** The switch that enables it in the instrumented code. */
  readonly number: number;
  /**
   * A hash of the mutated code, including its comments, and of its first line. Moving the code
   * within its file keeps the id.
   */
  readonly id: string;
  readonly file: string;
  readonly line: number;
  readonly original: string;
  readonly replacement: string;
}

export interface Instrumented {
  readonly mutants: readonly Mutant[];
  /** The sources with all mutants in them, by path. */
  readonly sources: ReadonlyMap<string, string>;
  /** Returns the mutant's file with only that change. Every other line keeps its number. */
  readonly sourceWith: (mutant: Mutant) => string;
}

/**
 * Emptied strings and objects are skipped: nearly all are messages or type errors. So are removed calls and bitwise
 * operators, whose survivors have no labels yet.
 */
const UNUSED_OPERATORS = ['StringLiteral', 'ObjectLiteral', 'CallExpression', 'BitwiseOperator'];

const [OPEN, CLOSE] = ['{/*(*/', '/*)*/}'];

const silent = new Proxy({}, { get: () => () => false });

/** Returns the sorted paths of the sources in raft/ that start with `prefix`. */
export function raftSources(prefix: string): string[] {
  return readdirSync('raft', { recursive: true, encoding: 'utf8' })
    .map((name) => `raft/${name.replaceAll('\\', '/')}`)
    .filter((name) => name.startsWith(prefix) && /(?<!\.test|testing\/.*)\.ts$/.test(name))
    .sort();
}

/** Instruments the files with these repository-relative paths. Mutants are in source order. */
export async function instrument(paths: readonly string[]): Promise<Instrumented> {
  const files = paths.map((name) => ({
    name,
    content: inBlocks(readFileSync(name)),
    mutate: true,
  }));
  const options = {
    excludedMutations: UNUSED_OPERATORS,
    ignorers: [],
    plugins: null,
    legacyDecorators: false,
  };
  const made = await new Instrumenter(silent as never).instrument(files, options);
  const linesOf = new Map(files.map(({ name, content }) => [name, content.split('\n')]));
  const seen = new Map<string, number>();
  const mutants = made.mutants
    .filter(({ status }) => status !== 'Ignored')
    .map(({ id, fileName: file, location: { start, end }, replacement: becomes }): Mutant => {
      const lines = linesOf.get(file)!.slice(start.line, end.line + 1);
      const upToEnd = [...lines.slice(0, -1), lines.at(-1)!.slice(0, end.column)].join(' ');
      const [original, replacement] = [plain(upToEnd.slice(start.column)), plain(becomes)];
      const key = [file, plain(lines[0]!), original, replacement].join('\n');
      seen.set(key, (seen.get(key) ?? 0) + 1);
      const hash = createHash('sha1')
        .update(`${key}${seen.get(key)}`)
        .digest('hex');
      const line = start.line + 1;
      return { number: Number(id), id: hash.slice(0, 6), file, line, original, replacement };
    });
  const sourceWith = ({ number, file, replacement }: Mutant): string => {
    const { location, mutatorName } = made.mutants.find(({ id }) => Number(id) === number)!;
    const { start, end } = location;
    const lines = linesOf.get(file)!;
    const before = [...lines.slice(0, start.line), lines[start.line]!.slice(0, start.column)];
    const after = [lines[end.line]!.slice(end.column), ...lines.slice(end.line + 1)];
    // Another logical operator has another precedence.
    const code = mutatorName === 'LogicalOperator' ? `(${replacement})` : replacement;
    const padding = '\n'.repeat(end.line - start.line);
    return withoutBlocks(before.join('\n') + code + padding + after.join('\n'));
  };
  const sources = new Map(made.files.map(({ name, content }) => [name, content]));
  return { mutants, sources, sourceWith };
}

function withoutBlocks(code: string): string {
  return code.replaceAll(OPEN, '').replaceAll(CLOSE, '');
}

function plain(code: string): string {
  return withoutBlocks(code).replaceAll(/\s+/g, ' ').trim();
}

interface Syntax {
  readonly type?: string;
  /** In bytes, from 1. */
  readonly span: { readonly start: number; readonly end: number };
}

/** Stryker empties blocks but does not remove statements, so this wraps each in a block. */
function inBlocks(source: Buffer): string {
  const marks: [at: number, text: string][] = [];
  const visit = (node: unknown): void => {
    if (typeof node !== 'object' || node === null) return;
    for (const child of Object.values(node) as (Syntax | null)[]) {
      if (child?.type === 'ExpressionStatement' && Array.isArray(node) && node.length > 1) {
        marks.push([child.span.start - 1, OPEN], [child.span.end - 1, CLOSE]);
      }
      visit(child);
    }
  };
  visit(parseSync(source.toString(), { syntax: 'typescript' }));
  marks.sort(([a], [b]) => a - b).push([source.length, '']);
  return marks
    .map(([at, text], i) => source.toString('utf8', marks[i - 1]?.[0], at) + text)
    .join('');
}
