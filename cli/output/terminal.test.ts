/** The output sent to terminals, files and pipes. */
import { PassThrough } from 'node:stream';
import { styleText } from 'node:util';
import { expect, test } from '@jest/globals';
import { invocation } from './format.ts';
import { streamWidth, createTerminal, fitLines } from './terminal.ts';

const HOSTILE = '\u{1b}]0;owned\u{7}\u{9b}31m\u{202e}txt.exe\r\u{1b}[8m';

function printedOn(isTTY: boolean, line: (styled: (text: string) => string) => string): string {
  const stream = Object.assign(new PassThrough(), { isTTY, getColorDepth: () => 4 });
  const streams = { stdout: stream, stderr: stream } as unknown as NodeJS.Process;
  const terminal = createTerminal(streams);
  terminal.out(line((text) => terminal.style('red', text)));
  return String(stream.read());
}

test('a terminal receives no control sequences except our styles', () => {
  const printed = printedOn(true, (red) => `a\tb ${red('bad')}\n${HOSTILE}`);
  // Colours may be off where the tests run.
  // oxlint-disable-next-line no-control-regex -- they are what must not get through
  const plain = printed.replaceAll(/\u{1b}\[(?:31|39)m/gu, '');
  expect(plain).toBe('a\tb bad\n\\u{1b}]0;owned\\u{7}\\u{9b}31m\\u{202e}txt.exe\\u{d}\\u{1b}[8m\n');
});

test('a pipe receives the text unchanged', () => {
  expect(printedOn(false, () => HOSTILE)).toBe(`${HOSTILE}\n`);
});

test.each([
  [true, 80, 80],
  [true, 0, Infinity],
  [false, 80, Infinity],
])('a stream that is a terminal: %s, of %d columns, takes lines of %d', (isTTY, columns, width) => {
  expect(streamWidth({ isTTY, columns })).toBe(width);
});

const EVENT =
  '#117       0.000118s  n2         heartbeat timer runs out                        | leader t3 vote n2 commit 1 last 4/3         -> n1,n3 append term 3, entries [t3 no-op, t3 c1.4], commit 1';

test('overflowing text continues below the last column', () => {
  const row = '  Property   In each term a server grants its vote to one candidate at most.';
  expect(fitLines(row, 60).split('\n')).toEqual([
    '  Property   In each term a server grants its vote to one',
    '             candidate at most.',
  ]);
  expect(fitLines('  Throughout crashes lose unfinished writes', 40)).toBe(
    '  Throughout crashes lose unfinished\n             writes',
  );
});

test.each([40, 80, 120, 200])('in %d columns no word of an event is broken or lost', (width) => {
  const lines = fitLines(EVENT, width).split('\n');
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(width);
  expect(lines.join(' ').split(/\s+/)).toEqual(EVENT.split(/\s+/));
});

test('styles do not count towards the width', () => {
  const red = (text: string): string => styleText('red', text, { validateStream: false });
  const line = `${red('VIOLATION')} of Vote Once`;
  expect(line.length).toBeGreaterThan(22);
  expect(fitLines(line, 22)).toBe(line);
  expect(fitLines(line, 18)).toBe(`${red('VIOLATION')} of Vote\n  Once`);
});

test('long words and commands are never split, so they can be copied', () => {
  const path = `failures/${'long-'.repeat(20)}.json`;
  expect(fitLines(`written to ${path}`, 40)).toContain(path);
  const command = `  Replay     ${invocation()} replay ${path} --trace`;
  expect(fitLines(command, 40)).toBe(command);
});
