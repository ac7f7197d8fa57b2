/** Checks that docs/bugs/ holds exactly the files that `npm run docs:bugs` generates. */
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { readSchedule } from '../project/files/read-schedule.ts';
import { replay } from '../campaign/failures/replay.ts';
import { modernRaft, raft } from '../raft/index.ts';
import { PLANTED_BUGS } from '../scenarios/bugs/index.ts';
import { runSchedule } from '../sim/run.ts';
import type { Peer } from '../contract/peer.ts';
import { printBugIndex } from './bug-index.ts';
import {
  BUG_PAGES,
  printBugPage,
  ROOT,
  scheduleFileOf,
  loadBugExample,
  type BugExample,
} from './bug-page.ts';
import { linkSources } from './source-links.ts';
import { ciTest } from '../test/tiered-test.ts';

const examples = new Map<string, BugExample>();

/** Loads the counterexample of a bug once for all tests. */
function exampleOf(bug: (typeof PLANTED_BUGS)[number]): BugExample {
  const example = examples.get(bug.name) ?? loadBugExample(bug);
  examples.set(bug.name, example);
  return example;
}

function fileText(name: string): string {
  return readFileSync(`${ROOT}${BUG_PAGES}/${name}`, 'utf8');
}

test('there is a page and a schedule for each planted bug, and nothing else', () => {
  const expected = PLANTED_BUGS.flatMap(({ name }) => [`${name}.json`, `${name}.md`]);
  expect(readdirSync(`${ROOT}${BUG_PAGES}`).toSorted()).toEqual(
    [...expected, 'README.md'].toSorted(),
  );
});

describe.each(PLANTED_BUGS)('$name', (bug) => {
  test('its schedule violates the recorded check, and a correct peer passes it', () => {
    const path = `${ROOT}${scheduleFileOf(bug)}`;
    const { file, scenario } = readSchedule(path);
    expect(scenario.name).toBe(`bug-${bug.name}`);
    expect(file.expect?.verdict).toBe('violation');
    const run = replay(scenario.peer, file.schedule, path);
    expect(run.result.inapplicable).toEqual([]);
    expect(run.result.violation?.property).toBe(file.expect?.property);
    const correct: Peer = bug.peer.options === undefined ? raft : modernRaft;
    expect(runSchedule(correct, file.schedule).violation).toBeNull();
  });

  ciTest('it shows an end-to-end violation or the expected one', () => {
    const { violation } = exampleOf(bug).counterexample.header;
    expect([violation?.property, violation?.kind]).toContainEqual(
      violation?.kind === 'end-to-end' ? 'end-to-end' : bug.breaks,
    );
  });

  ciTest('its page is up to date', () => {
    expect(fileText(`${bug.name}.md`)).toBe(printBugPage(exampleOf(bug)));
  });
});

ciTest('the overview is up to date', () => {
  expect(fileText('README.md')).toBe(printBugIndex(PLANTED_BUGS.map(exampleOf)));
});

describe('sources', () => {
  test.each([
    [
      'a/b#1, c/d.e#22',
      '[a/b#1](https://github.com/a/b/issues/1), [c/d.e#22](https://github.com/c/d.e/issues/22)',
    ],
    [
      'a/b commits 1234567, 89abcde, x/y#3',
      '[a/b commit 1234567](https://github.com/a/b/commit/1234567), [89abcde](https://github.com/a/b/commit/89abcde), [x/y#3](https://github.com/x/y/issues/3)',
    ],
    ['Raft §5.3', '[Raft §5.3](https://raft.github.io/raft.pdf)'],
    ['dissertation §6.4', '[dissertation §6.4](https://github.com/ongardie/dissertation)'],
  ])('%s', (source, linked) => {
    expect(linkSources(source)).toBe(linked);
  });

  test('of the registry resolve', () => {
    for (const { source } of PLANTED_BUGS) expect(linkSources(source)).toContain('](https://');
  });
});
