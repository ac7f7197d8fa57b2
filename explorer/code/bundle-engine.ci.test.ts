import { basename, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeFiles } from '../../test/write-files.ts';
import { bundleEngine } from './bundle-engine.ts';

test('a bundle names no folder of a CommonJS, lazy or asynchronous module', async () => {
  const folder = writeFiles(temporaryFolder(), {
    'config.mjs': `import old from './old.cjs';
      export default [old, import('./lazy.mjs'), import('./waiting.mjs')];`,
    'old.cjs': "module.exports = '../kept/as/written';",
    'lazy.mjs': 'export default Symbol();',
    'waiting.mjs': 'export default await Symbol();',
  });
  const { program } = await bundleEngine({ config: join(folder, 'config.mjs') });
  const kept = ['"old.cjs"(', '"lazy.mjs"(', '"waiting.mjs"(', '../kept/as/written'];
  expect([...kept, basename(folder)].filter((text) => program.includes(text))).toEqual(kept);
});
