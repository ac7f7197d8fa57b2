import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { Launch } from './debuggee.ts';

test('the VS Code extension describes the options that the adapter accepts', () => {
  const { required, properties } = Launch.toJSONSchema();
  const manifest: unknown = JSON.parse(readFileSync('cli/servers/vscode/package.json', 'utf8'));
  expect(manifest).toHaveProperty('contributes.debuggers.0.configurationAttributes.launch', {
    required,
    properties,
  });
});

test('the manual has a launch.json that the adapter accepts', () => {
  const [, text] = /```json\n([^`]*)```/.exec(readFileSync('docs/debugging.md', 'utf8'))!;
  const { configurations } = JSON.parse(text!) as { configurations: Record<string, unknown>[] };
  expect(configurations).not.toHaveLength(0);
  for (const { type, request, name: _name, ...options } of configurations) {
    expect([type, request, Launch.parse(options)]).toEqual(['raft-sim', 'launch', options]);
  }
});
