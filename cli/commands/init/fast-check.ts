/** Fits the templates, which are written for fast-check 4, to a project that has a later version. */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';

/** Whether the project in `directory`, which depends on `range` of fast-check, has version 5 or later. */
export function hasFastCheck5(directory: string, range: string | undefined): boolean {
  if (range === undefined) return false;
  let version = range;
  try {
    const load = createRequire(resolve(directory, 'package.json'));
    ({ version } = load('fast-check/package.json') as { readonly version: string });
  } catch {
    // It is not installed yet, so the range decides.
  }
  return Number(/\d+/.exec(version)?.[0]) >= 5;
}

/** In version 5, `includeErrorInReport` is an option of the reporter. */
export function testForFastCheck5(text: string): string {
  return text.replaceAll(
    'includeErrorInReport: true',
    'noDefaultPlugins: true, plugins: [fc.defaultReporter({ $& })]',
  );
}
