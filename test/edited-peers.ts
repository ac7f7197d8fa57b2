/** Loads the repaired pure template and the second Raft with replacements in their sources. */
import { readFileSync } from 'node:fs';
import { transformSync } from 'esbuild';
import type { Peer } from '../contract/index.ts';
import * as library from '../index.ts';
import type { Replacement } from '../tools/mutants/designs.ts';
import { all, replace } from '../tools/mutants/edits.ts';

const REPAIR: Replacement = [
  'const isFree = true;',
  'const isFree = state.votedFor === NONE || state.votedFor === candidate;',
];

/** The edits include witnesses and quiescent followers, which must pass the default checks. */
const DEFAULT_CHECKS: Replacement = ["rules: ['Voter Keeps Timer'],", ''];

export function loadExport(
  files: readonly string[],
  name: string,
  replacements: readonly Replacement[],
): Peer {
  const source = files
    .map((file) => readFileSync(file, 'utf8'))
    .join('')
    .replaceAll(/^import (?:type [^;]*|.* from '.\/raft.ts');/gm, '');
  const edited = all(...replacements.map((pair) => replace(...pair)))(source);
  const module = { exports: {} as Record<string, Peer> };
  const { code } = transformSync(edited, { loader: 'ts', format: 'cjs' });
  // oxlint-disable-next-line typescript/no-implied-eval -- an edited source has no file
  new Function('module', 'require', code)(module, () => library);
  return module.exports[name]!;
}

export function editedTemplate(...replacements: readonly Replacement[]): Peer {
  return loadExport(['cli/templates/pure/raft.ts', 'cli/templates/pure/peer.ts'], 'raft', [
    REPAIR,
    DEFAULT_CHECKS,
    ...replacements,
  ]);
}

export function editedSecond(...replacements: readonly Replacement[]): Peer {
  return loadExport(['tools/mutants/second/raft.ts'], 'second', replacements);
}
