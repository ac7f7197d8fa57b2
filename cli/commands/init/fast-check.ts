/** Fits the templates, which are written for fast-check 5, to a project that needs version 4. */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';

/** Whether the project in `directory`, which depends on `range` of fast-check, has version 4. */
export function hasFastCheck4(directory: string, range: string): boolean {
  let version = range;
  try {
    const load = createRequire(resolve(directory, 'package.json'));
    ({ version } = load('fast-check/package.json') as { readonly version: string });
  } catch {
    // It is not installed yet, so the range decides.
  }
  return Number(/\d+/.exec(version)?.[0]) < 5;
}

/** In version 4, `includeErrorInReport` is an option of `fc.assert`. */
export function testForFastCheck4(text: string): string {
  return text.replaceAll(/plugins: \[fc\.defaultReporter\(\{ (.*) \}\)\]/g, '$1');
}
