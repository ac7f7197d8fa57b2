/** Test helpers that host the example classes, with mistakes if asked. */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Peer } from '../../contract/index.ts';
import { hostRaft, type HostOptions } from '../host-raft.ts';

export const ASYNC_CLASS = ['examples/class/adapter.ts', 'examples/class/raft.ts'];
export const SYNC_CLASS = ['test/guests/sync-adapter.ts', 'test/guests/sync-raft.ts'];

export type Edit = readonly [old: string, replacement: string];

/** Hosts a copy of `files` in `folder`. The first is the adapter. Throws if an edit has no match. */
export function hostEdited(
  folder: string,
  files: readonly string[],
  edits: readonly Edit[] = [],
  options: Partial<HostOptions> = {},
): Promise<Peer> {
  const texts = files.map((file) => readFileSync(file, 'utf8'));
  for (const [old, replacement] of edits) {
    const at = texts.findIndex((text) => text.includes(old));
    if (at < 0) throw new Error(`no file has ${old}`);
    texts[at] = texts[at]!.replaceAll(old, replacement);
  }
  files.forEach((file, at) => writeFileSync(join(folder, basename(file)), texts[at]!));
  return hostRaft({ ...options, entry: join(folder, basename(files[0]!)) });
}

/**
 * Hosts a server that never leads, and runs `body` at its start. `body` sees the runtime as `io`, and
 * may set the term that the server shows.
 */
export function hostScript(folder: string, body: string, isTyped = true): Promise<Peer> {
  const entry = join(folder, 'script.js');
  const text = `let starts = 0;
export default function boot(io) {
  let term = ${isTyped ? 'io.storage.term' : 0};
  ${body}
  return { receive() {}, propose: () => false, show: () => ({ role: 'follower', term }) };
}`;
  writeFileSync(entry, text);
  return hostRaft({ entry });
}
