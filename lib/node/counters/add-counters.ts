/**
 * Adds a counter to each block of the user's code in a bundle. V8's own block coverage would slow the
 * simulator as well, and could not be shared with c8 or a test runner.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, relative, resolve, sep } from 'node:path';
import type * as Codec from '@jridgewell/sourcemap-codec';
import { countBelow } from '../../arrays.ts';
import type { CountedCode } from '../code-counters.ts';
import { decodeSource } from '../../source-locations.ts';
import { shortDigest } from '../digest.ts';
import { BlockFinder, type Origin } from './blocks.ts';
import {
  isUnreadable,
  marked,
  requireCompiles,
  withInsertions,
  type Insertion,
  parseBundle,
} from './syntax.ts';
import { findUnreferenced } from './unreferenced.ts';
import { withoutNeedlessNaming } from './bundle-names.ts';

/** The output of esbuild. All paths are absolute. */
export interface CountableBundle {
  /** It ends with its source map. */
  readonly text: string;
  readonly isModule: boolean;
  /** The directory to which the paths in that map are relative. */
  readonly mapDirectory: string;
  readonly entry: string;
  /** The files in the bundle, including those of packages. */
  readonly inputs: readonly string[];
  /** The files that connect the Raft to the simulator, if it is not in them itself. */
  readonly adapters: readonly string[];
  /** The files that the user's code imports, of which those in packages are reported. */
  readonly imports: readonly string[];
  /** Whether a file is part of this library. */
  readonly isOurs: (file: string) => boolean;
}

export interface CountedBundle extends CountedCode {
  /** The script with counters, and with a source map that allows for them. No line has moved. */
  readonly text: string;
}

interface SourceMap {
  readonly sources: readonly string[];
  readonly mappings: string;
}

/** Code that a script runs before its first statement and after its last. */
type Frame = (id: string, size: number) => readonly [before: string, after: string];

const MAP_COMMENT = '\n//# sourceMappingURL=data:application/json;base64,';
const LINE_END = /\r\n|[\n\r\u2028\u2029]/g;

const shown = (file: string): string => relative('.', file).replaceAll(sep, '/');

/** The package that holds a file, unless the entry is in the same one. */
function packageOf(file: string, entry: string): string | undefined {
  const path = relative(resolve(entry, '..'), file).replaceAll(sep, '/');
  return /.*(?:^|\/)node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1];
}

/** Never throws because of the script: if it cannot have counters, it has a `problem` and no blocks. */
export function addCounters(bundle: CountableBundle, frame: Frame): CountedBundle {
  try {
    const counted = withCounters(bundle, frame);
    requireCompiles(counted.text, bundle.isModule);
    return counted;
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    const problem = `raft-sim cannot add counters to the bundle of ${shown(bundle.entry)} (${String(error)})`;
    return { id: '', blocks: [], adapters: [], packages: [], problem, text: bundle.text };
  }
}

function withCounters(bundle: CountableBundle, frame: Frame): CountedBundle {
  // Most commands do not need this package.
  const load = createRequire(import.meta.url);
  const { decode, encode } = load('@jridgewell/sourcemap-codec') as typeof Codec;
  const end = bundle.text.lastIndexOf(MAP_COMMENT);
  const script = bundle.text.slice(0, end);
  const encoded = Buffer.from(bundle.text.slice(end + MAP_COMMENT.length), 'base64');
  const map = JSON.parse(encoded.toString()) as SourceMap;
  const mappings = decode(map.mappings);
  const sources = map.sources.map((source) => resolve(bundle.mapDirectory, decodeSource(source)));
  const mapped = new Map(sources.map((file) => [file, new Set<number>()]));
  for (const segments of mappings) {
    for (const each of segments)
      if (each.length > 1) mapped.get(sources[each[1]!]!)!.add(each[2]! + 1);
  }
  const { texts, adapters } = chooseFiles(bundle, mapped);
  const packages = bundle.imports.flatMap((file) => packageOf(file, bundle.entry) ?? []);
  const omitted = { adapters: adapters.map(shown), packages: [...new Set(packages)].toSorted() };
  const program = parseBundle(script, bundle.isModule);

  const positionOf = positionsIn(script);
  const own = withoutRepeats(mappings);
  const files = sources.map((file) => ({
    file: shown(file),
    lines: texts.get(file)?.split(LINE_END),
  }));
  const { blocks: bundled, insertions } = new BlockFinder(
    script,
    program,
    ({ start }): Origin | null => {
      // The bundler maps only the condition of an `else if`.
      const [row, column] = positionOf(
        script.startsWith('else if (', start - 5) ? start + 4 : start,
      );
      const found = own[row]?.findLast((each) => each[0] <= column);
      if (found === undefined || found.length === 1) return null;
      const { file, lines } = files[found[1]]!;
      if (lines === undefined) return null;
      return { file, line: found[2] + 1, text: lines[found[2]] ?? '' };
    },
  );
  const blocks = [...texts].reduce<CountedCode['blocks']>((all, [file, text]) => {
    const lines = mapped.get(file);
    return all.concat(findUnreferenced(shown(file), text, (line) => lines?.has(line) === true));
  }, bundled);
  // Stored results name their code by this id. The implicit arms follow from the other blocks.
  const outline = blocks
    .filter(({ kind }) => kind !== 'implicit')
    .map(({ kind, name, file, lines }) => [kind, name, basename(file), lines]);
  const id = shortDigest(JSON.stringify(outline));

  const [before, after] = frame(id, blocks.length);
  const all = [{ offset: program.body[0]?.start ?? end, code: before }, ...insertions]
    .map(marked)
    .toSorted((a, b) => a.offset - b.offset);
  const moved = JSON.stringify({ ...map, mappings: encode(shift(mappings, all, positionOf)) });
  const tail = `\n${after}${MAP_COMMENT}${Buffer.from(moved).toString('base64')}\n`;
  // A script for a realm has been optimised already. For a module, both passes share one syntax tree.
  const offsets = new Set(all.map(({ offset }) => offset));
  const optimised = bundle.isModule ? withoutNeedlessNaming(script, true, offsets) : script;
  const text = withInsertions(optimised, all) + tail;
  return { id, blocks, ...omitted, problem: null, text };
}

/**
 * Returns the texts of the files to measure, and the adapters that are left out. Adapters that hold
 * most of the user's code are taken to hold the Raft as well. `mapped` has the bundled lines of each file.
 */
function chooseFiles(
  { entry, inputs, adapters, isOurs }: CountableBundle,
  mapped: ReadonlyMap<string, ReadonlySet<number>>,
): { readonly texts: ReadonlyMap<string, string>; readonly adapters: readonly string[] } {
  const texts = new Map<string, string>();
  const isOwn = (file: string): boolean =>
    !isOurs(file) && packageOf(file, entry) === undefined && existsSync(file);
  let hasCompiled = false;
  for (const file of inputs.filter(isOwn)) {
    const text = readFileSync(file, 'utf8');
    if (mapped.has(file) || !text.includes('//# sourceMappingURL=')) texts.set(file, text);
    else hasCompiled = true;
  }
  // The bundler follows the map of a compiled file, so that its sources stand for it.
  for (const file of hasCompiled ? mapped.keys() : []) {
    if (isOwn(file)) texts.set(file, readFileSync(file, 'utf8'));
  }
  let balance = 0;
  for (const file of texts.keys()) {
    balance += (adapters.includes(file) ? -1 : 1) * (mapped.get(file)?.size ?? 0);
  }
  return { texts, adapters: balance > 0 ? adapters.filter((file) => texts.delete(file)) : [] };
}

/** The bundler repeats the previous mapping at the start of a line that begins with its own code. */
function withoutRepeats(mappings: Codec.SourceMapMappings): Codec.SourceMapMappings {
  let previous: Codec.SourceMapSegment | undefined;
  return mappings.map((segments) => {
    const [first] = segments;
    const isRepeat = first?.[0] === 0 && [1, 2, 3].every((at) => first[at] === previous?.[at]);
    previous = segments.at(-1) ?? previous;
    return isRepeat ? segments.slice(1) : segments;
  });
}

type PositionOf = (offset: number) => readonly [row: number, column: number];

/** Returns a function that converts an offset in `text`. Rows and columns count from 0. */
function positionsIn(text: string): PositionOf {
  const starts = [0, ...Array.from(text.matchAll(LINE_END), (each) => each.index + each[0].length)];
  return (offset) => {
    const row = countBelow(starts, offset + 1) - 1;
    return [row, offset - starts[row]!];
  };
}

/** Moves mappings past the inserted code. A counter maps to the same place as the code after it. */
function shift(
  mappings: Codec.SourceMapMappings,
  insertions: readonly Insertion[],
  positionOf: PositionOf,
): Codec.SourceMapMappings {
  const moved = [...mappings];
  for (const { offset, code } of insertions.toReversed()) {
    const [row, column] = positionOf(offset);
    moved[row] = (moved[row] ?? []).flatMap((segment) => {
      if (segment[0] < column) return [segment];
      const after = segment.with(0, segment[0] + code.length) as Codec.SourceMapSegment;
      return segment[0] === column ? [segment, after] : [after];
    });
  }
  return Array.from(moved, (segments) => segments ?? []);
}
