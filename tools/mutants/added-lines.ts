/** Finds the lines of the product that are new since a revision. */
import { execFileSync } from 'node:child_process';
import { isProduct } from '../imports.ts';

/** Lines are counted from 1, and both ends are included. */
export interface LineRange {
  readonly path: string;
  readonly from: number;
  readonly to: number;
}

const EXCLUDED = ['bench', 'examples', 'test', 'tools', 'cli/templates', 'lab/examples'];

/** Returns the added and changed lines of the working tree's `.ts` files. Renaming a file adds none. */
export function addedLines(revision: string): LineRange[] {
  const paths = ['*.ts', ...EXCLUDED.map((folder) => `:!${folder}/`)];
  const args = ['diff', '--unified=0', '--find-renames', '--no-prefix', revision, '--', ...paths];
  const diff = execFileSync('git', args, { encoding: 'utf8', maxBuffer: Infinity });
  const files = diff.split(/^\+\+\+ /m).slice(1);
  const ranges = files.flatMap((file) =>
    [...file.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))? @@/gm)].map(([, from, count = 1]) => ({
      path: file.slice(0, file.indexOf('\n')),
      from: Number(from),
      to: Number(from) + Number(count) - 1,
    })),
  );
  return ranges.filter(({ path, from, to }) => from <= to && isProduct(path));
}
