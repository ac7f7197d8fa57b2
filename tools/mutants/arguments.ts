/** Reads what arguments.txt says of surviving mutants. An argument spares no mutant its hunt. */
import { readFileSync } from 'node:fs';

/**
 * - `equivalent`: no input that a cluster of these peers can give leads to other effects or another view.
 * - `no-protocol`: it changes words, hashes, defaults, or the checks of a configuration.
 * - `harmless`: it acts differently, and is still a correct Raft.
 * - `missed`: a mistake that the fuzzer should find. So is every survivor without an argument.
 */
const KINDS = ['equivalent', 'no-protocol', 'harmless', 'missed'] as const;

export interface Argument {
  readonly file: string;
  readonly kind: (typeof KINDS)[number];
  readonly because: string;
}

function parse(text: string): ReadonlyMap<string, Argument> {
  const all = new Map<string, Argument>();
  let file = '';
  for (const line of text.split('\n').filter(Boolean)) {
    if (line.startsWith('raft/')) {
      file = line;
      continue;
    }
    const [, name, ids = '', because = ''] = /^ {2}(\S+) ([\da-f ]+): (.+)$/.exec(line) ?? [];
    const kind = KINDS.find((each) => each === name);
    if (kind === undefined)
      throw new Error(`expected a path or "  KIND IDS: REASON", found "${line}"`);
    for (const id of ids.split(' ')) all.set(id, { file, kind, because });
  }
  return all;
}

/** By the id of the mutant. */
export const ARGUMENTS = parse(readFileSync('tools/mutants/arguments.txt', 'utf8'));
