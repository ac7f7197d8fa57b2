/**
 * The Jest environment of test-score.ts. It repeats each test with every living mutant that the test
 * reaches, so the modules are loaded once and stay warm.
 */
import { TestEnvironment } from 'jest-environment-node';
import type { Mutant } from './mutants.ts';
import type { Switchboard } from './switchboard.ts';

/** The state that the script shares with this environment, which Jest loads by itself. */
export interface Trial {
  readonly board: Switchboard;
  /** The instrumented sources, by absolute path. */
  readonly sources: ReadonlyMap<string, string>;
  /** The mutants that no test has noticed yet. */
  readonly alive: Set<Mutant>;
  /**
   * The mutants that a repeat cannot judge, because their code runs only once: while a module loads,
   * in a `beforeAll`, or to fill a cache. The test file is loaded afresh for each of them.
   */
  readonly cold: Set<Mutant>;
  /** Each run of the file takes one mutant from here. The first run finds it empty. */
  readonly queue: Mutant[];
}

/** The parts of Jest's description of a test that are needed to repeat it. */
interface Test {
  fn: () => unknown;
  mode?: string;
  readonly errors: readonly unknown[];
  readonly parent: Block;
}

interface Block {
  readonly hooks: readonly { readonly type: string; readonly fn: () => unknown }[];
  readonly parent?: Block;
}

/** The parts of the state of Jest's `expect` that concern snapshots. */
interface Matchers {
  /** A snapshot that differs does not throw. Its error waits here until the test ends. */
  readonly suppressedErrors: unknown[];
  readonly snapshotState: { clear(test: Test): void };
}

interface TestEvent {
  readonly name: string;
  readonly test?: unknown;
  readonly runtimeGlobals?: { readonly expect: unknown };
}

/** A mutant is taken to hang if a test passes this many times more switches, or waits this long. */
const SLOWDOWN = 100;
const TIMEOUT_MS = 20_000;

/** The budget of switches for code whose normal cost is not known. */
const FULL_TANK = 20_000_000;

export default class MutantEnvironment extends TestEnvironment {
  private readonly trial = Reflect.get(globalThis, 'mutantTrial') as Trial;
  private readonly mutant = this.trial.queue.shift();
  private expect!: { getState(): Matchers };

  constructor(...args: ConstructorParameters<typeof TestEnvironment>) {
    super(...args);
    const { board, alive } = this.trial;
    this.global['board'] = board;
    board.switchTo(this.mutant === undefined ? [] : [this.mutant]);
    board.takeReached();
    board.fuel = FULL_TANK;
    // A file that fails to load has noticed the mutant, so it is dead until the file has passed.
    if (this.mutant !== undefined) alive.delete(this.mutant);
  }

  handleTestEvent({ name, test, runtimeGlobals }: TestEvent): void {
    const { alive, board } = this.trial;
    if (name === 'setup') this.expect = runtimeGlobals!.expect as typeof this.expect;
    if (this.mutant === undefined) {
      if (name === 'test_fn_start') this.repeatWithMutants(test as Test);
    } else if (name === 'run_start') alive.add(this.mutant);
    else if (name === 'hook_failure') alive.delete(this.mutant);
    else if (name === 'test_done' && (test as Test).errors.length > 0) alive.delete(this.mutant);
    else if (name === 'test_start' && !alive.has(this.mutant)) (test as Test).mode = 'skip';
    if (name === 'test_start') board.fuel = FULL_TANK;
  }

  private repeatWithMutants(test: Test): void {
    const { board, alive, cold } = this.trial;
    const { fn, parent } = test;
    const takeReached = (): Mutant[] => {
      const reached = board.takeReached();
      return [...alive].filter((each) => board.isAmong(each, reached));
    };
    // Jest runs the hooks before the first run of the test and after the last.
    const steps = [
      ...hooksOf(parent, 'afterEach').toReversed(),
      ...hooksOf(parent, 'beforeEach'),
      fn,
    ];
    const passes = async (mutants: readonly Mutant[], fuel: number): Promise<boolean> => {
      const { snapshotState, suppressedErrors } = this.expect.getState();
      const earlier = suppressedErrors.length;
      // Jest numbers the snapshots of a test, and a repeat must begin with the first.
      snapshotState.clear(test);
      board.switchTo(mutants);
      board.fuel = fuel;
      const hasFinished = await succeeds(steps);
      board.switchTo([]);
      const mismatches = suppressedErrors.splice(earlier);
      return hasFinished && mismatches.length === 0;
    };
    test.fn = async (): Promise<void> => {
      for (const each of takeReached()) cold.add(each);
      await fn();
      const fuel = SLOWDOWN * (FULL_TANK - board.fuel + 1_000);
      const reached = takeReached();
      if (reached.length === 0) return;
      const isRepeatable = await passes([], fuel);
      const warm = new Set(isRepeatable ? takeReached() : []);
      for (const each of reached) {
        if (!warm.has(each)) cold.add(each);
        else if (await passes([each], fuel)) continue;
        // A failure counts only if the test passes again without the mutant.
        else if (await passes([], fuel)) alive.delete(each);
        else cold.add(each);
      }
      board.takeReached();
    };
  }
}

/** Returns the hooks of one type that apply to the tests of `block`, outermost first. */
function hooksOf(block: Block | undefined, type: string): (() => unknown)[] {
  if (block === undefined) return [];
  const own = block.hooks.filter((hook) => hook.type === type).map(({ fn }) => fn);
  return [...hooksOf(block.parent, type), ...own];
}

/** Whether all steps finish in time and without an error. */
function succeeds(steps: readonly (() => unknown)[]): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, TIMEOUT_MS, false);
    void steps
      .reduce<Promise<unknown>>((before, step) => before.then(() => step()), Promise.resolve())
      .then(
        () => resolve(true),
        () => resolve(false),
      )
      .finally(() => clearTimeout(timer));
  });
}
