/** Runs the `sh` blocks of the manual. test/installed/tutorial.ts runs those that need a project. */
import { join, relative, resolve } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { AT_MILESTONE, isJournalWithSeeds, runKilled } from '../kill.ts';
import { type Ended } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { describeCi } from '../tiered-test.ts';
import { expectExcerpt } from './excerpt.ts';
import { commandsIn, PAGES, read } from './pages.ts';
import { runInFolder } from '../command-in-folder.ts';

const PREFIX = /^(?:npm ci && )?(?:npm run -s raft-sim --|raft-sim) /;

/** Commands that another file runs as they are written. */
const RUN_ELSEWHERE: readonly (readonly [command: RegExp, file: string])[] = [
  [/^npm ci && npm run check$/, '.ci/run'],
  // Only the build of a checkout has the source lines of a built-in Raft.
  [/^npm run -s raft-sim -- fuzz --scenario canary$/, 'tools/build/build.ci.test.ts'],
  // These wait for a debugger.
  [/ --(inspect-at|break-at-\w+|break-on)\b/, 'cli/commands/replay/inspect.ci.test.ts'],
];

/** Campaigns that would take many seconds get one. */
const TIME_LIMITED = /^fuzz(?:$| --resume$|.* --since | --time \w+$)/;

/** Unless a page shows its output, a campaign gets at most this many seeds. */
const MAX_SEEDS = 8;

/** Commands that are meant to fail, with their exit codes. */
const FAILING: readonly (readonly [command: RegExp, code: number])[] = [
  [/^fuzz --scenario (canary|bug-)/, 1],
  [/^lab TestPersist12C --peer .*figure-2/, 1],
  [/^check-history .*stale-read/, 1],
];

/** The README's commands run in a clone up to the heading "Install", and then in a project. */
const commandsOn = (page: string) =>
  commandsIn(page === 'README.md' ? read(page).split('\n## Install\n')[0]! : read(page));
const runElsewhere = (command: string) => RUN_ELSEWHERE.find(([each]) => each.test(command))?.[1];

function argumentsOf(command: string, isShown: boolean): string[] {
  const line = command
    .replace(PREFIX, '')
    .replace(/(?<=^(?:fuzz|lab|coverage) .*--seeds 1\.\.)\d+/, (last) =>
      isShown ? last : String(Math.min(Number(last), MAX_SEEDS)),
    );
  const words = line.match(/"[^"]*"|\S+/g)!.map((word) => word.replaceAll('"', ''));
  const args = words.map((word) => (/^(lab|docs|examples)\//.test(word) ? resolve(word) : word));
  return TIME_LIMITED.test(line) ? [...args, '--time', '1s'] : args;
}

/** Runs a page's commands in order, in a new folder. */
async function follow(page: string): Promise<(Ended | null)[]> {
  const cwd = temporaryFolder();
  const outcomes: (Ended | null)[] = [];
  for (const { command, shown } of commandsOn(page)) {
    if (command.endsWith(' --resume')) {
      const [args, files] = [['fuzz', '--time', '10m'], join(cwd, 'failures')];
      await runKilled({ args, cwd, kill: AT_MILESTONE, files, milestone: isJournalWithSeeds });
    }
    const isRunHere = runElsewhere(command) === undefined;
    const ended = isRunHere
      ? await runInFolder(argumentsOf(command, shown !== null), { cwd })
      : null;
    // The manual's commands run in the clone, and print the paths of its sources relative to it.
    outcomes.push(ended && { ...ended, out: ended.out.replaceAll(`${relative(cwd, '.')}/`, '') });
  }
  return outcomes;
}

const pages = PAGES.filter((page) => !page.endsWith('tutorial.md'));

test('the manual has commands, and shows the output of some', () => {
  const all = pages.flatMap(commandsOn);
  expect(all.length).toBeGreaterThan(20);
  expect(all.filter(({ shown }) => shown !== null).length).toBeGreaterThan(1);
});

test('commands that are not run here occur in the file that runs them', () => {
  const absent = pages.flatMap(commandsOn).filter(({ command }) => {
    const file = runElsewhere(command);
    const text = command.replace(PREFIX, '').replace('npm ci && ', '');
    return file !== undefined && !read(file).includes(text);
  });
  expect(absent).toEqual([]);
});

describeCi('commands', () => {
  const outcomes = new Map<string, (Ended | null)[]>();

  beforeAll(async () => {
    for (const page of pages) outcomes.set(page, await follow(page));
  });

  const documented = pages.flatMap((page) =>
    commandsOn(page)
      .map(({ command, shown }, i) => [page, command, shown, i] as const)
      .filter(([, command]) => runElsewhere(command) === undefined),
  );

  test.each(documented)('%s: %s', (page, command, shown, i) => {
    expect(command).toMatch(PREFIX);
    const { code, out, err } = outcomes.get(page)![i]!;
    const expected = FAILING.find(([each]) => each.test(command.replace(PREFIX, '')))?.[1] ?? 0;
    expect({ code, output: code === expected ? '' : out + err }).toEqual({
      code: expected,
      output: '',
    });
    if (shown !== null) expectExcerpt(page, shown, out + err);
  });
});
