/** Text from a peer or an invariant stays text in every report. */
import { execFileSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { expect, test } from '@jest/globals';
import type { CampaignReport } from '../../project/config/reporter.ts';
import { run } from '../../test/command-line.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { appendSummary, formatAnnotation, formatJobSummary } from './github.ts';
import { formatJunit } from './junit.ts';
import { createTerminal } from './terminal.ts';

const SIGNS = `<b>"R&D;" &nbsp; &lt; &#60; ]]> ~~old~~ \u{1f600}`;
const LINES = `${SIGNS}\r\n::notice::two\n\n\t- three ##[group]four`;
const MIB = 1024 * 1024;

const stored = JSON.parse(
  readFileSync('test/compatibility/stored/0.3.0/report.json', 'utf8'),
) as CampaignReport;

function reportWith(name: string, text: string): CampaignReport {
  const shrunk = { file: '', decisions: 1, servers: 1, story: [text], diagram: text };
  const failure = {
    ...stored.failures[0]!,
    property: name,
    message: text,
    statement: text,
    shrunk,
  };
  return { ...stored, title: name, peer: { name }, failures: [failure], problems: [text] };
}

/** Prints the values of XPath expressions, in another process because the library is an ES module. */
const EVALUATE = `
import { readFileSync } from 'node:fs';
import { XmlDocument } from 'libxml2-wasm';
const document = XmlDocument.fromString(readFileSync(0, 'utf8'));
console.log(JSON.stringify(process.argv.slice(1).map((path) => document.get(path).content)));`;

ciTest('an XML parser reads back from JUnit what went in', () => {
  const input = formatJunit(reportWith(SIGNS, LINES), new Date(0));
  const paths = ['//failure/../@name', '//failure/@type', '//failure/@message', '//failure'];
  const args = ['--input-type=module', '--eval', EVALUATE, ...paths];
  const found: unknown = JSON.parse(execFileSync(process.execPath, args, { input }).toString());
  expect(found).toEqual([SIGNS, SIGNS, LINES, expect.stringContaining(`\n${LINES}\n${LINES} [`)]);
});

test('a job summary escapes markup, and keeps a statement in its quotation', () => {
  const escaped = String.raw`\<b\>"R\&D;" \&nbsp; \&lt; \&\#60; \]\]\> \~\~old\~\~ ` + '\u{1f600}';
  const lines = formatJobSummary(reportWith(SIGNS, LINES)).split('\n');
  expect(lines[0]).toBe(`### ❌ raft-sim: ${escaped}`);
  expect(lines[4]).toContain(String.raw`> ${escaped} :\:notice::two - three \#\#\[group\]four \[`);
});

test('a job summary stays under 1 MiB, with what the step has already written', () => {
  const long = reportWith('name', 'état '.repeat(250_000));
  const report = { ...long, problems: Array.from({ length: 300 }, () => 'é'.repeat(4_000)) };
  const path = join(temporaryFolder(), 'summary.md');
  writeFileSync(path, 'x'.repeat(700_000));
  expect(appendSummary(report, path)).toBeNull();
  expect(statSync(path).size).toBeLessThan(MIB);
  const text = readFileSync(path, 'utf8').slice(700_000);
  expect(text).toContain('(1,246,000 characters omitted)');
  expect(text).toMatch(/Some of this summary is omitted.*\n\n\d+ runs/);
  writeFileSync(path, 'x'.repeat(MIB - 10));
  expect(appendSummary(report, path)).toContain('it is full');
});

test('only our own annotations are workflow commands', () => {
  const stream = new PassThrough({ encoding: 'utf8' });
  const terminal = createTerminal({ stdout: stream as never, stderr: stream as never });
  terminal.out(LINES);
  terminal.err('  ::error::x');
  terminal.data(formatAnnotation(reportWith(SIGNS, LINES).failures[0]!));
  const lines = String(stream.read()).split(/[\r\n]/);
  expect(lines.filter((line) => /^\s*::|##\[/.test(line))).toEqual([
    expect.stringMatching(/^::error title=[^#]*#60.*%0D%0A::notice::two.* ##\\u\{5b\}group\]four$/),
  ]);
});

test('--reporter NAME=FILE writes the file for the console and GitHub too', async () => {
  const [text, summary] = ['out.txt', 'summary.md'].map((name) => join(temporaryFolder(), name));
  const lab = ['lab', 'TestInitialElection2A', '--reporter', `console=${text}`];
  const { code, out, err } = await run(...lab, '--reporter', `github=${summary}`);
  expect([code, out, err]).toEqual([
    0,
    '',
    `raft-sim: PASS: every run passed; see ${text}, ${summary}`,
  ]);
  expect(readFileSync(text!, 'utf8')).toContain('Passed');
  expect(readFileSync(summary!, 'utf8')).toMatch(/^### ✅ raft-sim: /);
  expect((await run(...lab, '--reporter', `json=${text}`)).err).toContain('another file for each');
});
