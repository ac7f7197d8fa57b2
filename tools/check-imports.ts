/** Fails if a module imports one that the table does not allow, or if folders form a cycle. */
import { resolve } from 'node:path';
import { readSources } from './imports.ts';
import { importErrors } from './import-rules.ts';

const found = importErrors(readSources(resolve(process.argv[2] ?? '.')));
for (const message of found) console.error(message);
if (found.length > 0) {
  console.error(`\nImport errors: ${found.length}. The rules are in tools/import-rules.ts.`);
  process.exitCode = 1;
}
