/**
 * Measures the verdict's two error rates on the second Raft or on the async class: harmful mutants
 * that pass, and legal variants that fail. Each gets its own random seeds from `runs(peer)`, as a user's property does.
 * Run it from the root of the checkout; `--help` lists the commands.
 *
 * A journal is resumable, and a higher `--runs` continues only its survivors. Start a new journal
 * when the simulator or the Raft changes.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { InvalidArgumentError, Option, program, type Command } from 'commander';
import { transformSync } from 'esbuild';
import { DEFAULT_SCENARIO } from '../../../scenarios/index.ts';
import { appendRow, readJournal, startJournal, type Row } from './journal.ts';
import { readClasses, shareTable } from './shares.ts';
import {
  numberFor,
  RAFT_NAMES,
  shuffledMutants,
  variants,
  type RaftName,
  type Subject,
} from './subjects.ts';
import { Tester } from './tester.ts';

interface Options {
  readonly raft: RaftName;
  readonly scenario: string;
  readonly runs: number;
  readonly seed: number;
  readonly shard?: readonly [index: number, count: number];
  readonly only?: string;
  readonly patience: number;
}

function positive(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Expected a positive integer.');
  return Number(text);
}

function shardOf(text: string): Options['shard'] {
  const [index = 1, count = 0] = text.split('/').map(positive);
  if (index > count) throw new InvalidArgumentError('Expected a share such as 1/2.');
  return [index, count];
}

function named(subjects: readonly Subject[], id: string): Subject {
  return subjects.find((subject) => subject.id === id) ?? program.error(`Unknown id: ${id}`);
}

/** Runs a subject until it fails or has passed `runs` runs, including those of its `earlier` row. */
async function extend(
  tester: Tester,
  subject: Subject,
  earlier: Row | undefined,
  { scenario, runs, seed }: Options,
): Promise<Row> {
  const skipped = Number(earlier?.passed ?? 0);
  if (earlier !== undefined && (earlier.failedAt !== '' || skipped >= runs)) return earlier;
  const { passed, stuck, failure } = await tester.run({
    code: transformSync(subject.source(), { loader: 'ts' }).code,
    scenario,
    seed: numberFor('runs', seed, subject.id),
    skipped,
    count: runs - skipped,
  });
  return {
    ...subject,
    ...(failure ?? { check: '', kind: '', replay: '' }),
    failedAt: failure === null ? '' : String(skipped + passed + 1),
    passed: String(skipped + passed),
    stuck: String(Number(earlier?.stuck ?? 0) + stuck),
    scenario,
    seed: String(seed),
  };
}

function describe({ id, failedAt, passed, stuck, check, kind, replay }: Row): string {
  if (failedAt === '') return `${id} passes ${passed} runs, ${stuck} of them legitimately stuck`;
  return `${id} fails run ${failedAt}: ${check} (${kind}) ${replay}`;
}

/** Brings the journal up to date for the selected subjects, and returns how many have failed. */
async function measure(
  subjects: readonly Subject[],
  journal: string,
  options: Options,
): Promise<number> {
  const { only, shard: [index, count] = [1, 1] } = options;
  const selected = only?.split(',').map((id) => named(subjects, id)) ?? subjects;
  const share = selected.filter((_, i) => i % count === index - 1);
  if (!existsSync(journal)) startJournal(journal);
  const known = readJournal(journal);
  for (const { scenario, seed } of known.values()) {
    if (scenario !== options.scenario || Number(seed) !== options.seed)
      program.error(`${journal} was written with --scenario ${scenario} --seed ${seed}`);
  }
  const tester = new Tester(options.patience * 1000, options.raft);
  let failures = 0;
  try {
    for (const subject of share) {
      const row = await extend(tester, subject, known.get(subject.id), options);
      if (row !== known.get(subject.id)) appendRow(journal, row);
      if (row.failedAt !== '') failures++;
      console.log(describe(row));
    }
  } finally {
    tester.close();
  }
  console.log(`${failures} of ${share.length} fail.`);
  return failures;
}

function raftOption(): Option {
  return new Option('--raft <name>', 'the Raft to edit').choices(RAFT_NAMES).default('second');
}

function measuring(name: string): Command {
  return program
    .command(`${name} <journal>`)
    .addOption(raftOption())
    .option('--scenario <name>', 'the scenario', DEFAULT_SCENARIO)
    .option('--runs <n>', 'the most runs of each peer', positive, 100)
    .option('--seed <n>', 'the seed of the sample and of the runs', positive, 1)
    .option('--shard <i/n>', 'do one of n shares; they may use one journal', shardOf)
    .option('--only <ids>', 'run only these, separated by commas')
    .option('--patience <seconds>', 'the time after which a run counts as a hang', positive, 120);
}

measuring('mutants')
  .description('run a random sample of the mutants')
  .option('--draw <n>', 'the size of the sample (default: all)', positive)
  .action(async (journal: string, options: Options & { draw?: number }) => {
    const mutants = await shuffledMutants(options.seed, options.raft);
    console.log(`The Raft has ${mutants.length} mutants.`);
    await measure(mutants.slice(0, options.draw), journal, options);
  });

measuring('variants')
  .description('run the legal variants, and exit with 1 if any fails')
  .action(async (journal: string, options: Options) => {
    if ((await measure(variants(options.raft), journal, options)) > 0) process.exitCode = 1;
  });

program
  .command('shares <journal> <classes>')
  .description('print the share of harmful mutants found, given rows of id, class and reason')
  .action((journal: string, classes: string) => {
    console.log(shareTable([...readJournal(journal).values()], readClasses(classes)));
  });

program
  .command('write <id> <file.ts>')
  .description('write a mutant or a variant, for --peer FILE#second or as the raft.ts of the class')
  .addOption(raftOption())
  .action(async (id: string, file: string, { raft }: Pick<Options, 'raft'>) => {
    writeFileSync(
      file,
      named([...variants(raft), ...(await shuffledMutants(1, raft))], id).source(),
    );
  });

await program.parseAsync();
