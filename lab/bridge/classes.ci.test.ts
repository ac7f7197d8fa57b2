import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeTrailingEntries } from '../examples/testing/trailing-entries.ts';
import { runProgramAlone } from '../../test/program.ts';

test('fuzz raises no alarm for the complete class', async () => {
  const peer = resolve('lab/examples/complete/raft.ts');
  const args = ['fuzz', '--peer', peer, '--seeds', '1..4', '--jobs', '1'];
  const { out, code } = await runProgramAlone(args, { cwd: temporaryFolder() });
  expect(out).toContain('Scenario lab-3');
  expect(code).toBe(0);
});

test.each([
  ['has no kill', 'kill = undefined;'],
  [
    'ignores snapshots until its log is long',
    'snapshot(index, data) { if (index - this.log.lastIncludedIndex > 80) super.snapshot(index, data); }',
  ],
])('fuzz passes a class that %s', async (_, member) => {
  const cwd = temporaryFolder();
  const complete = JSON.stringify(resolve('lab/examples/complete/raft.ts'));
  const text = `import { Raft } from ${complete};\nexport default class extends Raft { ${member} }`;
  writeFileSync(join(cwd, 'peer.ts'), text);
  const args = ['fuzz', '--peer', 'peer.ts', '--runs', '4', '--jobs', '1', '--no-shrink'];
  const { out, code } = await runProgramAlone(args, { cwd });
  expect({ out, code }).toMatchObject({ code: 0 });
});

test('a report names the lines of a class whose snapshot has a statement but ignores its data', async () => {
  const cwd = temporaryFolder();
  const complete = JSON.stringify(resolve('lab/examples/complete/raft.ts'));
  const text = `import { Raft } from ${complete};
      export default class extends Raft {
        snapshot(index, data) { this.asked = index; }
        start(command) { return { ...super.start(command), index: 0 }; }
      }`;
  writeFileSync(join(cwd, 'peer.ts'), text);
  const args = ['fuzz', '--peer', 'peer.ts', '--runs', '4', '--jobs', '1', '--no-shrink'];
  const { out } = await runProgramAlone(args, { cwd });
  expect(out).toContain('VIOLATION of Start Index');
  expect(out).not.toContain('Source lines may be missing');
});

describe('a class that keeps entries behind its snapshot', () => {
  /** Returns the exit code, the warnings, and the gaps of the pass that concern the log. */
  async function fuzz(peer, runs) {
    const args = ['fuzz', '--peer', peer, '--runs', runs, '--jobs', '1'];
    const { code, out, err } = await runProgramAlone(args, { cwd: temporaryFolder() });
    const gaps = out.replaceAll(/\s+/g, ' ').match(/Leader Completeness|Trimmed Log/g) ?? [];
    return [code, ...(err.match(/^warning: .*/gm) ?? []), ...gaps];
  }

  test('passes with two warnings if no trial shows its log trimmed', async () => {
    expect(await fuzz(writeTrailingEntries(temporaryFolder(), 'index - 64'), '4')).toEqual([
      0,
      expect.stringMatching(/cannot check Leader Completeness.*: Snapshot did not trim the log/),
      expect.stringContaining('Snapshot did not make the stored state smaller'),
      'Leader Completeness',
      'Trimmed Log',
    ]);
  });

  test('passes with a warning if two fields may be the start of its log', async () => {
    // No trial has a follower that is a little behind, and so none makes this leader keep an entry.
    const cut =
      'Math.min(index, ...(this.leadership?.matchIndex ?? []).filter((m) => m > 0 && index - m < 20))';
    expect(await fuzz(writeTrailingEntries(temporaryFolder(), cut), '3')).toEqual([
      0,
      expect.stringMatching(/cannot check .*: both log.snapshotIndex and log.lastIncludedIndex/),
      'Leader Completeness',
    ]);
  });

  test('loses no check if it trims up to its previous snapshot', async () => {
    const path = writeTrailingEntries(temporaryFolder(), 'this.log.snapshotIndex');
    expect(await fuzz(path, '1')).toEqual([0]);
  });

  test('is incomplete, but loses no check, until it writes its snapshot method', async () => {
    const path = writeTrailingEntries(temporaryFolder(), '0');
    const text = readFileSync(path, 'utf8');
    writeFileSync(path, text.replace(/(?<=snapshot: Uint8Array\): void \{)[^]*?\n {2}\}/, '}'));
    expect(await fuzz(path, '1')).toEqual([6]);
  });
});

test('a passing replay says that a class which persists nothing was never restarted', async () => {
  const args = ['replay', '1', '--peer', resolve('lab/examples/figure-2-raft.ts')];
  const { out } = await runProgramAlone(args, { cwd: temporaryFolder() });
  expect(out).toMatch(/PASS[^]*Not tested persistence/);
});

test('fuzz finds and shrinks the mistake of a class that persists nothing', async () => {
  const cwd = temporaryFolder();
  const peer = ['--peer', resolve('lab/examples/figure-2-raft.ts')];
  // A solution without persistence gets crashes only if this check is disabled by name.
  const crashes = ['--without', 'Restart Truth'];
  const found = await runProgramAlone(
    ['fuzz', ...peer, ...crashes, '--servers', '3', '--jobs', '1'],
    { cwd },
  );
  expect(found.out).toMatch(/VIOLATION of [^]*n\d (?:crashes|CRASHES)/);
  const shrunk = join(cwd, 'failures/.shrunk');
  const replayed = await runProgramAlone(
    ['replay', join(shrunk, readdirSync(shrunk)[0]!), ...peer],
    { cwd },
  );
  expect([found.code, replayed.code]).toEqual([1, 1]);
});
