/** The report of a failure: the shrunk counterexample, its file and the commands that open it. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, jest, test } from '@jest/globals';
import { run, type Outcome } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { withoutSpeed } from '../../../test/timeless.ts';
import { invocation } from '../../output/format.ts';
import { Shrinker } from './shrinker.ts';

let folder: string;
beforeEach(() => {
  folder = temporaryFolder();
});

function fuzz(...args: readonly string[]): Promise<Outcome> {
  const canary = ['--scenario', 'canary@macros', '--servers', '3', '--seeds', '3'];
  return run('fuzz', ...canary, '--failures', folder, '--regressions', temporaryFolder(), ...args);
}

/** The arguments of the command in the row with this label. */
function commandIn(out: string, label: string): string[] {
  const row = out.split('\n').find((line) => line.startsWith(`  ${label.padEnd(11)}`))!;
  return row.split(`${invocation()} `)[1]!.split(' ');
}

function labelsIn(out: string) {
  return out.match(
    /(?<=^ {0,2})(?:VIOLATION|Violation|Rule|Cause|History|Shrunk|Not shrunk|Counterexample|The shrunk run)\b/gm,
  );
}

function wideLines(out: string): string[] {
  return out
    .split('\n')
    .filter((line) => line.length > 100 && !line.includes(folder) && !line.includes(invocation()));
}

test('shows the shrunk counterexample, and its commands open that run', async () => {
  const { code, out } = await fuzz();
  expect(out.trimEnd().split('\n').length).toBeLessThanOrEqual(30);
  expect(out).toMatch(/^VIOLATION .*\n {2}Violation {2}n\d voted for n\d in term 1 after/m);
  expect(labelsIn(out)).toEqual(['VIOLATION', 'Violation', 'Rule', 'Cause', 'History', 'Shrunk']);
  expect(code).toBe(1);
  expect(out).toMatch(/^Shrunk from \d+ events to 3 steps on 2 servers:\n(?: .*\n){4}$/m);
  expect(out).not.toMatch(/^ {2}Events/m);
  // A random walk has no clock.
  expect(out).not.toMatch(/into the run|cluster time|times real time/);
  expect(wideLines(out)).toEqual([]);

  const [name, ...others] = readdirSync(folder).filter((each) => !each.startsWith('.'));
  expect([name, others]).toEqual([expect.stringMatching(/^vote-once-[0-9a-f]{16}\.json$/), []]);
  expect(commandIn(out, 'Replay')).toEqual(['replay', join(folder, '.shrunk', name!)]);
  expect(commandIn(out, 'Original')[1]).toBe(join(folder, name!));
  const replayed = await run(...commandIn(out, 'Replay'));
  expect(replayed.code).toBe(1);
  for (const report of [out, replayed.out])
    expect(commandIn(report, 'Explore')).toEqual(['explore', join(folder, '.shrunk', name!)]);
});

test('--verbose prints every step, and more commands', async () => {
  const { out } = await fuzz('--verbose');
  const name = readdirSync(folder).find((each) => !each.startsWith('.'));
  expect(commandIn(out, 'Original')).toEqual(['replay', join(folder, name!)]);
  for (const label of ['Replay', 'Step', 'Inspect', 'Explore', 'Save']) {
    expect(commandIn(out, label)[1]).toBe(join(folder, '.shrunk', name!));
  }
  const replayed = await run(...commandIn(out, 'Replay'));
  expect([replayed.code, replayed.out]).toEqual([
    1,
    expect.stringContaining(/^Counterexample for .*\n +(Violation .*)/m.exec(out)![1]!),
  ]);
  const saved = await run(...commandIn(out, 'Save'), '--directory', join(folder, 'saved'));
  expect(saved.code).toBe(0);
});

ciTest('prints the same when the shrunk file already exists', async () => {
  const [first, second] = [await fuzz(), await fuzz()];
  expect(withoutSpeed(second.out)).toBe(withoutSpeed(first.out));
});

test('--verbose adds the last events, and --no-shrink keeps the original run', async () => {
  const { code, out } = await fuzz('--verbose', '--no-shrink');
  expect(code).toBe(1);
  expect(out).toMatch(/^ {2}Events .*\n(?: {13}.*\n)* {4}#\d+ /m);
  expect(out).toContain('Not shrunk --no-shrink was given');
  expect(commandIn(out, 'Replay')).toEqual(commandIn(out, 'Original'));
  expect(readdirSync(folder)).toHaveLength(1);
  expect(wideLines(out)).toEqual([]);
});

test('still reports the violation if shrinking fails', async () => {
  writeFileSync(join(folder, '.shrunk'), 'a file');
  const { code, out } = await fuzz();
  expect(code).toBe(1);
  expect(out).toMatch(/^ {2}Not shrunk \S/m);
  expect(out).toMatch(/^History/m);
  expect(out).toContain('VIOLATED: 1 run violated');
  expect(commandIn(out, 'Replay')[1]).toMatch(/vote-once-\w+\.json$/);
});

test.each([
  ['succeeds', false, 'Shrunk'],
  ['fails', true, 'Not shrunk'],
])('a slow shrink that %s leaves one report', async (_, fails, last) => {
  if (fails) writeFileSync(join(folder, '.shrunk'), 'a file');
  const isSlow = jest.spyOn(Shrinker.prototype, 'isSlow', 'get').mockReturnValue(true);
  const { out } = await fuzz().finally(() => isSlow.mockRestore());
  expect(labelsIn(out)).toEqual(['VIOLATION', 'Violation', 'Rule', 'Cause', 'History', last]);
});

test('a campaign that goes on announces the check, and tells the violation in its report', async () => {
  const { out } = await fuzz('--max-failures', '2');
  expect(labelsIn(out).slice(0, 4)).toEqual(['VIOLATION', 'Counterexample', 'Violation', 'Rule']);
  expect(out).toMatch(/^Counterexample for seed \S+ \(Vote Once\)$/m);
});

test('both violations are told if the shrunk run violates another check', async () => {
  const { shrinkForConsole } = Shrinker.prototype;
  const spy = jest.spyOn(Shrinker.prototype, 'shrinkForConsole');
  spy.mockImplementation(async function (report) {
    const shrunk = await shrinkForConsole.call(this, report);
    const { header } = shrunk.story;
    const violation = { ...header.violation, property: 'Other', message: 'It broke.' };
    return { ...shrunk, story: { ...shrunk.story, header: { ...header, violation } } };
  });
  const { out } = await fuzz().finally(() => spy.mockRestore());
  expect(out).toMatch(
    /^VIOLATION of Vote Once .*\n {2}Violation .* it had voted.*\nThe shrunk run violates Other instead:\n {2}Violation {2}It broke\.$/m,
  );
});
