/**
 * Runs several test files with one copy of the modules (see sequencer.js).
 *
 * A file that mocks a module or registers something needs a separate copy. Mark it with
 * `@isolated` in a comment.
 *
 * Most tests end before optimised code has repaid its compilation, so `npm test` limits V8's inlining. It
 * also enlarges the young generation, which saves collections. `npx jest` and the nightly tier keep V8's
 * defaults.
 */
// oxlint-disable import/no-unassigned-import -- its hook applies to the whole batch
import './temporary-folder.ts';
import { relative } from 'node:path';
import { afterAll, beforeAll, describe } from '@jest/globals';
import { allExports } from '../record/exports/index.ts';
import { scenarios } from '../scenarios/index.ts';
import { peerUnderTest } from '../scenarios/subject.ts';
import { allStrategies } from '../search/strategies/index.ts';
import { allInvariants } from '../sim/check/invariants/index.ts';

function globalState(): Readonly<Record<string, unknown>> {
  return {
    'the working directory': process.cwd(),
    'the peer under test': peerUnderTest(),
    'the invariants': allInvariants.length,
    'the scenarios': scenarios.length,
    'the strategies': allStrategies().length,
    'the export formats': allExports().length,
  };
}

/** Declares the tests of each file in a block named after it. A file that leaks state fails. */
export function describeFiles(paths: readonly string[], load: (path: string) => void): void {
  let before = globalState();
  const requireUnchanged = (file: string): void => {
    const after = globalState();
    const changed = Object.keys(after).filter((name) => after[name] !== before[name]);
    before = after;
    if (changed.length === 0) return;
    throw new Error(
      `${file} changed ${changed.join(', ')}. Undo that, or mark the file @isolated.`,
    );
  };
  for (const [at, path] of paths.entries()) {
    const file = relative(process.cwd(), path);
    describe(`${file}:`, () => {
      // Jest reports a batch only when all of its files have run.
      beforeAll(() => void process.stderr.write(`[${at + 1}/${paths.length}] ${file}\n`));
      load(path);
      requireUnchanged(file);
      afterAll(() => requireUnchanged(file));
    });
  }
}
