import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, jest, test } from '@jest/globals';
import { fileOfRun, recordRun } from '../../../project/files/recorded-run.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import { parseSeed } from '../../../sim/random/choose.ts';
import { printScheduleFile } from '../../../sim/schedule/file/schedule-file.ts';
import { run } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';

test('a long replay shows the progress of both runs', async () => {
  let nowMs = 0;
  const clock = jest.spyOn(performance, 'now').mockImplementation(() => (nowMs += 5_000));
  const { err } = await run('replay', 'chaos:2').finally(() => clock.mockRestore());
  expect(err).toMatch(/replaying: 1,000 events in run 1 of 2$.*1,000 events in run 2 of 2$/ms);
});

describe('raft-sim replay of a file of an earlier release', () => {
  const fixture = (name: string): string =>
    join(import.meta.dirname, '../../../test/fixtures', name);

  test('still replays a timed run, and warns that the steps may differ', async () => {
    const { code, printed } = await run('replay', fixture('schedule-v2.json'));
    expect(code).toBe(0);
    expect(printed).not.toContain('3a7e1d2cfba199d0');
    expect(printed.replaceAll(/\s+/g, ' ')).toMatch(
      /reproduced, in other steps: it recorded a pass .* steps may differ/,
    );
  });

  test('repeats its decisions and its violation', async () => {
    const { code, printed } = await run('replay', fixture('schedule-v2-decisions.json'));
    expect(code).toBe(1);
    expect(printed).toMatch(/File +reproduced/);
  });
});

describe('raft-sim replay reports the recovery', () => {
  test('of a cluster that recovers without some servers', async () => {
    const { code, printed: out } = await run(
      'replay',
      '15',
      '--scenario',
      'chaos',
      '--servers',
      '3',
    );
    expect(code).toBe(0);
    expect(out).toMatch(/Recovery {3}recovered \(live: n\d, n\d; permanently failed: n\d\)/);
  });

  ciTest('of a cluster that is stuck because of its servers', async () => {
    const { code, printed: out } = await run('replay', '14', '--scenario', 'bug-vector-comparison');
    expect(code).toBe(1);
    expect(out).toMatch(/Recovery {3}stuck \(live: n\d, n\d, n\d; permanently failed: n\d, n\d\)/);
    expect(out.match(/n\d lost for good[;)]/g)).toHaveLength(2);
  });

  test('of a cluster whose configuration prevents recovery', async () => {
    const { peer, draw } = scenarioNamed('calm')!;
    const seed = parseSeed('1')!;
    const { config } = draw(seed, 3);
    const disk = { ...config.disk, writeMinUs: 400_000, writeMaxUs: 900_000 };
    const schedule = { scenario: 'calm', seed, faults: [], config: { ...config, disk } };
    const file = join(temporaryFolder(), 'slow.json');
    writeFileSync(file, printScheduleFile(fileOfRun(peer, schedule, recordRun(peer, schedule))));
    const { code, printed: out } = await run('replay', file);
    expect(code).toBe(0);
    expect(out.replaceAll(/\s+/g, ' ')).toContain(
      'legitimately stuck, as the minimum election timeout of 150000 us is too short',
    );
    expect(out).toContain('(live: n1, n2, n3; permanently failed: none)');
  });
});
