import { cpSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { launch, Launch } from './debuggee.ts';

test('the VS Code extension describes the options that the adapter accepts', () => {
  const { required, properties } = Launch.toJSONSchema();
  const manifest: unknown = JSON.parse(readFileSync('cli/servers/vscode/package.json', 'utf8'));
  expect(manifest).toHaveProperty('contributes.debuggers.0.configurationAttributes.launch', {
    required,
    properties,
  });
});

test('the manual has a launch.json that the adapter accepts', () => {
  const text = readFileSync('examples/editors/launch.json', 'utf8');
  const { configurations } = JSON.parse(text) as { configurations: Record<string, unknown>[] };
  const ours = configurations.filter(({ type }) => type !== 'node');
  expect(ours).not.toHaveLength(0);
  for (const { type, request, name: _name, ...options } of ours) {
    expect([type, request, Launch.parse(options)]).toEqual(['raft-sim', 'launch', options]);
  }
});

test('a launch without a run opens the newest failure', async () => {
  const [root, cwd] = [process.cwd(), temporaryFolder()];
  const open = () => launch({ cwd }, { toPath: String, firstLine: 1 });
  try {
    await expect(open()).rejects.toThrow('there is no failure');
    cpSync(`${root}/docs/bugs/double-vote.json`, 'failures/vote-0123abcd.json');
    const [{ name }, [note]] = await open();
    expect([name, note]).toEqual(['vote-0123abcd', expect.stringContaining('newest failure')]);
  } finally {
    process.chdir(root);
  }
});
