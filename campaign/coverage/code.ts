/**
 * Says how much of the user's code the runs of a campaign reached, and what they missed. The library's
 * `fuzz()` uses this module in browsers, so it must not depend on Node.
 */
import { abridge } from '../../lib/arrays.ts';
import {
  countableCode,
  hasReached,
  NO_REACHED_CODE,
  type CodeBlock,
  type CountedCode,
  type ReachedCode,
} from '../../lib/node/code-counters.ts';
import { printable } from '../../lib/errors.ts';
import type { CodeCoverage, UnreachedCode } from '../../project/config/reporter.ts';
import { plural } from '../../record/format/format.ts';

export interface MeasuredBlock extends CodeBlock {
  readonly hasRun: boolean;
}

export interface MeasuredFile {
  readonly file: string;
  readonly blocks: readonly MeasuredBlock[];
  /** Whether each line with a statement ran, in ascending order. */
  readonly lines: ReadonlyMap<number, boolean>;
}

export interface MeasuredCode {
  readonly coverage: CodeCoverage;
  readonly files: readonly MeasuredFile[];
}

export function unmeasuredCode(notMeasured: string): MeasuredCode {
  const lists = { files: [], adapters: [], packages: [], unreached: [] };
  return { coverage: { notMeasured, runs: 0, lines: 0, linesRun: 0, ...lists }, files: [] };
}

/** `whyNone` is the reason to give if the runs reached no code that has counters. */
export function measureCode(whyNone: string, reached: ReachedCode = NO_REACHED_CODE): MeasuredCode {
  if (reached.runs === 0)
    return unmeasuredCode('these runs did not record it; raft-sim does from 0.6.0 on');
  const ids = Object.keys(reached.blocks).toSorted();
  const codes = ids.map((id) => findCode(id));
  if (!codes.every((code) => code !== undefined)) {
    return unmeasuredCode('these results are of other code than is loaded');
  }
  if (codes.length === 0) return unmeasuredCode(whyNone);
  const measured = codes.map(({ id, blocks }) => markBlocks(blocks, reached.blocks[id]!));
  const files = byFile(measured.flat());
  const counts = files.map(({ file, lines }) => {
    return { file, lines: lines.size, linesRun: [...lines.values()].filter(Boolean).length };
  });
  const coverage = {
    notMeasured: null,
    runs: reached.runs,
    lines: counts.reduce((sum, { lines }) => sum + lines, 0),
    linesRun: counts.reduce((sum, { linesRun }) => sum + linesRun, 0),
    files: counts,
    adapters: codes.flatMap(({ adapters }) => adapters),
    packages: [...new Set(codes.flatMap(({ packages }) => packages))],
    unreached: measured
      .flatMap((blocks) => findUnreached(blocks, files))
      .toSorted((a, b) => b.lines - a.lines),
  };
  return { coverage, files };
}

/** Tries the latest code first, because adding counters to all others would take time. */
function findCode(id: string): CountedCode | undefined {
  return [...countableCode.values()].findLast((load) => load().id === id)?.();
}

/** A function that made the peer may have run before any run. Its closures prove that it did. */
function markBlocks(blocks: readonly CodeBlock[], words: readonly number[]): MeasuredBlock[] {
  const hasRun = blocks.map((_, at) => hasReached(words, at));
  for (let at = blocks.length - 1; at >= 0; at--) {
    const { parent } = blocks[at]!;
    if (hasRun[at]! && parent >= 0) hasRun[parent] = true;
  }
  const marked = blocks.map((block, at) => ({ ...block, hasRun: hasRun[at]! }));
  // No block has one of these, or any that comes after them, as its parent.
  return marked.filter(({ kind }) => kind !== 'implicit' || hasReached(words, blocks.length));
}

function byFile(all: readonly MeasuredBlock[]): MeasuredFile[] {
  return [...new Set(all.map(({ file }) => file))].toSorted().map((file) => {
    const blocks = all.filter((block) => block.file === file);
    const run = new Set(blocks.flatMap(({ hasRun, lines }) => (hasRun ? lines : [])));
    const numbers = blocks.flatMap(({ lines }) => lines).toSorted((a, b) => a - b);
    return { file, blocks, lines: new Map(numbers.map((line) => [line, run.has(line)])) };
  });
}

/** The outermost blocks that never ran, each with the lines of those inside it. */
function findUnreached(
  blocks: readonly MeasuredBlock[],
  files: readonly MeasuredFile[],
): UnreachedCode[] {
  const inside = blocks.map(({ lines }) => [...lines]);
  for (let at = blocks.length - 1; at >= 0; at--) {
    const { parent } = blocks[at]!;
    if (blocks[parent]?.hasRun === false) inside[parent]!.push(...inside[at]!);
  }
  return blocks.flatMap(({ kind, name, file, line, parent, hasRun }, at) => {
    if (hasRun || kind === 'implicit' || blocks[parent]?.hasRun === false) return [];
    const { lines: run } = files.find((each) => each.file === file)!;
    const lines = new Set(inside[at]!.filter((each) => run.get(each) === false)).size;
    return { kind: kind === 'rest' ? 'branch' : kind, name, file, line, lines };
  });
}

/**
 * How many unreached places a summary lists, and how many files, packages or definitions it names in
 * one row. A campaign that ends at a failure has missed much, and the failure matters more.
 */
const LIMITS = {
  brief: [3, 3],
  normal: [10, 3],
  complete: [Infinity, Infinity],
} as const;

export type Detail = keyof typeof LIMITS;

const MAX_CODE_SHOWN = 36;

/** The rows of a summary, as labels and texts. `runs` counts all runs, and `seeAll` says where the full list is. */
export function describeCode(
  { notMeasured, lines, linesRun, files, packages, unreached, ...coverage }: CodeCoverage,
  runs: number,
  detail: Detail,
  seeAll: string,
): (readonly [label: string, text: string])[] {
  if (notMeasured !== null) return [['Code', `not measured: ${notMeasured}`]];
  const [maxPlaces, maxNames] = LIMITS[detail];
  const names = files.map(({ file }) => file);
  const where = names.length > maxNames ? plural(names.length, 'file') : names.join(', ');
  const share = Math.floor((100 * linesRun) / Math.max(1, lines));
  const some =
    coverage.runs < runs ? `, in the ${plural(coverage.runs, 'run')} that recorded it` : '';
  const omitted = `; not measured: the ${packages.length === 1 ? 'package' : 'packages'} ${abridge(packages, maxNames)}`;
  const places = unreached.filter(({ kind }) => kind !== 'unreferenced');
  const unused = unreached
    .filter(({ kind }) => kind === 'unreferenced')
    .map(({ name, file, line }) => `${name} (${file}:${line})`);
  const texts = places.slice(0, maxPlaces).map(({ kind, name, file, line, lines: size }) => {
    const code =
      kind === 'function' && /^[\w$]+$/.test(name) ? `${name}()` : printable(name, MAX_CODE_SHOWN);
    return `${file}:${line} ${code} (${size === 0 ? kind : plural(size, 'line')})`;
  });
  if (places.length > maxPlaces) texts.push(`and ${places.length - maxPlaces} more; ${seeAll}`);
  if (unused.length > 0) texts.push(`never referred to: ${abridge(unused, maxNames)}`);
  return [
    [
      'Code',
      `${share}% of ${plural(lines, 'line')} in ${where} ran${some}${packages.length > 0 ? omitted : ''}`,
    ],
    ...texts.map((text, at) => [at === 0 ? 'Never ran' : '', text] as const),
  ];
}
