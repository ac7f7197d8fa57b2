/** Removes what users do not need from a built package. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { decode, encode, type SourceMapSegment } from '@jridgewell/sourcemap-codec';
import { publicEntries } from './bundle.ts';

export function filesIn(directory: string, ending: string): string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(ending))
    .map((name) => join(directory, name));
}

/**
 * Keeps only the mappings at which the source line changes. Stack traces keep their files and lines,
 * and debuggers can still tell our code from the user's.
 */
export function keepLinesOfMaps(directory: string): void {
  for (const path of filesIn(directory, '.js.map')) {
    const map = JSON.parse(readFileSync(path, 'utf8')) as { readonly mappings: string };
    const lines = decode(map.mappings).map((segments) =>
      segments
        .filter((each, at) => [1, 2].some((field) => each[field] !== segments[at - 1]?.[field]))
        .map((each) => each.slice(0, 4) as SourceMapSegment),
    );
    writeFileSync(path, JSON.stringify({ ...map, names: [], mappings: encode(lines) }));
  }
}

export const RELATIVE_IMPORT = /(?:from |import[ (])['"](\.[^'"]*)\.[jt]s['"]/g;

/** Deletes the declarations in `directory` that no entry point of the checkout at `root` leads to. */
export function keepPublicDeclarations(root: string, directory: string): void {
  const unused = new Set(filesIn(directory, '.d.ts'));
  const keep = (path: string): void => {
    if (!unused.delete(path)) return;
    for (const [, stem] of readFileSync(path, 'utf8').matchAll(RELATIVE_IMPORT)) {
      keep(join(dirname(path), `${stem}.d.ts`));
    }
  };
  for (const entry of publicEntries(root)) keep(join(directory, entry.replace(/\.ts$/, '.d.ts')));
  for (const path of unused) rmSync(path);
}
