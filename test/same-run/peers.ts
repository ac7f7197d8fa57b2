/** Makes faulty peers from the pure template. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Peer } from '../../contract/index.ts';
import type { Edit } from '../../host/class/testing.ts';
import { repairedTemplate } from '../pure-template.ts';

export const VOTES_TWICE: Edit = ['const isFree = ', 'const isFree = true || '];
export const VOTES_BY_OPTION: Edit = [
  'const isFree = ',
  'const isFree = config.options.generous || ',
];
/** Only a run with frozen states notices this. */
export const MUTATES: Edit = ['state.votes = [...state.votes, voter]', 'state.votes.push(voter)'];

/** Writes the repaired pure template with one edit, and returns the path of its peer. */
export function templateModule([old, replacement]: Edit = ['', '']): string {
  const folder = repairedTemplate();
  const text = readFileSync(join(folder, 'raft.ts'), 'utf8');
  if (!text.includes(old)) throw new Error(`the template lacks ${old}`);
  writeFileSync(join(folder, 'raft.ts'), text.replace(old, replacement));
  return join(folder, 'peer.ts');
}

export async function template(edit?: Edit): Promise<Peer> {
  return ((await import(templateModule(edit))) as { raft: Peer }).raft;
}
