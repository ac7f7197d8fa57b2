/**
 * Fits the weights of scenarios/adaptive/mix.ts, and compares the default search with that of another checkout,
 * whose packages must be installed. Run it from the root.
 *
 *     node --import tsx bench/mix/main.ts fit kinds.jsonl
 *     node --import tsx bench/mix/main.ts compare ../old old.jsonl new.jsonl
 *
 * Each command continues its files if they exist. Start new ones when the simulator changes.
 */
import { availableParallelism } from 'node:os';
import { program } from 'commander';
import { firstSeedOf, isSetAside } from './bugs.ts';
import { describeComparison } from './compare.ts';
import { describeFit } from './fit.ts';
import { extendJournals, readJournal } from './journal.ts';

interface Options {
  readonly seconds: string;
  readonly only: string;
}

/** So many finds give a rate. One is enough to say that a bug is found. */
const FINDS = { byKind: 20, setAside: 15 };

program
  .command('fit <file>')
  .description(
    'measure each kind of run on the bugs that are not set aside, and print the best weights',
  )
  .action(async (path: string) => {
    await extendJournals([{ checkout: '.', path }], availableParallelism(), (name) => {
      if (isSetAside(name)) return null;
      return {
        name,
        byKind: true,
        seconds: 10,
        finds: FINDS.byKind,
        firstSeed: 1e9 + firstSeedOf(name),
      };
    });
    console.log(describeFit(readJournal(path)).join('\n'));
  });

program
  .command('compare <checkout> <old> <new>')
  .description('search for every bug with the default scenario of that checkout and of this one')
  .option('--seconds <n>', 'the most CPU seconds for one bug', '10')
  .option('--only <pattern>', 'measure only the bugs whose names match', '')
  .action(async (checkout: string, old: string, now: string, { seconds, only }: Options) => {
    const sides = [
      { checkout, path: old },
      { checkout: '.', path: now },
    ];
    await extendJournals(sides, Math.max(1, availableParallelism() >> 1), (name) => {
      if (!new RegExp(only).test(name)) return null;
      const finds = isSetAside(name) ? FINDS.setAside : 1;
      return { name, byKind: false, seconds: Number(seconds), finds, firstSeed: firstSeedOf(name) };
    });
    console.log(describeComparison(readJournal(old), readJournal(now)).join('\n'));
  });

await program.parseAsync();
