/**
 * The child process of host/notes-in-child.ts, which watches a worker as a campaign does. Its arguments are the
 * files of the request and of the answer.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { deserialize } from 'node:v8';
import type { ChildRequest } from '../../host/notes-in-child.ts';
import { containsTest } from '../../project/config/find-peer.ts';
import { restrictImports, transpile, type UserModule } from '../../project/config/transpile.ts';
import { notesFromWorker } from './notes-in-worker.ts';

const [input, output] = process.argv.slice(2) as [string, string];
const { origin, ...request } = deserialize(readFileSync(input)) as ChildRequest;
const modules: UserModule[] = [];
for (const file of origin?.files ?? []) {
  restrictImports(file, origin!.evaluated);
  const module = await transpile(file).catch(() => null);
  if (module !== null && !containsTest(module, origin!.callers)) modules.push(module);
}
const notes = await notesFromWorker({ ...request, modules });
writeFileSync(output, JSON.stringify(notes));
process.exit(0);
