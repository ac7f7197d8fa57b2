/** Folders for tests to write into. runner/environment.ts removes them after the tests of their file. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** This tells these folders from those that the product must remove itself. */
export const FOLDER_PREFIX = 'for-test-';

/** A new and empty folder. */
export function temporaryFolder(): string {
  return mkdtempSync(join(tmpdir(), FOLDER_PREFIX));
}
