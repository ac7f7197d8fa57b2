// @isolated: it waits for processes, which would hold up a batch.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { AT_MILESTONE, runKilled } from './kill.ts';
import { runProgramAlone, type Ended } from './program.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { ciTest } from './tiered-test.ts';
import { tierOf } from './tier.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const pages = ['.', 'docs']
  .flatMap((folder) => readdirSync(join(root, folder)).map((name) => join(folder, name)))
  .filter((name) => name.endsWith('.md'));

const read = (page: string): string => readFileSync(join(root, page), 'utf8');

interface Documented {
  readonly page: string;
  readonly command: string;
  /** The output shown on the page: a `text` block right below the command. */
  readonly shown: string | null;
}

/** The commands of all `sh` blocks of a page, in order. */
function commandsOf(page: string): readonly Documented[] {
  const blocks = read(page).matchAll(/```sh\n([\s\S]*?)```(?:\n\n```text\n([\s\S]*?)```)?/g);
  return [...blocks].flatMap(([, commands, output]) => {
    const lines = commands!.split('\n').filter((line) => line.trim() !== '');
    return lines.map((command, i): Documented => {
      // Sessions at the stepper are compared by docs-stepper.test.ts.
      const isShown = i === lines.length - 1 && output !== undefined && !/^\d+\/\d+> /.test(output);
      return { page, command, shown: isShown ? output.trimEnd() : null };
    });
  });
}

/** The text without the parts that differ between runs: how long it took, and where the rest of that row is broken for it. */
const timeless = (text: string): string =>
  text.replaceAll(
    / in [0-9.]+ (?:min [0-9.]+ )?s; (.*?)\n\n/gs,
    (_, rest: string) => ` in a moment; ${rest.replaceAll(/\s+/g, ' ')}\n\n`,
  );

/** Commands that need more than being run, each with the test that covers it. */
const ELSEWHERE: readonly (readonly [RegExp, string])[] = [
  [/^(npx (jest|vitest)|node) .*examples\//, 'testkit/property/examples.ci.test.ts'],
  // A shorter campaign cannot pass --strict, so the scripts run these as they are written.
  [/ --peers 3\.\.5 --strict$/, '.ci/run'],
  [/ --scenario chaos .* --strict$/, '.ci/nightly'],
  // These wait for a debugger.
  [
    / replay .* --(inspect-at|break-at-cause|break-at-violation|break-on)\b/,
    'cli/commands/replay/inspect.ci.test.ts',
  ],
];

const CLI = 'npm run -s raft-sim -- ';

/** A peer that the docs define. */
const EXAMPLE = 'lab/examples/figure-2-raft.ts';

/** Documented commands that run in another form, and why. */
const INSTEAD: Readonly<Record<string, { readonly run?: string; readonly code?: number }>> = {
  // A minute is too long for a test.
  [`npm ci && ${CLI}fuzz`]: { run: 'fuzz --time 1s' },
  // This test is part of it.
  'npm ci && npm run check': {},
  'npm run golden': {},
  // Benchmarks run when figures are measured; bench/ has its own test.
  'npm run bench': {},
  // scenarios/partial/ has a test of its own.
  'npm run partial -- 1000': {},
  // It takes half an hour; tools/mutants/ has a test of its own.
  'npm run mutants -- --list docs/mutants/README.md': {},
  [`${CLI}fuzz --scenario audit --seeds 1..3000 --peers 3..7`]: {
    run: 'fuzz --scenario audit --seeds 1..10',
  },
  // It takes half a minute.
  'npm run reads -- 100': {},
  [`${CLI}fuzz --seeds 1..200`]: { run: 'fuzz --seeds 1..6' },
  [`${CLI}fuzz --scenario modern --seeds 1..500 --peers 3..7`]: {
    run: 'fuzz --scenario modern --seeds 1..20 --peers 3..7',
  },
  [`${CLI}fuzz --peer examples/python/peer.ts --seeds 1..20`]: {
    run: 'fuzz --peer examples/python/peer.ts --seeds 1..4',
  },
  [`${CLI}fuzz --since history --time 10m`]: { run: 'fuzz --since history --time 1s' },
  [`${CLI}fuzz --seeds 1..500 --strategy macros --peers 3..5`]: {
    run: 'fuzz --seeds 1..20 --strategy macros --peers 3..5',
  },
  [`${CLI}replay 7 --scenario canary --strategy macros`]: { code: 1 },
  [`${CLI}fuzz --seeds 1..20000`]: { run: 'fuzz --seeds 1..2' },
  [`${CLI}lab TestFigure8Unreliable2C --seeds 1..100`]: {
    run: 'lab TestFigure8Unreliable2C --seeds 1..4',
  },
  [`${CLI}lab TestOnePartition3A 3B --peer lab/examples/complete/key-value.ts`]: {
    run: 'lab TestOnePartition3A TestSnapshotRPC3B --peer lab/examples/complete/key-value.ts',
  },
  [`${CLI}lab 3A 3B --peer lab/examples/complete/raft.ts`]: {
    run: 'lab TestUnreliable3A TestSnapshotRPC3B --peer lab/examples/complete/raft.ts',
  },
  [`${CLI}lab --seeds 1..1000`]: { run: 'lab 2A --seeds 1..4' },
  [`${CLI}lab TestPersist12C --peer ${EXAMPLE}`]: { code: 1 },
  [`${CLI}lab TestPersist12C --peer ${EXAMPLE} --seeds 1 --trace`]: { code: 1 },
  [`${CLI}fuzz --scenario canary --seeds 1..100 --failures canary-failures`]: { code: 1 },
  [`${CLI}fuzz --scenario canary --seeds 1..100 --failures canary-failures --report canary-report`]:
    { code: 1 },
  [`${CLI}fuzz --scenario canary --seeds 2..2`]: { code: 1 },
  [`${CLI}fuzz --scenario bug-commit-to-end-of-log --peers 3 --seeds 1..20 --failures to-debug`]: {
    code: 1,
  },
  [`${CLI}crash-points 1 --scenario bug-own-unwritten-entries-counted --peers 3 --decisions 150 --end-to-end`]:
    { code: 1 },
  // Cut short; the documented run takes ten minutes.
  [`${CLI}fuzz --resume`]: { run: 'fuzz --resume --time 1s' },
  // The project that init writes has a planted mistake.
  [`${CLI}fuzz --config my-raft/raft-sim.config.ts`]: { code: 1 },
  [`${CLI}fuzz --peer my-raft/raft.ts#raft --without "Liveness After Heal" --seeds 2..2`]: {
    code: 1,
  },
  [`${CLI}check-history examples/histories/stale-read.edn`]: { code: 1 },
  [`${CLI}fuzz --scenario lease-guard --seeds 1..50`]: {
    run: 'fuzz --scenario lease-guard --seeds 1..4',
  },
  [`${CLI}fuzz --scenario bug-read-in-limbo --seeds 1..1`]: { code: 1 },
  [`${CLI}fuzz --scenario bug-repeated-request --seeds 1..20`]: { code: 1 },
  [`${CLI}fuzz --peer examples/wasm/peer.ts#votesTwice --seeds 3..3`]: { code: 1 },
  [`${CLI}fuzz --peer examples/python/peer.ts#votesTwice --seeds 1..1`]: { code: 1 },
  [`${CLI}diff docs/bugs/commit-to-end-of-log.json --against examples/our-raft.ts`]: { code: 4 },
  [`${CLI}bisect docs/bugs/commit-to-end-of-log.json`]: { code: 1 },
  [`${CLI}ask "elected, then no commit within 2s" --seeds 1..10000`]: {
    run: 'ask elected --seeds 1..2',
  },
  // The docs save the canary's failure.
  [`${CLI}replay scenarios/regressions/my-bug.json --lenient`]: { code: 1 },
};

/** The arguments to run for a documented command; null: something else covers it. */
function argsOf(command: string): readonly string[] | null {
  const special = INSTEAD[command];
  if (ELSEWHERE.some(([pattern]) => pattern.test(command))) return null;
  if (special?.run !== undefined) return special.run.split(' ');
  if (special !== undefined && special.code === undefined) return null;
  const words = command.slice(CLI.length).match(/"[^"]*"|\S+/g)!;
  return words.map((word) => word.replaceAll('"', ''));
}

/** Runs a page's commands in order, in a folder of their own that holds a failed campaign and a killed one. */
async function follow(page: string): Promise<readonly (Ended | null)[]> {
  const commands = commandsOf(page);
  const cwd = temporaryFolder();
  const failures = join(cwd, 'failures');
  const needs = (name: string): boolean => commands.some(({ command }) => command.includes(name));
  if (needs('failures/')) await runProgramAlone(['fuzz', '--scenario', 'canary'], { cwd });
  if (needs('--resume')) {
    const args = ['fuzz', '--time', '10m'];
    await runKilled({ args, cwd, kill: AT_MILESTONE, files: failures, milestone: /\.journal$/ });
  }
  const outcomes: (Ended | null)[] = [];
  for (const { command } of commands) {
    const args = argsOf(command)?.map((arg) => {
      if (arg.startsWith('failures/')) {
        return join(
          'failures',
          readdirSync(failures).find((name) => name.endsWith('.json'))!,
        );
      }
      return /^(lab|docs|examples)\//.test(arg) ? join(root, arg) : arg;
    });
    outcomes.push(args === undefined ? null : await runProgramAlone(args, { cwd }));
  }
  return outcomes;
}

test('the commands in the docs are found', () => {
  const all = pages.flatMap(commandsOf);
  expect(all.length).toBeGreaterThan(50);
  expect(all.filter(({ shown }) => shown !== null).length).toBeGreaterThan(5);
});

/** CI follows the pages that newcomers read first, and the nightly run all of them. */
const followed = tierOf() === 'nightly' ? pages : ['README.md', 'docs/getting-started.md'];

describe('commands in the docs', () => {
  const documented = followed.flatMap((page) =>
    commandsOf(page).map((each, i) => [page, each.command, each.shown, i] as const),
  );
  const outcomes = new Map<string, readonly (Ended | null)[]>();

  // Runs pages concurrently, because they often wait for files or for threads to start.
  beforeAll(async () => {
    const waiting = followed.filter((page) => commandsOf(page).length > 0);
    const next = async (): Promise<void> => {
      for (let page = waiting.shift(); page !== undefined; page = waiting.shift()) {
        outcomes.set(page, await follow(page));
      }
    };
    await Promise.all(Array.from({ length: availableParallelism() }, next));
  }, 600_000);

  ciTest.each(documented)('%s: %s', (page, command, shown, i) => {
    const elsewhere = ELSEWHERE.find(([pattern]) => pattern.test(command));
    if (elsewhere !== undefined) {
      expect(read(elsewhere[1])).toContain(
        elsewhere[1].startsWith('.ci/') ? `\n${command}\n` : `'${command}'`,
      );
      return;
    }
    const outcome = outcomes.get(page)![i]!;
    if (outcome === null) {
      const name = /npm run (\w+)/.exec(command)![1]!;
      expect(read('package.json')).toContain(`"${name}":`);
      return;
    }
    if (INSTEAD[command]?.run === undefined) expect(command.startsWith(CLI)).toBe(true);
    const replaysFailure = / replay failures\//.test(command);
    const expected = INSTEAD[command]?.code ?? (replaysFailure ? 1 : 0);
    const output = outcome.out + outcome.err;
    expect({ code: outcome.code, output: outcome.code === expected ? '' : output }).toEqual({
      code: expected,
      output: '',
    });
    // Readers run the sources, not the package used here.
    const printed = timeless(output).replaceAll('npx --no raft-sim ', CLI);
    if (shown !== null) expect(printed).toContain(timeless(shown));
  });
});

describe('links in the docs', () => {
  test.each(pages)('%s', (page) => {
    const targets = [...read(page).matchAll(/\]\(([^)#\s]+)[^)]*\)/g)].map(([, target]) => target!);
    for (const target of targets.filter((link) => !/^https?:/.test(link))) {
      const path = join(root, page, '..', target);
      expect({ target, there: existsSync(path) }).toEqual({ target, there: true });
    }
  });
});
