import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import type { CampaignReport, ReportedFailure } from '../../project/config/reporter.ts';
import { run, type Outcome } from '../../test/command-line.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { formatAnnotation, formatJobSummary } from '../output/github.ts';
import { formatJunit } from '../output/junit.ts';
import { Reporters } from './reporters.ts';
import { ciTest } from '../../test/tiered-test.ts';

const folder = temporaryFolder();
const path = (name: string): string => join(folder, name);
const CANARY = ['fuzz', '--scenario', 'canary@uniform', '--seeds', '1..30'];

let ended: Outcome;
let report: CampaignReport;

beforeAll(async () => {
  const reporters = [`json=${path('r.json')}`, `junit=${path('r.xml')}`];
  const options = reporters.flatMap((each) => ['--reporter', each]);
  ended = await run(...CANARY, '--failures', folder, ...options);
  report = JSON.parse(readFileSync(path('r.json'), 'utf8')) as CampaignReport;
});

test('json has everything, and the terminal only the verdict and the files', () => {
  expect(ended.err).toContain(`violated an invariant; see ${path('r.json')}, ${path('r.xml')}`);
  expect([ended.code, ended.out]).toEqual([1, '']);
  expect(report).toMatchObject({
    format: 'raft-sim/report',
    formatVersion: 6,
    scenario: 'canary@uniform',
    verdict: 'failed',
    exitCode: 1,
  });
  const [failure] = report.failures;
  expect(failure).toMatchObject({ property: 'Vote Once', kind: 'local', regression: null });
  expect(failure!.shrunk!.decisions).toBeLessThan(6);
  expect(failure!.shrunk!.story.join('\n')).toContain('election timer fires');
});

/** Validates files against a schema, in a separate process because the library is an ES module. */
const VALIDATE = `
import { readFileSync } from 'node:fs';
import { XmlDocument, XsdValidator } from 'libxml2-wasm';
const [schema, ...files] = process.argv.slice(1);
const validator = XsdValidator.fromDoc(XmlDocument.fromString(readFileSync(schema, 'utf8')));
for (const file of files) validator.validate(XmlDocument.fromString(readFileSync(file, 'utf8')));`;

ciTest.each(['JUnit.xsd', 'jenkins-junit.xsd'])(
  'junit conforms to %s for any text from a peer',
  (name) => {
    const hostile = { ...report.failures[0]!, message: 'a <b> & "c" \u0000\u001B[31m \uD800 ]]>' };
    const undecided = {
      ...report,
      verdict: 'limited',
      failures: [],
      problems: ['seed 3: <too long>'],
    };
    const others = { hostile: { ...report, failures: [hostile] }, undecided };
    const files = Object.entries(others).map(([each, data]) => {
      writeFileSync(path(`${each}.xml`), formatJunit(data as CampaignReport, new Date(0)));
      return path(`${each}.xml`);
    });
    const schema = resolve('node_modules/mocha-junit-reporter/test/resources', name);
    const valid = [path('r.xml'), ...files].map((file) => {
      if (name !== 'JUnit.xsd') return file;
      // This edition of Ant's schema has no skipped tests. Everything else must still fit it.
      const xml = readFileSync(file, 'utf8').replaceAll(
        /<skipped>.*?<\/skipped>| skipped="\d+"/gs,
        '',
      );
      writeFileSync(`${file}.ant`, xml);
      return `${file}.ant`;
    });
    const args = ['--input-type=module', '--eval', VALIDATE, schema, ...valid];
    expect(execFileSync(process.execPath, args, { encoding: 'utf8' })).toBe('');
    writeFileSync(path('bad.xml'), '<testsuites><testcase/></testsuites>');
    const bad = [...args, path('bad.xml')];
    expect(() => execFileSync(process.execPath, bad, { stdio: 'pipe' })).toThrow('testcase');
  },
);

test.each(['1', '1..2'])(
  'the lab has a test case for each of its tests: seeds %s',
  async (seeds) => {
    const file = path(`lab-${seeds}.json`);
    const { code } = await run('lab', '2A', '--seeds', seeds, '--reporter', `json=${file}`);
    const lab = JSON.parse(readFileSync(file, 'utf8')) as CampaignReport;
    const names = ['TestInitialElection2A', 'TestReElection2A', 'TestManyElections2A'];
    expect(lab.checks.map(({ name }) => name)).toEqual(names);
    expect([code, lab.verdict, lab.seeds]).toEqual([
      0,
      'passed',
      { first: '1', last: seeds.at(-1) },
    ]);
    expect(formatJunit(lab, new Date(0))).toContain('<testcase name="TestReElection2A"');
  },
);

describe('github', () => {
  const failure: ReportedFailure = {
    ...({} as ReportedFailure),
    property: 'Vote: Once, 100%',
    message: 'two\nlines, 50%',
    seed: '7',
    regression: null,
  };

  test('writes annotations in the syntax of GitHub Actions', () => {
    expect(formatAnnotation(failure, 'chaos')).toBe(
      '::error title=Vote%3A Once%2C 100%25 (seed chaos%3A7)::two%0Alines, 50%25',
    );
  });

  test('places an annotation at the suspect, if that is in the repository', () => {
    const at = (file: string) => formatAnnotation({ ...failure, suspect: { file, line: 35 } });
    expect(at('a,b/store.ts')).toMatch(/^::error file=a%2Cb\/store\.ts,line=35,title=/);
    expect(at(resolve('store.ts'))).toMatch(/^::error file=store\.ts,line=35,title=/);
    expect(at(resolve('../library.go'))).toMatch(/^::error title=/);
  });

  test('summarises with the counterexample and its diagram, and no text escapes its block', () => {
    const [first] = report.failures;
    const shrunk = { ...first!.shrunk!, story: ['```', '# not a heading'] };
    const summary = formatJobSummary({
      ...report,
      failures: [{ ...first!, message: '<img> `x`', shrunk }],
    });
    expect(summary).toContain('```mermaid\nsequenceDiagram');
    expect(summary).toContain('````text\n```\n# not a heading\n````');
    expect(summary).toContain('\\<img\\> \\`x\\`');
    expect(summary).toContain('-- replay ');
  });
});

describe('the choice of reporters', () => {
  const terminal = {
    printed: [] as string[],
    out: (line: string): void => void terminal.printed.push(line),
    err: (line: string): void => void terminal.printed.push(line),
    style: (_: string, text: string): string => text,
    data: (text: string): void => void terminal.printed.push(text),
    styleErr: (_: string, text: string): string => text,
  };
  const { GITHUB_ACTIONS } = process.env;
  beforeEach(() => {
    terminal.printed.length = 0;
  });
  afterEach(() => {
    if (GITHUB_ACTIONS === undefined) delete process.env['GITHUB_ACTIONS'];
    else process.env['GITHUB_ACTIONS'] = GITHUB_ACTIONS;
  });

  test('includes github by default only in GitHub Actions', async () => {
    process.env['GITHUB_ACTIONS'] = 'true';
    await new Reporters(terminal).end(report);
    expect(terminal.printed[0]).toMatch(/^::error title=Vote Once/);
    delete process.env['GITHUB_ACTIONS'];
    terminal.printed.length = 0;
    await new Reporters(terminal).end(report);
    expect(terminal.printed).toEqual([]);
  });

  test('reports a failing reporter, and still calls the others', async () => {
    const heard: string[] = [];
    const broken = { onEnd: () => Promise.reject(new Error('no route to host')) };
    const mine = { onEnd: ({ title }: CampaignReport): void => void heard.push(title) };
    expect(await new Reporters(terminal, ['console', broken, mine]).end(report)).toBe(false);
    expect(terminal.printed).toEqual(['raft-sim: a reporter failed: Error: no route to host']);
    expect(heard).toEqual([report.title]);
  });

  test.each([
    ['xml', 'expected one of console, json, junit, github, lcov'],
    ['junit=/proc/nowhere/x.xml', '--reporter'],
  ])('%s is rejected before anything is run', async (reporter, words) => {
    const { code, err } = await run(...CANARY, '--reporter', reporter);
    expect([code, err]).toEqual([2, expect.stringContaining(words)]);
  });
});
