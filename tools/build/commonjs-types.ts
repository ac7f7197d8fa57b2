/** Declares the CommonJS entry points of the package. */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { publicEntries } from './bundle.ts';
import { filesIn, RELATIVE_IMPORT } from './trim.ts';

const HEADER = '// @ts-nocheck: With "module": "node16", CommonJS may not refer to an ES module.\n';

/**
 * Both formats share their declarations where they can, so that a class has one type. fast-check 4 has
 * incompatible types for each format, so every declaration in `directory` that leads to it gets a copy.
 */
export function declareCommonJs(root: string, directory: string): void {
  for (const entry of publicEntries(root)) {
    const text = `${HEADER}export * from './${basename(entry, '.ts')}.js';\n`;
    writeFileSync(join(directory, entry.replace(/\.ts$/, '.d.cts')), text);
  }
  const texts = new Map(
    filesIn(directory, '.d.ts').map((path) => [path, readFileSync(path, 'utf8')]),
  );
  const copied = new Set<string>();
  const copyOf = (path: string): string =>
    texts
      .get(path)!
      .replaceAll(RELATIVE_IMPORT, (found, stem: string) =>
        copied.has(join(dirname(path), `${stem}.d.ts`))
          ? found.replace(/[jt]s(?=.$)/, 'cjs')
          : found,
      );
  for (let before = -1; before < copied.size;) {
    before = copied.size;
    for (const [path, text] of texts)
      if (/['"]fast-check['"]/.test(text) || copyOf(path) !== text) copied.add(path);
  }
  for (const path of copied) writeFileSync(path.replace(/ts$/, 'cts'), HEADER + copyOf(path));
}
