/** Every known bug of a pure peer or a class, as the checkout in the current folder defines it. */
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Peer } from '../../contract/index.ts';
import type { Subject } from '../../tools/mutants/second/subjects.ts';

export interface Bug {
  /** It begins with the bug's family and a colon. */
  readonly name: string;
  readonly load: () => Peer | Promise<Peer>;
}

/** Imports a module of the measured checkout, which may be of an earlier release. */
// oxlint-disable-next-line typescript/no-explicit-any -- its types are those of another checkout
export function measured(path: string): Promise<any> {
  return import(pathToFileURL(resolve(path)).href);
}

export const familyOf = (name: string): string => name.split(':')[0]!;

const digestOf = (name: string): Buffer => createHash('sha1').update(name).digest();

/** Each bug has seeds of its own, so that the luck of one says nothing about another's. They begin after a multiple of 4,000, as a campaign's do. */
export function firstSeedOf(name: string): number {
  return 1 + 4_000 * digestOf(name).readUInt16BE(4);
}

/** A third of the bugs is never used to fit the weights. The scripts were written for the family `situation`. */
export function isSetAside(name: string): boolean {
  const isThird = digestOf(name).readUInt32BE() % 3 === 0;
  return isThird && !name.startsWith('situation:');
}

/** The mutants of the class are a sample, as for its error rate. */
const CLASS_MUTANTS = 150;

async function harmfulMutants(raft: 'second' | 'class'): Promise<Subject[]> {
  const { shuffledMutants } = await measured('tools/mutants/second/subjects.ts');
  const { readClasses } = await measured('tools/mutants/second/shares.ts');
  const classes: Map<string, string> = readClasses(`tools/mutants/${raft}/classes.tsv`);
  const all: Subject[] = await shuffledMutants(1, raft);
  return all
    .slice(0, raft === 'class' ? CLASS_MUTANTS : Infinity)
    .filter(({ id }) => !['equivalent', 'cost only'].includes(classes.get(id)!));
}

function ofPeers(family: string, peers: readonly Peer[]): Bug[] {
  return peers.map((peer) => ({ name: `${family}:${peer.name}`, load: () => peer }));
}

function ofTable<T>(
  family: string,
  table: Record<string, T>,
  load: (row: T) => Promise<Peer>,
): Bug[] {
  return Object.entries(table).map(([key, row]) => ({
    name: `${family}:${key}`,
    load: () => load(row),
  }));
}

export async function knownBugs(): Promise<readonly Bug[]> {
  const { bugsNamed } = await measured('bench/bugs.ts');
  const { editedTemplate, loadExport } = await measured('test/edited-peers.ts');
  const { temporaryFolder } = await measured('test/temporary-folder.ts');
  const { editedClass, NEEDING_FREEDOMS, OTHERS, OVERTAKEN } = await measured(
    'test/freedoms/mistakes.ts',
  );
  const written = (mutant: Subject): string => {
    const path = join(temporaryFolder(), 'raft.ts');
    writeFileSync(path, mutant.source());
    return path;
  };
  const ofList = async (family: string, list: string): Promise<Bug[]> =>
    (await bugsNamed(list)).map(({ name, peer }: { name: string; peer: Peer }) => ({
      name: `${family}:${name}`,
      load: () => peer,
    }));
  type Maker = () => Promise<Peer>;
  const batches = ['batch-1', 'batch-2', 'batch-3', 'batch-4', 'in-sample'];
  const { SITUATIONS } = await import('../../test/peers/situations.ts');
  const { ELUSIVE } = await measured('test/peers/elusive.ts');
  const { BUGS } = await measured('test/recovery/peers.ts');
  const { CLASSES } = await measured('test/recovery/classes.ts');
  const { 'a program': _, ...FAULTY } = (await measured('test/rejoin/peers.ts')).FAULTY;
  const { MUTANTS } = await measured('bench/minimal/mutants.ts');
  return [
    ...(await ofList('public', batches.map((each) => `bench/public-bugs/${each}`).join())),
    ...(await ofList('planted', 'catalogue')),
    ...ofPeers(
      'tests',
      ELUSIVE.map(([peer]: [Peer]) => peer),
    ),
    ...ofTable('tests', { ...BUGS, ...CLASSES }, (make: Maker) => make()),
    ...ofTable('tests', { ...NEEDING_FREEDOMS, ...OTHERS }, ([make]: [Maker]) => make()),
    // In the releases up to 0.16.0, a row also has a seed.
    ...ofTable('tests', FAULTY, (row: Maker | [Maker]) => [row].flat()[0]!()),
    ...ofTable('tests', OVERTAKEN, ([edits]: [unknown]) => editedClass(edits)),
    ...ofTable('template', MUTANTS, editedTemplate),
    ...(await harmfulMutants('second')).map((mutant) => ({
      name: `pure:${mutant.id}`,
      load: () => loadExport([written(mutant)], 'second', []),
    })),
    ...(await harmfulMutants('class')).map((mutant) => ({
      name: `class:${mutant.id}`,
      load: () => editedClass([], ['tools/mutants/class/adapter.ts', written(mutant)]),
    })),
    // These come last, because their states would slow the built-in Raft down in only one of two checkouts.
    ...ofPeers(
      'situation',
      SITUATIONS.map(([faulty]) => faulty),
    ),
  ];
}
