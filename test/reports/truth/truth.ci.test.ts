/** A report blames only what it has proved, and lists only what has happened. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { Project } from '../../../cli/watch/testing.ts';
import { conflictOf } from '../../../record/cause/conflict.ts';
import { OF_PURE_TEMPLATE } from '../../../tools/mutants/designs.ts';
import { editedTemplate } from '../../edited-peers.ts';
import { optionsOf } from '../../http/programs.ts';
import { recordSaved } from '../expect-report.ts';
import { Team } from '../../stored-failures/team.ts';
import { runProgramAlone } from '../../program.ts';
import { runInFolder } from '../../command-in-folder.ts';

const read = (name) => readFileSync(`test/reports/truth/${name}`, 'utf8');

/** Returns the report of a campaign on the project's adapter.js. */
async function reportOf(files, options) {
  const project = new Project({
    ...files,
    'peer.js': `import { hostRaft } from 'raft-sim/host';
      export default await hostRaft({ entry: new URL('./adapter.js', import.meta.url), ...${JSON.stringify(options)} });`,
  });
  const { code, out, err } = await runInFolder(
    'fuzz peer.js --jobs 1 --servers 3 --seeds 1..20'.split(' '),
    project,
  );
  expect(code).toBe(1);
  return err + out;
}

const ofOneFile = (bug) =>
  reportOf(
    {
      'raft.js': read('one-file.js'),
      'adapter.js': `import { bootWith } from './raft.js'; export default bootWith('${bug}');`,
    },
    { files: 'kill' },
  );

test('a history ends a step at the call in which its server was killed', async () => {
  expect(await ofOneFile('two saves')).toMatch(
    /(?:creates|writes) next \(interrupted\).*\n +#\d+ +n\d +is killed/,
  );
});

test('shrinking to two servers adds no advice about a design', async () => {
  const report = await ofOneFile('counts itself twice');
  expect(report).toContain('while 1 of 2 disks held it');
  expect(report).not.toContain('commitQuorum');
});

test('a leader is not blamed for an acknowledgement that the adapter cannot read', async () => {
  const files = {
    'zero-raft.js': read('zero-raft.js').replace('matchIndex: index }', 'matchIndex: index + 1 }'),
    'adapter.js': read('zero-adapter.js'),
  };
  const report = await reportOf(files, { showsLog: true });
  expect(report).toContain('VIOLATION of Match Truth');
  expect(report).not.toContain('Cause');
});

test('a commit that its check has accepted is not the cause of a later violation', () => {
  const peer = editedTemplate(...OF_PURE_TEMPLATE['commit-by-vote'], [
    'leaderCommit, matchIndex)',
    'leaderCommit, state.log.length)',
  ]);
  expect(conflictOf(recordSaved(peer, 'accepted-commit')).misstep).toBeNull();
});

test("a program's original run is explained before it is shrunk", async () => {
  const options = optionsOf({ server: [['votedFor === null && ', '']] });
  expect(await reportOf({}, options)).toMatch(
    /until then, look at .*server\.js:\d[^]*^VIOLATION .*\n {2}Violation .*\n(?: {13}.*\n){0,2} {2}Look at .*server\.js:\d/m,
  );
});

test('a stall names the function that handles what repeats, and lists its servers once', async () => {
  const { out } = await new Team('badHint', runProgramAlone).run('fuzz');
  expect(out).toMatch(/Repeats .* as in (#\d+) .* \1 n\d [^#]* \w+ raft\.mjs:\d+.* In the end:/);
  expect(out).not.toContain(', last index');
});
