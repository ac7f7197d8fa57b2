/** The mutants and the legal variants of the second Raft, as sources. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { instrument } from '../mutants.ts';
import { VARIANTS } from './variants.ts';

const RAFT = 'tools/mutants/second/raft.ts';

export interface Subject {
  /** A mutant's hash, or a variant's name. */
  readonly id: string;
  /** The mutated function, its line and the change. They are empty for a variant. */
  readonly function: string;
  readonly line: string;
  readonly edit: string;
  /** Returns a TypeScript module that exports the peer as `second`. */
  source(): string;
}

/** Returns a 32-bit integer that depends on a seed, an id and the purpose of the number. */
export function numberFor(purpose: 'draw' | 'runs', seed: number, id: string): number {
  return createHash('sha1').update(`${purpose} ${seed} ${id}`).digest().readInt32BE();
}

/** Returns all mutants in a random order that follows from `seed`, so any prefix is a uniform sample. */
export async function shuffledMutants(seed: number): Promise<Subject[]> {
  const { mutants, sourceWith } = await instrument([RAFT]);
  if (new Set(mutants.map(({ id }) => id)).size < mutants.length)
    throw new Error('Two mutants have the same id: make ids longer');
  const declared = readFileSync(RAFT, 'utf8')
    .split('\n')
    .map((line) => /^function (\w+)/.exec(line)?.[1]);
  return mutants
    .map((mutant) => ({
      id: mutant.id,
      function: declared.slice(0, mutant.line).findLast(Boolean)!,
      line: String(mutant.line),
      edit: `${mutant.original} -> ${mutant.replacement}`,
      source: () => sourceWith(mutant),
    }))
    .sort((a, b) => numberFor('draw', seed, a.id) - numberFor('draw', seed, b.id));
}

/** Returns all variants. Throws if an edit no longer applies. */
export function variants(): Subject[] {
  const base = readFileSync(RAFT, 'utf8');
  return Object.entries(VARIANTS).map(([id, edit]) => {
    const source = edit(base);
    return { id, function: '', line: '', edit: '', source: () => source };
  });
}
