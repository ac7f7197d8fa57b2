import { resolve } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { errorOf } from '../../test/error-of.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeFiles } from '../../test/write-files.ts';
import { commandLines } from './commands.ts';
import { checkFailureOptions } from './failure-file.ts';

test.each([
  ['mine/raft.ts', '--peer'],
  ['mine/raft-sim.config.ts', '--config'],
])('the printed command loads %s with %s', (path, option) => {
  expect(commandLines({ name: 'mine', file: resolve(path) }, null, { file: 'a.json' })).toEqual([
    `  Step       npm run -s raft-sim -- step a.json ${option} ${path}`,
  ]);
});

const ROOT = process.cwd();
afterEach(() => process.chdir(ROOT));

const VIOLATION = { property: 'Vote Once' };
const textOf = (file, violation, targets) =>
  commandLines({ name: 'mine', file }, violation, targets)
    .join(' ')
    .replaceAll(/ *npm run -s raft-sim --/g, ':')
    .trim()
    .replaceAll(/ {2,}/g, '; ');

test.each([
  [
    VIOLATION,
    { file: 'a.json', seed: ['chaos:7'] },
    'Replay: replay a.json; Original: replay chaos:7; Explore: explore a.json',
  ],
  [null, { file: null, seed: ['chaos:7'] }, 'Replay: replay chaos:7'],
])('the commands for %j and %j', (violation, targets, text) => {
  expect(textOf(undefined, violation, targets)).toBe(text);
});

test('an unknown module gets a placeholder, which is explained only if there is a command', () => {
  expect(textOf('FILE', VIOLATION, { file: null })).toBe('');
  expect(textOf('FILE', VIOLATION, { file: 'a.json' })).toBe(
    'Replay: replay a.json --peer FILE#EXPORT; Explore: explore a.json --peer FILE#EXPORT FILE#EXPORT is the module that exports this very peer, "mine". The option peerModule has it printed here.',
  );
});

test.each([
  ['ts', 'peer.ts', false, '--peer peer.ts --no-config'],
  ['cjs', 'peer.ts', false, '--peer peer.ts --no-config'],
  ['ts', undefined, false, '--no-config'],
  ['ts', 'peer.ts', true, '--peer peer.ts'],
  ['ts', 'other.config.ts', false, '--config other.config.ts'],
])(
  'a command ignores raft-sim.config.%s for %s unless the run needs it: %p',
  (ending, module, needsConfig, options) => {
    process.chdir(writeFiles(temporaryFolder(), { [`raft-sim.config.${ending}`]: '' }));
    expect(
      [VIOLATION, null].map((violation) =>
        textOf(module, violation, { file: 'a.json', needsConfig }),
      ),
    ).toEqual([
      `Replay: replay a.json ${options}; Explore: explore a.json ${options}`,
      `Step: step a.json ${options}`,
    ]);
  },
);

test.each(['failures', 'peerModule'])('the option %s must be text', (path) => {
  expect(errorOf(() => checkFailureOptions('runs', { [path]: true }))).toMatchObject({
    code: 'E_USAGE',
    path,
  });
});

test.each([
  ['.', 'First; cd packages/raft; '],
  ['packages/raft', ''],
  ['packages/other', ''],
])('if a script of packages/raft was started in %s, the commands begin with %j', (start, text) => {
  process.chdir(writeFiles(temporaryFolder(), { 'packages/raft/package.json': {} }));
  jest.replaceProperty(process, 'env', { INIT_CWD: resolve(start) });
  process.chdir('packages/raft');
  expect(textOf(undefined, VIOLATION, { file: 'a.json' })).toBe(
    `${text}Replay: replay a.json; Explore: explore a.json`,
  );
});
