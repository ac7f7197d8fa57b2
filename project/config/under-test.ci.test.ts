/** What the digests prove. The modules are loaded in another process, because Jest replaces `import`. */
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeFiles } from '../../test/write-files.ts';

const TSX = pathToFileURL(createRequire(resolve('package.json')).resolve('tsx')).href;
const urlOf = (path) => JSON.stringify(pathToFileURL(resolve(path)).href);

const SCRIPT = `
  import { transpileExport } from ${urlOf('project/config/load-peer.ts')};
  import { compareCode, loadedUnderTest, originOf, useSetup } from ${urlOf('project/config/under-test.ts')};
  const compare = (peer, version = '0.15.0') => compareCode({ peer, engine: { version } });
  async function load(path) {
    await useSetup({ config: null, isConfigNamed: false, peer: await transpileExport(path) });
    return originOf(loadedUnderTest());
  }
  const code = '0123456789abcdef';
  const found = { builtIn: compare({ name: 'raft' }), inTest: compare({ name: 'raft', code }) };
  const pure = await load('peer.mjs');
  Object.assign(found, {
    unedited: compare(pure),
    edited: compare({ ...pure, code }),
    otherPeer: compare({ name: 'other' }),
    noDigest: compare({ ...pure, code: undefined }),
    zeros: compare({ ...pure, code: '0'.repeat(16) }),
    ofConfiguration: compare({ ...pure, code, file: 'raft-sim.config.ts' }),
    earlierGo: compare({ ...pure, code, toolchain: 'go1.22' }),
    go: compare({ ...pure, code, toolchain: 'go1.22' }, '0.16.0'),
  });
  const hosted = await load('adapter.mjs');
  Object.assign(found, { adapter: compare(hosted), editedAdapter: compare({ ...hosted, code }) });
  console.log(JSON.stringify(found));`;

test('code has changed only if a digest of the Raft itself proves it', () => {
  const wasm = JSON.stringify(resolve('examples/wasm/votes-twice.wasm'));
  const cwd = writeFiles(temporaryFolder(), {
    'peer.mjs': "export { raft as default } from 'raft-sim';",
    'adapter.mjs': `import { wasmPeer } from 'raft-sim/host'; export default await wasmPeer({ module: ${wasm} });`,
    'main.mjs': SCRIPT,
  });
  const printed = execFileSync(process.execPath, ['--import', TSX, 'main.mjs'], { cwd });
  expect(JSON.parse(String(printed))).toEqual({
    builtIn: 'unknown',
    inTest: 'unknown',
    unedited: 'same',
    edited: 'changed',
    otherPeer: 'changed',
    noDigest: 'unknown',
    zeros: 'unknown',
    ofConfiguration: 'unknown',
    earlierGo: 'unknown',
    go: 'changed',
    adapter: 'unknown',
    editedAdapter: 'unknown',
  });
});
