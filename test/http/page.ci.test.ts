/** Follows docs/http.md with the built package, and opens its failure in each tool. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeAll, expect, test } from '@jest/globals';
import { describeInBrowser, launchBrowser } from '../browser.ts';
import { expectExcerpt } from '../docs/excerpt.ts';
import { MAIN, PACKAGE } from '../program.ts';
import { writeFiles } from '../write-files.ts';
import { edited, WITHOUT_EXPRESS } from './programs.ts';
import { runInFolder } from '../command-in-folder.ts';
import { sized } from '../tier.ts';

const page = readFileSync('docs/http.md', 'utf8');
const blocks = (language) =>
  Array.from(
    page.matchAll(new RegExp(`\`\`\`${language}\\n([^]*?)\`\`\``, 'g')),
    ([, text]) => text,
  );
const FUZZ = ['fuzz', '--servers', '3', '--jobs', '1'];

function projectWith(name, ...edits) {
  const [peer, adapter] = blocks('ts');
  return writeFiles(join(PACKAGE, name), {
    'peer.ts': peer,
    'adapter.ts': adapter,
    'server.js': edited('server.js', ...edits),
  });
}

const raftSim = (folder, ...args) => runInFolder([...args, '--peer', 'peer.ts'], { cwd: folder });

/** Every tool must cope with a missing function that is never called. This moves no line. */
const BOUND = [/(app\.listen.*);/, '$1.getConnections.bind(null);'];

let cwd;
let report;
let file;

beforeAll(async () => {
  cwd = projectWith('express-bug', [`    ${blocks('js')[0]}`, ''], BOUND);
  report = await raftSim(cwd, ...FUZZ, '--seeds', '1..100');
  [, file] = /File +(\S+)/.exec(report.out);
});

test('the page shows the files of the example', () => {
  expect(blocks('ts').slice(0, 2)).toEqual([edited('peer.ts'), edited('adapter.ts')]);
});

test("the planted bug is shrunk, and located in the program's own file", () => {
  expect(report.code).toBe(1);
  expectExcerpt('docs/http.md', blocks('text')[0].trimEnd(), report.out);
  expect(report.out).toMatch(/sends AppendEntries .*\s+call server\.js:\d+ < replicate/);
  expect(report.out).toMatch(/acknowledges up to entry \d+ to n\d +onAppend server\.js/);
  expect(new Set(report.out.match(/[\w-]+\.\w+(?=:\d)/g))).toEqual(new Set(['server.js']));
});

test("the stepper shows an event's code and the program's variables", () => {
  const args = [MAIN, 'step', file, '--peer', 'peer.ts'];
  const [, cause] = /Cause +#(\d+)/.exec(report.out);
  const out = execFileSync(process.execPath, args, {
    cwd,
    input: `goto ${cause}\ncode\n`,
    encoding: 'utf8',
  });
  expect(out).toMatch(/> +180 +log\.splice/);
  expect(out).toMatch(/D n\d\.state\.log\.1:/);
});

test('after a repair, the suggested campaign keeps the size of the cluster', async () => {
  const { out, err } = await raftSim(projectWith('express-repaired'), 'replay', join(cwd, file));
  expect(out + err).toMatch(/fuzz .*--servers 3\s/);
});

describeInBrowser('the page of a program', () => {
  test('repeats its run', async () => {
    await raftSim(cwd, 'explore', file, '-o', 'page.html');
    const browser = await launchBrowser();
    try {
      const tab = await browser.newPage();
      await tab.goto(pathToFileURL(join(cwd, 'page.html')).href + '#tab=what-if');
      expect(await tab.textContent('.replay:not(.checking)')).toBe('✓ replay verified');
    } finally {
      await browser.close();
    }
  });
});

test('a stall names the line that does nothing', async () => {
  const folder = projectWith(
    'express-stall',
    WITHOUT_EXPRESS,
    ['2 * count > peers.length + 1', 'count > peers.length'],
    // Elections become rare, so that the stall has few events.
    ['ELECTION_MS * (1', 'ELECTION_MS * (term > 5 ? 20 : 1) * (1'],
  );
  // In this run, a server stays down and refuses requests.
  const saved = resolve('test/guests/runs/stall-with-a-lost-server.json');
  const { out } = await raftSim(folder, 'replay', saved);
  expect(out).toMatch(/receives ConnectionRefused from n1/);
  expect(out).toMatch(/receives RequestVoteReply from n\d: sends nothing\s+requestVote server\.js/);
});

test('the example passes on every size', async () => {
  const seeds = `1..${sized(3)}`;
  expect(await raftSim('examples/express', 'fuzz', '--seeds', seeds)).toMatchObject({ code: 0 });
});
