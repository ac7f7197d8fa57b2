/**
 * `raft-sim fuzz --resume`: the journals and options it accepts.
 * campaign/kinds/fuzz/kill.ci.test.ts tests the results.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import type { FuzzState } from '../../../campaign/kinds/fuzz/fuzz.ts';
import { cutOff, edit, halfWay } from '../../../test/journals.ts';
import { runProgram } from '../../program.ts';
import type { Terminal } from '../../output/terminal.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';

let state: FuzzState;
beforeAll(async () => {
  state = await halfWay();
});

let directory: string;
let journal: string;
beforeEach(() => {
  directory = temporaryFolder();
  journal = cutOff(directory, state);
});

interface Outcome {
  readonly code: number;
  readonly err: string;
}

async function resume(...args: string[]): Promise<Outcome> {
  const err: string[] = [];
  const terminal: Terminal = {
    out: () => undefined,
    err: (line) => err.push(line),
    style: (_style, text) => text,
    data: () => undefined,
    styleErr: (_style, text) => text,
  };
  const code = await runProgram(terminal, ['fuzz', '--resume', ...args], {});
  return { code, err: err.join('\n') };
}

describe('a campaign cannot be resumed with different options (exit code 2)', () => {
  test.each([
    ['--scenario', 'chaos', '"canary"'],
    ['--servers', '3..5', '"3..4"'],
    ['--servers', '5', '"3..4"'],
    ['--seeds', '1..31', '"1..30"'],
    ['--seeds', '1..', '"1..30"'],
    ['--max-failures', '1', '"3"'],
    ['--failures', '/elsewhere', 'as in'],
  ])('%s %s', async (option, value, expected) => {
    const { code, err } = await resume(journal, option, value);
    expect(err).toContain(`${option}: found "${value}", expected `);
    expect(err).toContain(expected);
    expect(code).toBe(2);
  });

  test('rejects different regressions', async () => {
    const { code, err } = await resume(journal, '--servers', '3..4', '--seeds', '1..30');
    expect(err).toContain('does not hold the regressions that the campaign started with');
    expect(code).toBe(2);
  });
});

describe('a campaign that cannot be resumed says why', () => {
  test('no journal in the directory (exit code 3)', async () => {
    const { code, err } = await resume('--failures', join(directory, 'x'));
    expect(err).toContain('the journal of an interrupted campaign');
    expect(code).toBe(3);
  });

  test('several journals (exit code 2)', async () => {
    writeFileSync(join(directory, 'campaign-0.journal'), '{');
    const { code, err } = await resume('--failures', directory);
    expect(err).toContain('found 2 journals, expected one');
    expect(err).toContain(`${journal} (canary, seeds 1..8 done)`);
    expect(err).toContain('campaign-0.journal (E_TRUNCATED)');
    expect(code).toBe(2);
  });

  test('a later release (exit code 3)', async () => {
    edit(journal, ['engine', 'version'], '99.0.0');
    const { code, err } = await resume(journal);
    expect(err).toContain(`${journal}: at engine.version: found "99.0.0"`);
    expect(code).toBe(3);
  });

  test('runs with different results (exit code 4)', async () => {
    edit(journal, ['done', 'lastHash'], '0'.repeat(16));
    const { code, err } = await resume(journal);
    expect(err).toContain('of seed 8, expected 0000000000000000, as in the journal');
    expect(code).toBe(4);
  });
});
