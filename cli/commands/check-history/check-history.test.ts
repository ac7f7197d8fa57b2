import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { run } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';

const folder = temporaryFolder();

/** A JSON history: client, operation and result. `undefined` means that it never completed. */
function historyOf(
  events: readonly (readonly [process: number, type: string, f: string, value?: unknown])[],
): string {
  const path = join(folder, 'history.jsonl');
  const lines = events.map(([process, type, f, value]) =>
    JSON.stringify({ process, type, f, value }),
  );
  writeFileSync(path, lines.join('\n'));
  return path;
}

test('accepts a linearizable history (exit code 0)', async () => {
  const path = historyOf([
    [1, 'invoke', 'write', 1],
    [2, 'invoke', 'read'],
    [2, 'ok', 'read', 1],
    [1, 'info', 'write', 1],
  ]);
  const { code, out } = await run('check-history', path);
  expect(out.split('\n')).toEqual([
    '  History    2 operations of 2 clients',
    '  Verdict    LINEARIZABLE',
  ]);
  expect(code).toBe(0);
});

test('reports and draws a non-linearizable history (exit code 1)', async () => {
  const html = join(folder, 'history.html');
  const path = historyOf([
    [1, 'invoke', 'write', '<b>'],
    [1, 'ok', 'write', '<b>'],
    [2, 'invoke', 'read'],
    [2, 'ok', 'read', null],
  ]);
  const { code, out } = await run('check-history', path, '--html', html);
  expect(out).toContain('Client 2 read nothing, although write "<b>" had ended before.');
  expect(code).toBe(1);
  const page = readFileSync(html, 'utf8');
  expect(page).toContain('write &quot;&lt;b&gt;&quot;</text>');
  expect(page.match(/<rect class="bad"/g)).toHaveLength(1);
});

test('stops a check that exceeds its limit (exit code 5)', async () => {
  const events = Array.from({ length: 2_000 }, () => [
    [1, 'invoke', 'write', 7] as const,
    [1, 'ok', 'write', 7] as const,
  ]);
  const { code, out } = await run('check-history', historyOf(events.flat()), '--steps', '1');
  expect(out).toContain('UNKNOWN after 1,024 steps; --steps allows more');
  expect(code).toBe(5);
});
