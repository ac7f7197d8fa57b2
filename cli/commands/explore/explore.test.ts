import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { decodeRun } from '../../../explorer/decode.ts';
import type { RunData } from '../../../explorer/data/run-data.ts';
import { run } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';

const directory = temporaryFolder();

function runIn(path: string): Promise<RunData> {
  const html = readFileSync(path, 'utf8');
  return decodeRun(/ id="run">([^<]*)</.exec(html)![1]!);
}

describe('raft-sim explore', () => {
  const page = join(directory, 'two.html');

  let printed = { code: -1, out: '', err: '' };

  beforeAll(async () => {
    printed = await run('explore', '2', '--scenario', 'canary', '-o', page);
  });

  test('reports what it wrote', () => {
    const { code, out, err } = printed;
    expect(err).toBe('');
    expect(out).toContain('VIOLATION of Vote Once (local): scenario canary, 5 servers');
    expect(out).toMatch(/Violation +n4 voted for n1 in term 3/);
    expect(out).toMatch(/Events +187, 99 messages, 1\.137412s of cluster time/);
    expect(out).toMatch(/Page +\S+two\.html, \d+ kB/);
    expect(code).toBe(0);
  });

  test('writes the run of a seed', async () => {
    const data = await runIn(page);
    expect(data).toMatchObject({ scenario: 'canary', seed: '2', servers: 5, length: 187 });
    expect(data.violation).toMatchObject({ property: 'Vote Once', at: 186 });
  });

  test('opens at the cause and embeds the code by default', async () => {
    expect((await runIn(page)).opensAt).toBe('cause');
    expect(readFileSync(page, 'utf8')).toContain('id="engine">H4sI');
    const bare = join(directory, 'bare.html');
    const { out } = await run(
      'explore',
      '2',
      '--scenario',
      'canary',
      '--at-violation',
      '--no-code',
      '-o',
      bare,
    );
    expect(out).toMatch(/What if +recording only/);
    expect((await runIn(bare)).opensAt).toBe('detection');
    expect(readFileSync(bare, 'utf8')).toContain('without code."></script>');
  });

  test('prints how to reach the same position in other tools', async () => {
    const { commands } = await runIn(page);
    const target = 'canary:2';
    expect(commands.map(({ text }) => text.replace(/^.*?(?=step|replay)/, ''))).toEqual([
      `step ${target} --at {at}`,
      `replay ${target} --inspect-at {at}`,
      `replay ${target}`,
    ]);
    for (const { text } of commands) expect(text).not.toContain('undefined');
  });

  test('writes an identical file when repeated, and leaves no other files', async () => {
    const before = readFileSync(page);
    const place = join(directory, 'again');
    mkdirSync(place);
    await run('explore', '2', '--scenario', 'canary', '--output', join(place, 'two.html'));
    expect(readFileSync(join(place, 'two.html')).equals(before)).toBe(true);
    expect(readdirSync(place)).toEqual(['two.html']);
  });

  ciTest('writes the run of a schedule file under a separate name', async () => {
    const place = temporaryFolder();
    const failures = join(place, 'failures');
    await run(
      'shrink',
      '2',
      '--scenario',
      'canary',
      '--runs',
      '100',
      '--output',
      join(failures, 'x.json'),
    );
    const { cwd } = process;
    process.cwd = () => place;
    try {
      const { code, out } = await run(
        'explore',
        join(failures, 'x.json'),
        '-o',
        join(place, 'x.html'),
      );
      expect(out).toContain('VIOLATION of Vote Once');
      expect(code).toBe(0);
    } finally {
      process.cwd = cwd;
    }
    const data = await runIn(join(place, 'x.html'));
    expect(data.story[0]).toMatchObject({ step: '1', event: 0 });
    expect(data.timedFrom).toBe(data.length);
    expect(data.commands[0]!.text).toContain(`step ${join(failures, 'x.json')} --at {at}`);
  });

  ciTest('a file with a decision that does not apply opens with a note', async () => {
    const path = join(directory, 'changed.json');
    await run('shrink', '2', '--scenario', 'canary', '--runs', '1', '--output', path);
    const text = readFileSync(path, 'utf8');
    const broken = text.replace('"decisions": [', '"decisions": [{"do":"persist","node":1},');
    expect(broken).not.toBe(text);
    writeFileSync(path, broken);
    const output = join(directory, 'changed.html');
    const { code, out } = await run('explore', path, '-o', output);
    expect([code, out]).toEqual([0, expect.stringMatching(/Skipped +\d+ of \d+ decisions/)]);
    const lenient = await run('explore', path, '--lenient', '-o', output);
    expect(lenient.out).toMatch(/Skipped +\d+ of \d+ decisions, which no longer applied/);
    expect(readdirSync(directory)).toContain('changed.html');
  });

  test.each([
    [['nowhere.json'], 'E_FILE', 3],
    [['2', '--scenario', 'canary', '-o', directory], 'E_USAGE', 2],
    [['2', '--scenario', 'canary', '-o', ''], 'E_USAGE', 2],
    [['2', '--lenient'], 'E_USAGE', 2],
    [['2', '--scenario', 'canary', '-o', join(page, 'below.html')], 'E_WRITE', 2],
    [['1', '--scenario', 'calm', '--servers', '1', '--at-cause'], 'E_USAGE', 2],
    [['02'], 'E_USAGE', 2],
  ])('%j: %s', async (args, error, expected) => {
    const { code, err } = await run('explore', ...args);
    expect(err).toContain(error);
    expect(code).toBe(expected);
  });

  ciTest('does not overwrite its schedule', async () => {
    const path = join(directory, 'kept.json');
    await run('shrink', '2', '--scenario', 'canary', '--runs', '1', '--output', path);
    const before = readFileSync(path, 'utf8');
    const { code } = await run('explore', path, '-o', path);
    expect(code).toBe(2);
    expect(readFileSync(path, 'utf8')).toBe(before);
  });
});
