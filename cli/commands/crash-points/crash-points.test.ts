import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { run, type Outcome } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { sized } from '../../../test/tier.ts';
import { withoutSpeed } from '../../../test/timeless.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

const directory = temporaryFolder();
const POINTS = sized(15);

function crash(line: string): Promise<Outcome> {
  return run('crash-points', ...line.split(' '), '--failures', directory, '--jobs', '1');
}

describe('raft-sim crash-points', () => {
  ciTest('reports the number of crash points and passes for correct servers', async () => {
    const { code, out } = await crash('1 --scenario calm --servers 3 --decisions 60');
    expect(out).toContain('Crash points of seed calm:1, scenario calm: 60 decisions, 3 servers');
    expect(out).toMatch(/Points +[0-9]+ ways to crash, [0-9]+ of them different; all tried/);
    expect(out).toMatch(/Runs +[0-9]+ with [0-9,]+ events/);
    expect(out).toMatch(/Failures +none/);
    expect(code).toBe(0);
  });

  ciTest('shows a failure, whose file replays and shrinks', async () => {
    const found = await crash(
      '1 --scenario bug-early-ack --servers 3 --decisions 150 --end-to-end',
    );
    expect(found.code).toBe(1);
    const unwrapped = found.out.replaceAll(/\s+/g, ' ');
    expect(unwrapped).toMatch(
      /VIOLATION of .* Violation .* Rule .* Crash after decision [0-9]+, n[1-3] crashes/,
    );
    expect(unwrapped).toContain('--max-failures was reached');
    const file = join(directory, readdirSync(directory)[0]!);
    expect(found.out).toContain(`replay ${file}`);
    const again = await run('replay', file);
    expect(again).toMatchObject({ code: 1, out: expect.stringContaining('reproduced') });
    const small = join(directory, 'small.json');
    const shrunk = await run('shrink', file, '--runs', '200', '--output', small);
    expect(shrunk.code).toBe(0);
    const twice = await crash(`${small} --limit 5`);
    expect(twice.out.replaceAll(/\s+/g, ' ')).toMatch(
      /Original +the run violates .* without an inserted crash/,
    );
    expect(twice.code).toBe(1);
  });

  ciTest('truncates a long run, and reports that', async () => {
    const { code, out } = await crash('1 --scenario chaos --servers 3 --decisions 300 --limit 10');
    expect(out.replaceAll(/\s+/g, ' ')).toContain(
      'of them different; --limit leaves 10, spread evenly; 10 tried Runs',
    );
    expect(code).toBe(0);
  });

  test('a result of an earlier release merges with a negative count of events, and does not pass', async () => {
    const folder = temporaryFolder();
    await run('crash-points', 'calm:1', '--limit', '1', '--decisions', '20', '--results', folder);
    const path = join(
      folder,
      readdirSync(folder).find((name) => name.endsWith('.journal')),
    );
    const result = JSON.parse(readFileSync(path, 'utf8'));
    const engine = { ...result.engine, version: '0.15.0' };
    writeFileSync(
      path,
      JSON.stringify({ ...result, engine, done: { ...result.done, events: -2597 } }),
    );
    const { code, out } = await run('merge', folder);
    expect([code, out]).toEqual([6, expect.stringMatching(/Runs +[0-9]+ with 0 events/)]);
  });

  test('rejects invalid arguments', async () => {
    for (const line of ['007', '1 --limit 0', '1 --decisions x', 'x.json --servers 3']) {
      expect({ line, ...(await crash(line)) }).toMatchObject({ line, code: 2, out: '' });
    }
    expect((await crash(join(directory, 'missing.json'))).code).toBe(3);
  });

  ciTest('counts the points and runs of a correct peer', async () => {
    const { out } = await crash('1 --scenario chaos --servers 3 --decisions 200');
    expect(out).toMatch(/202 ways to crash, 139 .*961 with 136,266 events.*Failures +none/s);
  });

  ciTest('gives the same result with several workers', async () => {
    const line = `2 --scenario chaos --servers 3 --decisions 200 --limit ${POINTS}`;
    const [one, two] = await Promise.all([
      crash(line),
      runInFolder(['crash-points', ...line.split(' '), '--jobs', '2']),
    ]);
    const reports = [one, two].map(({ out }) => withoutSpeed(out).trim());
    expect(reports[0]).toContain('Failures');
    expect(reports[1]).toBe(reports[0]);
  });
});
