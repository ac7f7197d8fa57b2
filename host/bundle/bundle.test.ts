import { expect, test } from '@jest/globals';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { bundleGuest } from './bundle.ts';

const folder = temporaryFolder();

/** Bundles an adapter that imports `module.cjs`, and returns the result of its `body`. */
async function evaluate(commonJs: string, body: string): Promise<unknown> {
  const entry = join(folder, 'guest.ts');
  writeFileSync(join(folder, 'module.cjs'), commonJs);
  const imports = "import 'events'; import module from './module.cjs';";
  writeFileSync(entry, `${imports} export default () => { ${body} }`);
  const exports = {} as { boot(): unknown };
  const define = (factory: (exports: object) => void): void => factory(exports);
  const raftSim = { define, watchModule: () => undefined };
  runInNewContext((await bundleGuest(entry, {})).guest.text, { raftSim });
  return exports.boot();
}

test('an ES module throws if it writes to a frozen object', async () => {
  const frozen = '"use strict"; module.exports = Object.freeze({ term: 1 });';
  await expect(evaluate(frozen, 'module.term = 2;')).rejects.toThrow('read only property');
});

test('a CommonJS module may create a global variable by assignment', async () => {
  expect(await evaluate('term = 3; exports.term = term;', 'return module.term;')).toBe(3);
});
