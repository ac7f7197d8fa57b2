/** Builds examples/etcd-node with edits. */
import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Peer } from '../../contract/index.ts';
import { temporaryFolder } from '../temporary-folder.ts';

type Edit = readonly [file: string, old: string | RegExp, replacement: string];

/** Returns the peer of a copy whose glue ends with `added`, and that has `files` too. Throws Error if an edit does not apply. */
export async function editedLoop(
  edits: readonly Edit[],
  added: string,
  files: Readonly<Record<string, string>> = {},
): Promise<Peer> {
  const project = temporaryFolder();
  cpSync('examples/etcd-node', project, { recursive: true });
  for (const [name, source] of Object.entries(files)) cpSync(source, join(project, name));
  for (const [file, old, replacement] of edits) {
    const text = readFileSync(join(project, file), 'utf8');
    const edited = text.replace(old, replacement);
    if (edited === text) throw new Error(`${file} does not contain ${String(old)}`);
    writeFileSync(join(project, file), edited);
  }
  appendFileSync(join(project, '_raftsim.go'), added);
  return ((await import(join(project, 'peer.ts'))) as { readonly default: Peer }).default;
}
