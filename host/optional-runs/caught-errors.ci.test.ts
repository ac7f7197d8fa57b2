/** A failed trial run lists the errors that were caught, without those of modules that try a feature as they load. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeFiles } from '../../test/write-files.ts';
import { hostRaft } from '../index.ts';

const SHAPES = 'test/source-lines/shapes';
const trying = (text) => `try { throw new Error('${text}'); } catch {}\n`;

/** Hosts a Raft that never commits, whose module and whose election each catch an error. */
async function caughtBy(options, more = {}) {
  const files = Object.fromEntries(
    ['raft.js', 'adapter.js', 'program.js', 'server.js'].map((name) => [
      name,
      readFileSync(join(SHAPES, name), 'utf8'),
    ]),
  );
  files['raft.js'] = `import './probe.cjs';\n${trying('in a module')}${files['raft.js']}`.replace(
    'this.term++;',
    `$&\n${trying('in an election')}`,
  );
  const folder = writeFiles(temporaryFolder(), {
    ...files,
    'probe.cjs': trying('in CommonJS'),
    ...more,
  });
  const peer = await hostRaft({ ...options, entry: join(folder, options.entry) });
  return peer.adapterTraits.failedTrial.caught().map(({ text }) => text.replace(/ \(.*/, ''));
}

test.each([
  ['a class', { entry: 'adapter.js', files: 'kill' }],
  ['a program', { entry: 'program.js', main: './server.js' }],
])('%s that has started has only the later errors', async (_, options) => {
  expect(await caughtBy(options)).toEqual(['in an election']);
});

test('a class that never starts has those of its modules too', async () => {
  const adapter = "import './raft.js'; export default () => new Promise(() => {});";
  expect(await caughtBy({ entry: 'adapter.js', files: 'kill' }, { 'adapter.js': adapter })).toEqual(
    ['in CommonJS', 'in a module'],
  );
});

test('a program that listens and then fails in its main file has that error', async () => {
  const server =
    readFileSync(join(SHAPES, 'server.js'), 'utf8').replace('await raft.start();', '') +
    trying('in the start');
  await expect(
    caughtBy({ entry: 'program.js', main: './server.js' }, { 'server.js': server }),
  ).rejects.toThrow(/caught the error in/);
});

test('a mistake in the wiring omits what the imports of a program catch', async () => {
  const server = readFileSync(join(SHAPES, 'server.js'), 'utf8').replace('await raft.start();', '');
  const options = { entry: 'program.js', main: './server.js' };
  const { code, message } = await caughtBy(options, { 'server.js': server }).catch(
    (error) => error,
  );
  expect([code, message]).toEqual([
    'E_USAGE',
    expect.not.stringMatching(/in CommonJS|in a module/),
  ]);
});
