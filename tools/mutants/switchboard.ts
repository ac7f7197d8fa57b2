/**
 * Builds the built-in Rafts once with all mutants, each guarded by a switch. One build keeps the
 * compiled code warm. The switches compare numbers, which is faster than Stryker's strings and
 * maps.
 */
import { relative } from 'node:path';
import { compileFunction } from 'node:vm';
import { build } from 'esbuild';
import type { RaftPeer } from '../../raft/peer.ts';
import type { Instrumented, Mutant } from './mutants.ts';

export type Rafts = Readonly<Record<'raft' | 'modernRaft' | 'guardedRaft', RaftPeer>>;

/** A step that passes this many switches is assumed to loop forever. */
const FUEL = 2_000_000;

export class Switchboard {
  /** Indexed by mutant number. */
  readonly on: Uint8Array;
  /** The number of switches that the code may still pass. */
  fuel = FUEL;
  /** Indexed by code location, which is identified by the number of its first mutant. */
  private readonly reached: Uint8Array;
  private readonly places = new Map<number, number>();
  private load!: (board: Switchboard) => Rafts;
  rafts!: Rafts;
  private reachedByLoading!: Uint8Array;

  constructor(mutants: readonly Mutant[]) {
    const size = mutants.reduce((most, { number }) => Math.max(most, number), 0) + 1;
    this.on = new Uint8Array(size);
    this.reached = new Uint8Array(size);
  }

  /** Builds raft/ from the instrumented sources. */
  static async of({ mutants, sources }: Instrumented): Promise<Switchboard> {
    const board = new Switchboard(mutants);
    const contentsOf = ({ path }: { readonly path: string }) => {
      const code = sources.get(relative('.', path).replaceAll('\\', '/'));
      return code === undefined ? null : { contents: board.rewired(code), loader: 'ts' as const };
    };
    const { outputFiles } = await build({
      entryPoints: ['raft/peer.ts'],
      bundle: true,
      write: false,
      globalName: 'rafts',
      logLevel: 'error',
      plugins: [{ name: 'mutants', setup: (it) => it.onLoad({ filter: /\.ts$/ }, contentsOf) }],
    });
    const code = `${outputFiles[0]!.text}; return { ...rafts };`;
    board.load = compileFunction(code, ['board']) as typeof board.load;
    board.rafts = board.load(board);
    board.reachedByLoading = board.takeReached();
    return board;
  }

  /** Enables exactly these mutants. */
  switchTo(mutants: readonly Mutant[]): void {
    this.on.fill(0);
    for (const { number } of mutants) this.on[number] = 1;
    this.refuel();
  }

  /**
   * Reloads raft/ for a mutant that affects module initialization, and returns null for any other.
   * Throws what the mutant throws.
   */
  raftsOf(mutant: Mutant): Rafts | null {
    this.switchTo([mutant]);
    return this.isAmong(mutant, this.reachedByLoading) ? this.load(this) : null;
  }

  /** Returns the locations reached since the last call. */
  takeReached(): Uint8Array {
    const reached = this.reached.slice();
    this.reached.fill(0);
    return reached;
  }

  /** Whether the mutant can affect a run that reaches these locations. */
  touches(mutant: Mutant, reached: Uint8Array): boolean {
    return this.isAmong(mutant, reached) || this.isAmong(mutant, this.reachedByLoading);
  }

  /** Resets the loop budget. Call it before each step. */
  refuel(): void {
    this.fuel = FUEL;
  }

  /** Called by the instrumented code. */
  pass(place: number): true {
    this.reached[place] = 1;
    if (--this.fuel < 0) throw new Error('endless loop');
    return true;
  }

  /** Whether the location of the mutant is one of these. */
  isAmong({ number }: Mutant, reached: Uint8Array): boolean {
    return reached[this.places.get(number)!] !== 0;
  }

  /** Makes Stryker's instrumented code use the switches of a variable named `board`. */
  rewired(code: string): string {
    return code
      .replaceAll(/^stryNS_\w+\(\);/gm, '')
      .replaceAll(/stryMutAct_\w+\("(\d+)"\)/g, '(board.on[$1] === 1 && board.pass($1))')
      .replaceAll(/stryCov_\w+\(("[^)]+)\)/g, (_call, list: string) => {
        const numbers = list.match(/\d+/g)!.map(Number);
        for (const number of numbers) this.places.set(number, numbers[0]!);
        return `board.pass(${numbers[0]})`;
      });
  }
}
