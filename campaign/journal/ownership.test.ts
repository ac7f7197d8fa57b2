/** Several processes that want to resume the same campaign. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { corpus, cutOff, edit, halfWay, request } from '../../test/journals.ts';
import { runProgramAlone } from '../../test/program.ts';
import { errorOf } from '../../test/error-of.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { claimJournal, thisProcess } from './ownership.ts';
import { openJournal } from '../kinds/fuzz/journal.ts';
import { sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';

const DEAD = { pid: 2 ** 31, started: '' };

let path: string;
beforeEach(() => {
  path = join(temporaryFolder(), 'campaign-00000000.journal');
});

test('the first process claims the campaign, and the others learn its owner', () => {
  const first = claimJournal(path, DEAD);
  expect(first.rival).toBeNull();
  expect(claimJournal(path, DEAD).rival).toEqual(thisProcess());
  first.release();
  expect(readdirSync(join(path, '..'))).toEqual([]);
});

test('exactly one process takes over the claim of a dead owner', () => {
  claimJournal(path, DEAD);
  const [name] = readdirSync(join(path, '..'));
  const claim = join(path, '..', name!, 'maker.json');
  const other = { pid: 2 ** 31 + 1, started: '' };
  expect(JSON.parse(readFileSync(claim, 'utf8'))).toEqual(thisProcess());
  writeFileSync(claim, JSON.stringify(other));
  const next = claimJournal(path, DEAD);
  expect(next.rival).toBeNull();
  expect(claimJournal(path, DEAD).rival).toEqual(thisProcess());
  next.release();
  expect(readdirSync(join(path, '..'))).toEqual([]);
});

ciTest('the process that opens a journal becomes its owner', async () => {
  const journal = cutOff(temporaryFolder(), await halfWay());
  expect(openJournal(journal).corpus).toBe(corpus);
  expect(errorOf(() => openJournal(journal)).message).toContain(`as process ${process.pid}`);
  expect(readdirSync(join(journal, '..'))).toContain(basename(journal));
});

ciTest('only one of several concurrent processes resumes', async () => {
  const directory = temporaryFolder();
  const corpusOfNone = createHash('sha256').digest('hex').slice(0, 16);
  const asked = {
    ...request,
    spec: { ...request.spec, lastSeed: BigInt(sized(60)) },
    maxFailures: 100,
  };
  const journal = cutOff(directory, await halfWay(), asked);
  edit(journal, ['basis', 'corpus'], corpusOfNone);
  const args = ['fuzz', '--resume', journal, '--regressions', temporaryFolder(), '--jobs', '1'];
  const ends = await Promise.all([1, 2, 3, 4].map(() => runProgramAlone(args)));
  expect(ends.filter(({ err }) => err.includes('raft-sim: resuming')).length).toBe(1);
  // A process that starts after the campaign ends finds no journal.
  const told = /found a campaign that is running, as process|ENOENT/;
  expect(ends.filter(({ code, err }) => code! >= 2 && told.test(err)).length).toBe(3);
});
