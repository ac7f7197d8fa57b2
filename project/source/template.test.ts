import { copyFileSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { wasmPeer } from '../../host/wasm/wasm-peer.ts';
import { hostedCode, hostedKeys } from '../../lib/hosted-code.ts';
import { resolvePeer } from '../../scenarios/resolve-subject.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeFiles } from '../../test/write-files.ts';
import { findTemplateRaft } from './template.ts';

const ORIGINAL = 'examples/class/raft.ts';
const [source, python] = [ORIGINAL, 'examples/python/raft.py'].map((path) =>
  readFileSync(path, 'utf8'),
);
const directory = writeFiles(temporaryFolder(), {
  'formatted.mts': source.replaceAll("'", '"').replaceAll(';\n', '\r\n'),
  'edited.ts': source.replace('EVERY = 20', 'EVERY = 21'),
  'windows.py': python.replaceAll('\n', '\r\n'),
  'indented.py': python.replace('\n    ', '\n'),
});

/** The name of the copy in the code of a peer that hosts `code`. */
function copyIn(code) {
  const adapterTraits = {};
  hostedKeys.set(adapterTraits, 'mine');
  hostedCode.set('mine', code);
  try {
    return basename(findTemplateRaft({ name: 'mine', adapterTraits }) ?? 'none');
  } finally {
    hostedCode.delete('mine');
  }
}

test("a reformatted copy is still the template's, but an edited one and the original are not", () => {
  const others = [resolve(ORIGINAL), join(directory, 'edited.ts')];
  expect(copyIn({ files: () => [...others, join(directory, 'formatted.mts')] })).toBe(
    'formatted.mts',
  );
  expect(copyIn({ files: () => others })).toBe('none');
});

test('a WebAssembly module is noticed through a wrapper of its peer', async () => {
  const module = join(directory, 'raft.wasm');
  copyFileSync('cli/templates/wasm/raft.wasm', module);
  const peer = resolvePeer(await wasmPeer({ module }), 'test');
  expect(basename(findTemplateRaft(peer))).toBe('raft.wasm');
});

test.each([
  ['windows.py', 'windows.py'],
  ['indented.py', 'none'],
])('the copy in the program %s is %s', (name, expected) => {
  expect(copyIn({ command: ['python3', name], directory })).toBe(expected);
});
