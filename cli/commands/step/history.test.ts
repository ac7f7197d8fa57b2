import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import { Session } from '../../../debugger/session.ts';
import { Stepper } from '../../../debugger/stepper/stepper.ts';
import { drawn } from '../../../record/testing.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { readCommands } from './step.ts';
import { historyFile, appendHistory, MAX_HISTORY_LINES, readHistory } from './history.ts';
import { leading } from '../../../test/tier.ts';
import { ciTest } from '../../../test/tiered-test.ts';

test('is stored in the standard location of the platform', () => {
  const home = { HOME: '/home/ann' };
  expect(historyFile(home, 'linux')).toBe('/home/ann/.local/state/raft-sim/step-history');
  const moved = { ...home, XDG_STATE_HOME: '/state' };
  expect(historyFile(moved, 'darwin')).toBe('/state/raft-sim/step-history');
  expect(historyFile({ ...home, XDG_STATE_HOME: 'state' }, 'linux')).toContain('/home/ann/');
  expect(historyFile({ LOCALAPPDATA: '/c/Local' }, 'win32')).toBe('/c/Local/raft-sim/step-history');
  expect(historyFile({}, 'linux')).toBeNull();
});

test('keeps the newest lines, without duplicates or control sequences', () => {
  const path = join(temporaryFolder(), 'state', 'raft-sim', 'step-history');
  expect(readHistory(path)).toEqual([]);
  for (const line of ['n', 'log', 'n', 'why n1.term', 'log']) appendHistory(path, line);
  expect(readHistory(path)).toEqual(['log', 'why n1.term', 'n']);
  const many = Array.from({ length: MAX_HISTORY_LINES + 5 }, (_, i) => `g ${i}`);
  writeFileSync(path, `${many.join('\n')}\n`);
  appendHistory(path, 'q');
  expect(readHistory(path)).toHaveLength(MAX_HISTORY_LINES);
  expect(readHistory(path).slice(0, 2)).toEqual(['q', many.at(-1)]);
  writeFileSync(path, 'n\n\u{1b}]0;owned\u{7}\n');
  expect(readHistory(path)).toEqual(['n']);
});

test('an unwritable location does not end the session', () => {
  const path = join(temporaryFolder(), 'a-file', 'step-history');
  writeFileSync(dirname(path), '');
  expect(() => appendHistory(path, 'n')).not.toThrow();
  expect(readHistory(path)).toEqual([]);
});

ciTest.each(leading([true, false], 1))(
  'is written only in interactive sessions: %s',
  async (isPerson) => {
    const history = join(temporaryFolder(), 'step-history');
    mkdirSync(dirname(history), { recursive: true });
    const { peer, schedule } = drawn('calm', 1, 3);
    const out: string[] = [];
    const terminal = {
      out: (line: string) => void out.push(line),
      data: () => undefined,
      err: () => undefined,
      style: (_: string, text: string) => text,
      styleErr: (_: string, text: string) => text,
    };
    const io = {
      out: (line: string) => void out.push(line),
      save: () => '',
      export: () => '',
      exportFormats: [],
      width: 80,
    };
    const screen = isPerson ? new PassThrough() : null;
    const stream = Readable.from(['bogus\n', 'n\n', '\n', 'q\n']);
    const code = await readCommands(terminal, new Stepper(new Session(peer, schedule), io), {
      stream,
      screen,
      history,
    });
    expect(out.join('\n')).toContain('#1 ');
    expect(code).toBe(isPerson ? ExitCode.Pass : ExitCode.Usage);
    expect(statSync(history, { throwIfNoEntry: false }) !== undefined).toBe(isPerson);
    if (isPerson) expect(readFileSync(history, 'utf8')).toBe('bogus\nn\nq\n');
  },
);
