/** The lines that the built package reports for one faulty reducer, in each of the forms of ./project. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { MAIN, PACKAGE } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const cwd = temporaryFolder();
const packaged = join(cwd, 'node_modules/packaged');
for (const folder of [cwd, packaged]) {
  cpSync('test/source-lines/project', folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module", "main": "peers.js" }');
}
symlinkSync(PACKAGE, join(cwd, 'node_modules/raft-sim'), 'junction');
// A file of a package counts only if it has Raft's names.
appendFileSync(join(packaged, 'core.js'), '// `vote` is votedFor.\n');
writeFileSync(join(cwd, 'packaged.js'), "export { wrapped } from 'packaged';");
writeFileSync(
  join(cwd, 'checks.js'),
  `import { appendFileSync } from 'node:fs';
  appendFileSync('loads.txt', 'test');
  test('safe', () => {});`,
);

/** Runs Node, and returns its output with single spaces between the words. */
function outputOf(...words: string[]): string {
  const { stdout, stderr } = spawnSync(process.execPath, words, { cwd, encoding: 'utf8' });
  expect(stdout).not.toContain('The inspector is still connected.');
  return (stdout + stderr).replaceAll(/\s+/g, ' ');
}

const ADVICE =
  'Source lines may be missing: no instrumented copy of the peer repeats the run. Export this very peer';

test.each(['wrapped', 'spied', 'unnamed', 'package'])(
  'a reducer is named, and neither its glue nor a discarded copy: %s',
  (form) => {
    const report = outputOf('script.js', form);
    expect(report).toContain('votes for itself campaign core.js:15 < reduce:11 < step glue.js:17');
    expect(report).toContain(
      'votes for n1 in term 1 onVote core.js:24 < reduce:11 < step glue.js:17',
    );
    expect(report).toContain('its vote for term 1 onVote core.js:26 < reduce:11 < step glue.js:17');
    expect(report).toContain('core.js:19 in isCurrent returned true');
  },
);

test.each(['drafted', 'cloned', 'instance', 'mutable'])('an assignment is named: %s', (form) => {
  const report = outputOf('script.js', form);
  expect(report).toContain('votes for itself change core.js:32 <');
  expect(report).toContain('votes for n1 in term 1 change core.js:31 <');
});

test('a restart names the function that lost the vote', () => {
  expect(outputOf('script.js', 'forgetful')).toContain(
    'with no vote reboot core.js:7 < init glue.js:13',
  );
});

test('a restart blames no helper for a value that none of them has changed', () => {
  expect(outputOf('script.js', 'restoring')).toContain('with no vote restore core.js:40 < init');
});

test('a change that a helper makes has the test of its caller', () => {
  expect(outputOf('script.js', 'delegating')).toMatch(/in withVote .* in isCurrent returned true/);
});

test('an exception has its callers', () => {
  expect(outputOf('script.js', 'throwing')).toMatch(
    /at core.js:19 in isCurrent: throws .* from core.js:24 in onVote from core.js:11 in reduce/,
  );
});

test('an export with the same hash but other views gives no lines', () => {
  const report = outputOf('script.js', 'changed');
  expect(report).toContain(ADVICE);
  expect(report).not.toMatch(/(?:core|glue)\.js/);
});

test('the running script is not loaded again, even if peerModule names it', () => {
  writeFileSync(join(cwd, 'loads.txt'), '');
  expect(outputOf('script.js', 'script')).toContain(ADVICE);
  expect(readFileSync(join(cwd, 'loads.txt'), 'utf8')).toBe('script\n');
});

test('a lab class has its lines', () => {
  const source = readFileSync('lab/examples/figure-2-raft.ts', 'utf8');
  writeFileSync(join(cwd, 'lab.ts'), source.replace('../api/api.ts', 'raft-sim/lab'));
  const line = source.split('this.term++')[0]!.split('\n').length;
  // This class stores nothing. The file disables that check, so it is restarted, and loses its log.
  const file = join(import.meta.dirname, 'lab-failure.json');
  const report = outputOf(MAIN, 'replay', file, '--peer', 'lab.ts');
  expect(report).toContain(`campaign lab.ts:${line} < electionLoop`);
});
