/**
 * Fits the weights of scenarios/adaptive/mix.ts, and compares the default search of two checkouts. Run it from the root.
 *
 *     node --import tsx bench/mix/main.ts record kinds.jsonl
 *     node --import tsx bench/mix/main.ts fit kinds.jsonl
 *     node --import tsx bench/mix/main.ts search new.jsonl
 *     node --import tsx bench/mix/main.ts search old.jsonl --checkout ../old
 *     node --import tsx bench/mix/main.ts compare old.jsonl new.jsonl
 *
 * `record` and `search` continue a file that exists. Start a new one when the simulator changes.
 */
import { availableParallelism } from 'node:os';
import { program, type Command } from 'commander';
import { isSetAside } from './bugs.ts';
import { describeComparison } from './compare.ts';
import { describeFit } from './fit.ts';
import { extendJournal, readJournal } from './journal.ts';

interface Options {
  readonly checkout?: string;
  readonly jobs: string;
  readonly seconds: string;
  readonly only: string;
}

function measuring(name: string, description: string, byKind: boolean): Command {
  return program
    .command(`${name} <file>`)
    .description(description)
    .option('--jobs <n>', 'the number of processes', String(availableParallelism()))
    .option('--seconds <n>', 'the most CPU seconds for one bug', '10')
    .option('--only <pattern>', 'measure only the bugs whose names match', '')
    .action((file: string, { checkout = '.', jobs, seconds, only }: Options) =>
      extendJournal(file, { checkout, jobs: Number(jobs) }, (bug) => {
        if (!new RegExp(only).test(bug) || (byKind && isSetAside(bug))) return null;
        // One find says whether a bug is found, but a rate needs several. The search shares no seed with the fit.
        const finds = byKind ? 20 : isSetAside(bug) ? 15 : 1;
        return { byKind, seconds: Number(seconds), finds, firstSeed: byKind ? 1_000_001 : 1 };
      }),
    );
}

measuring('record', 'measure each kind of run on the bugs that are not set aside', true);
measuring('search', 'measure the default scenario on every bug', false).option(
  '--checkout <folder>',
  'measure another checkout, whose packages are installed',
);

program
  .command('fit <file>')
  .description('print the weights that the result of record suggests')
  .action((file: string) => console.log(describeFit(readJournal(file)).join('\n')));

program
  .command('compare <old> <new>')
  .description('compare two results of search')
  .action((old: string, now: string) =>
    console.log(describeComparison(readJournal(old), readJournal(now)).join('\n')),
  );

await program.parseAsync();
