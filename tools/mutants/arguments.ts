/**
 * Parses arguments.txt, the model-labelled classification of surviving mutants. A label does not
 * exempt a mutant from being run.
 */
import { readFileSync } from 'node:fs';

/**
 * - `equivalent`: no input that these peers can produce leads to different effects or views.
 * - `no-protocol`: it changes text, hashes, defaults, or configuration checks.
 * - `harmless`: it behaves differently but is still a correct Raft.
 * - `missed`: a bug that the fuzzer should find. Every unlabelled survivor counts as missed.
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
    if (line.startsWith('#')) continue;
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

/** The labels by mutant id. */
export const ARGUMENTS = parse(readFileSync('tools/mutants/arguments.txt', 'utf8'));
