import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { run, type Outcome } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { createRaftPeer } from '../../../raft/index.ts';
import { buildCounterexample } from '../../../record/counterexample/counterexample.ts';
import { decided, TWO_VOTES } from '../../../record/counterexample/testing.ts';
import { toMarkdown } from './shrink.ts';
import { ciTest } from '../../../test/tiered-test.ts';

function runLine(line: string): Promise<Outcome> {
  return run(...line.split(' '));
}

const directory = temporaryFolder();

describe('raft-sim shrink', () => {
  ciTest('shrinks a failing seed and writes a file that replays', async () => {
    const file = join(directory, 'seed', 'small.json');
    const { code, out } = await run('shrink', '11', '--scenario', 'canary', '--output', file);
    expect(code).toBe(0);
    expect(out).toContain('VIOLATION of Vote Once in seed canary:11');
    expect(out).toMatch(
      /Before +2,716 events; as decisions: [0-9,]+ decisions, 5 servers, [0-9]+ crash/,
    );
    expect(out).toMatch(/After +3 decisions, 2 servers, 0 crashes/);
    expect(out).toMatch(/leaving out any one decision loses the\s+violation/);
    expect(out).toContain('Violation  n1 voted for n2 in term 1 after it had voted for n1.');
    const again = await run('replay', file);
    expect(again.code).toBe(1);
    expect(again.out).toContain('reproduced');
  });

  ciTest('shrinks to an end-to-end violation on request', async () => {
    const file = join(directory, 'seed', 'end-to-end.json');
    const line = `shrink 2 --scenario canary --runs 600 --end-to-end --output ${file}`;
    const { code, out } = await runLine(line);
    expect(code).toBe(0);
    expect(out).toContain('VIOLATION of Election Safety in seed canary:2');
    const again = await run('replay', file);
    expect(again.out).toContain('VIOLATION of Election Safety (end-to-end)');
    expect(again.out).toContain('reproduced');
  });

  ciTest('accepts a failure file, and writes the result next to it', async () => {
    const failures = join(directory, 'failures');
    // Stands in for a file written by `fuzz`, whose worker threads do not run under Jest.
    const source = join(failures, 'vote-once.json');
    await run('shrink', '2', '--scenario', 'canary', '--runs', '1', '--output', source);
    const name = readdirSync(failures)[0]!;
    const { code } = await run('shrink', join(failures, name));
    expect(code).toBe(0);
    expect(readdirSync(failures).toSorted()).toEqual(
      [name, name.replace('.json', '.shrunk.json')].toSorted(),
    );
    // Shrinks the result once more; the path stays the same.
    const small = join(failures, name.replace('.json', '.shrunk.json'));
    const text = readFileSync(small, 'utf8');
    expect((await run('shrink', small)).code).toBe(0);
    expect(readFileSync(small, 'utf8')).toBe(text);
    expect(readdirSync(failures)).toHaveLength(2);
  });

  ciTest('reports that the budget ran out', async () => {
    const file = join(directory, 'budget.json');
    const { code, out } = await runLine(`shrink 2 --scenario canary --runs 5 --output ${file}`);
    expect(code).toBe(0);
    expect(out).toContain('not finished: raise --runs');
    expect(existsSync(file)).toBe(true);
  });

  test('rejects a passing run and invalid arguments', async () => {
    const file = join(directory, 'none.json');
    expect(await run('shrink', '1', '--output', file)).toMatchObject({
      code: 2,
      err: expect.stringContaining('a run that violates no invariant'),
    });
    expect(existsSync(file)).toBe(false);
    expect((await run('shrink', '007')).code).toBe(2);
    expect((await run('shrink', '1', '--runs', '0')).code).toBe(2);
    expect((await run('shrink', join(directory, 'missing.json'))).code).toBe(3);
    writeFileSync(file, '{"format": "raft-sim/schedule"');
    expect((await run('shrink', file)).code).toBe(3);
    expect((await run('shrink', file, '--servers', '3')).code).toBe(2);
  });

  test('reports a distinct error if the result cannot be written', async () => {
    const blocked = join(directory, 'file');
    writeFileSync(blocked, '');
    const { code, err } = await runLine(
      `shrink 11 --scenario canary --output ${join(blocked, 'x.json')}`,
    );
    expect(err).toContain('E_WRITE');
    expect(code).toBe(2);
  });

  ciTest('never replaces a smaller result of the same violation', async () => {
    const file = join(directory, 'kept.json');
    const told = ['shrink', '2', '--scenario', 'canary', '--output', file];
    await run(...told);
    const small = readFileSync(file, 'utf8');
    const { code, out } = await run(...told, '--runs', '1');
    expect(readFileSync(file, 'utf8')).toBe(small);
    expect(code).toBe(0);
    expect(out).toMatch(/After +3 decisions[^]*Kept +the result of an earlier shrink/);
    // For a different violation, the requested file is written.
    const other = ['shrink', '2', '--scenario', 'bug-double-vote', '--output', file, '--runs', '1'];
    expect((await run(...other)).out).not.toContain('Kept');
    expect(readFileSync(file, 'utf8')).toContain('"scenario": "bug-double-vote"');
  });

  ciTest('writes the counterexample as Markdown, but never overwrites a schedule', async () => {
    const file = join(directory, 'told.json');
    const story = join(directory, 'told.md');
    const told = ['shrink', '2', '--scenario', 'canary', '--runs', '300', '--output', file];
    const { code } = await run(...told, '--markdown', story);
    expect(code).toBe(0);
    const text = readFileSync(story, 'utf8');
    expect(text).toMatch(/^## Vote Once is broken\n\n```mermaid\nsequenceDiagram\n/);
    expect(text).toContain('#5: n1 voted for n2');
    for (const bad of [file, directory]) {
      const refused = await run(...told, '--markdown', bad);
      expect(refused.code).toBe(2);
      expect(refused.err).toContain('--markdown');
    }
    expect((await run('replay', file)).out).toContain('reproduced');
  });

  ciTest('resumes only from an earlier result of the same failure', async () => {
    const file = join(directory, 'resumed.json');
    const told = ['shrink', '2', '--scenario', 'canary', '--output', file];
    await run(...told, '--runs', '2');
    const before = (JSON.parse(readFileSync(file, 'utf8')) as { decisions: unknown[] }).decisions;
    const { code, out } = await run(...told, '--resume');
    expect(code).toBe(0);
    expect(before.length).toBeGreaterThan(3);
    expect(out).toMatch(/After +3 decisions/);
    const other = ['shrink', '2', '--scenario', 'bug-double-vote', '--output', file, '--resume'];
    const refused = await run(...other);
    expect(refused.code).toBe(2);
    expect(refused.err).toContain('a run of scenario canary');
  });
});

test('the Markdown heading keeps the name of a check as text', () => {
  const story = buildCounterexample(createRaftPeer({ mayVoteFor: () => true }), decided(TWO_VOTES));
  const violation = { ...story.header.violation!, property: `Rule <u id="mark">'a', b: c</u>` };
  const [heading] = toMarkdown({ ...story, header: { ...story.header, violation } }, '').split(
    '\n',
  );
  expect(heading).toBe(`## Rule \\<u id="mark"\\>'a', b: c\\</u\\> is broken`);
});
