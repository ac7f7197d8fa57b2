/**
 * Campaigns that are repeatedly killed at random moments end with the same result as an undisturbed
 * one, and never lose or tear a file. KILLS=50 kills more often.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { Ended } from '../../../test/program.ts';
import { AT_MILESTONE, drawKills, isJournalWithSeeds, runKilled } from '../../../test/kill.ts';
import { parseJournal } from '../../journal/file.ts';
import { fuzzKind } from './definition.ts';
import { readSchedule } from '../../../project/files/read-schedule.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { sized } from '../../../test/tier.ts';
import { withoutSpeed } from '../../../test/timeless.ts';

const KILLS = Number(process.env['KILLS'] ?? sized(1));

const REQUEST =
  'fuzz --scenario bug-snapshot-past-applied --seeds 1..60 --max-failures 30 --jobs 1 --no-shrink --verbose'.split(
    ' ',
  );
const RESUME = ['fuzz', '--resume', '--jobs', '1', '--no-shrink', '--verbose'];

function newDirectory(): string {
  return temporaryFolder();
}

function filesIn(directory: string): readonly string[] {
  return existsSync(directory) ? readdirSync(directory).toSorted() : [];
}

/** The summary without its duration, which may differ. */
function summaryOf({ out, err, code }: Ended): string {
  const at = out.search(/^Scenario /m);
  if (at < 0) return `no summary: ${out}${err}`;
  return `${withoutSpeed(out.slice(at))} exit code ${code}`;
}

/** The failures it printed. */
function printedIn({ out }: Ended): readonly string[] {
  return [...out.matchAll(/ replay failures\/(\S+\.json)/g)].map(([, name]) => name!);
}

/**
 * Checks that every file is complete, except for temporary ones. Returns the state in the journal,
 * if there is one.
 */
function examine(failures: string) {
  let state;
  for (const name of filesIn(failures)) {
    const path = join(failures, name);
    if (name.endsWith('.json')) {
      expect(readSchedule(path).file.expect?.verdict).toBe('violation');
    } else if (name.endsWith('.journal')) {
      ({ state } = parseJournal(readFileSync(path, 'utf8'), path, fuzzKind));
    } else if (name === '.shrunk') {
      for (const shrunk of filesIn(path).filter((each) => each.endsWith('.json'))) {
        expect(readSchedule(join(path, shrunk)).file.expect?.verdict).toBe('violation');
      }
    } else {
      expect(name).toMatch(/^\..*\.(?:[0-9]+\.tmp|[0-9a-f]+\.claim)$/);
    }
  }
  return state;
}

test(`campaigns that are killed ${KILLS} times end with the same result`, async () => {
  const quiet = newDirectory();
  const expected = await runKilled({ args: REQUEST, cwd: quiet });
  expect(expected.code).toBe(1);
  const found = filesIn(join(quiet, 'failures')).filter((name) => name !== '.shrunk');
  expect(found.length).toBeGreaterThan(2);
  const contents = (directory: string): readonly string[] =>
    found.map((name) => readFileSync(join(directory, 'failures', name), 'utf8'));

  const counts = { killed: 0, resumed: 0, ended: 0, temporaries: 0 };
  let cwd = newDirectory();
  const check = (ended: Ended): void => {
    counts.ended++;
    expect(summaryOf(ended)).toBe(summaryOf(expected));
    expect(examine(join(cwd, 'failures'))).toBeUndefined();
    expect(filesIn(join(cwd, 'failures')).filter((name) => !name.startsWith('.'))).toEqual(found);
    expect(contents(cwd)).toEqual(contents(quiet));
    cwd = newDirectory();
  };
  const next = (): readonly string[] => {
    const state = examine(join(cwd, 'failures'));
    if (state === undefined) return REQUEST;
    if (state.lastSeed !== null) counts.resumed++;
    return RESUME;
  };
  const kills = drawKills(KILLS, 1);
  // Retries if a busy machine killed too late.
  for (let i = 0; i < kills.length || (counts.resumed === 0 && i < kills.length + 5); i++) {
    const args = next();
    const files = join(cwd, 'failures');
    const kill = kills[i] ?? AT_MILESTONE;
    const ended = await runKilled({ args, cwd, kill, files, milestone: isJournalWithSeeds });
    if (ended.signal === null) {
      check(ended);
      continue;
    }
    counts.killed++;
    for (const name of printedIn(ended)) expect(filesIn(files)).toContain(name);
    counts.temporaries += filesIn(files).filter((name) => name.endsWith('.tmp')).length;
  }
  check(await runKilled({ args: next(), cwd }));
  if (process.env['KILLS'] !== undefined) process.stderr.write(`${JSON.stringify(counts)}\n`);
  expect(counts.killed).toBeGreaterThan(0);
  expect(counts.resumed).toBeGreaterThan(0);
});
