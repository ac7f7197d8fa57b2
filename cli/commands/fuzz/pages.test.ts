import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import type { CampaignReport } from '../../../project/config/reporter.ts';
import { run, type Outcome } from '../../../test/command-line.ts';
import { decodeRun } from '../../../explorer/decode.ts';
import { HOSTILE } from '../../../explorer/testing.ts';
import { fuzzReportIndex } from './pages.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';

const directory = temporaryFolder();

function fuzz(report: string, ...args: readonly string[]): Promise<Outcome> {
  const options = ['--jobs', '1', '--failures', join(directory, 'failures'), '--report', report];
  return run('fuzz', ...options, ...args);
}

function payloadIn(path: string): string {
  return / id="run">([^<]*)</.exec(readFileSync(path, 'utf8'))![1]!;
}

describe('raft-sim fuzz --report', () => {
  ciTest('writes the failure as found and shrunk, its schedules and an index', async () => {
    const report = join(directory, 'found');
    const { code, out } = await fuzz(
      report,
      '--scenario',
      'canary',
      '--seeds',
      '1..5',
      '--verbose',
    );
    expect(code).toBe(1);
    const file = String.raw`\S+/vote-once-[0-9a-f]{16}\.json`;
    expect(out).toMatch(new RegExp(`Step +.* step ${file} --at-cause\n`));
    expect(out).toMatch(new RegExp(`Inspect +.* replay ${file} --break-at-cause\n`));
    expect(out).toMatch(new RegExp(`Explore +.* explore ${file}\n`));
    expect(out).toMatch(/Pages +\S+index\.html,\s+1\s+failure/);
    const names = readdirSync(report).sort();
    const name = names.find((each) => each.endsWith('.shrunk.html'))!.replace('.shrunk.html', '');
    expect(name).toMatch(/^vote-once-[0-9a-f]{16}$/);
    expect(names).toEqual(
      ['html', 'json', 'shrunk.html', 'shrunk.json']
        .map((end) => `${name}.${end}`)
        .toSpliced(0, 0, 'index.html'),
    );
    const found = await decodeRun(payloadIn(join(report, `${name}.html`)));
    const small = await decodeRun(payloadIn(join(report, `${name}.shrunk.html`)));
    expect(found).toMatchObject({ scenario: 'canary', seed: '2', length: 187 });
    expect(small.violation?.property).toBe(found.violation?.property);
    expect(small.length).toBeLessThan(found.length / 5);
    expect(small.story.map(({ event }) => event)).toContain(small.conflict?.cause);
    const index = readFileSync(join(report, 'index.html'), 'utf8');
    for (const each of names.filter((other) => other !== 'index.html')) {
      expect(index).toContain(`<a href="${each}">`);
    }
    expect(index).toContain('seed canary:2');
    const shrunk = join(report, `${name}.shrunk.json`);
    for (const command of [
      `replay ${shrunk} --trace`,
      `step ${shrunk} --at-cause`,
      `save ${shrunk} --as`,
    ])
      expect(index).toContain(command);
    expect(index).toContain('becomes candidate in');
    expect(index).not.toContain('<script');
    // The directory holds everything that a replay needs.
    const replayed = await run('replay', join(report, `${name}.shrunk.json`));
    expect(replayed.out).toContain('VIOLATION of Vote Once');
  });

  ciTest('gives reporters the same counterexample', async () => {
    const report = join(directory, 'both');
    const failures = join(directory, 'beside');
    const json = join(directory, 'report.json');
    const where = ['--failures', failures, '--report', report, '--reporter', `json=${json}`];
    const junit = ['--reporter', `junit=${join(directory, 'report.xml')}`];
    await run('fuzz', '--scenario', 'canary', '--seeds', '1..5', ...where, ...junit);
    const name = readdirSync(report).find((each) => each.endsWith('.shrunk.json'))!;
    const text = readFileSync(join(report, name), 'utf8');
    expect(readFileSync(join(failures, name), 'utf8')).toBe(text);
    const { failures: told } = JSON.parse(readFileSync(json, 'utf8')) as CampaignReport;
    expect(told[0]!.shrunk).toMatchObject({
      decisions: 3,
      file: relative('.', join(failures, name)),
    });
  });

  ciTest('reports that nothing failed', async () => {
    const report = join(directory, 'passed');
    const { out } = await fuzz(report, '--scenario', 'calm', '--seeds', '1..1', '--servers', '3');
    expect(out).toContain('PASS');
    expect(readdirSync(report)).toEqual(['index.html']);
    const index = readFileSync(join(report, 'index.html'), 'utf8');
    expect(index).toContain('<p class="verdict good">PASS: no invariant was violated</p>');
  });

  test('rejects a file in place of a directory before it starts', async () => {
    const file = join(directory, 'file');
    writeFileSync(file, '');
    const { code, err } = await fuzz(file, '--scenario', 'canary', '--seeds', '1..5');
    expect(code).toBe(2);
    expect(err).toContain('--report: found');
  });

  test('escapes hostile text', () => {
    const entry = {
      property: HOSTILE,
      kind: 'local',
      message: HOSTILE,
      origin: HOSTILE,
      file: null,
      target: HOSTILE,
      found: null,
      shrunk: null,
      problem: HOSTILE,
    };
    const facts = [[HOSTILE, HOSTILE]] as const;
    const head = { title: HOSTILE, hasPassed: false, verdict: HOSTILE, facts };
    const index = fuzzReportIndex(head, [entry]);
    expect(index).not.toMatch(/<\/?script|<!--|\u202e|\0/);
    expect(index).toContain('&lt;/script&gt;&lt;script&gt;alert(1)');
  });
});
