import { dirname, join } from 'node:path';
import { writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { ciTest } from '../../test/tiered-test.ts';
import { bundleGuest } from './bundle.ts';
import { hostRaft } from '../host-raft.ts';
import { write } from '../realm/testing.ts';
import { hideWarnings } from '../../test/expected-warnings.ts';

hideWarnings('RAFT_SIM_STORES_NOTHING');

const filler = (bytes: number) => `globalThis.filler = '${'x'.repeat(bytes)}';`;
const BOOT =
  "export default () => ({ receive() {}, propose: () => false, show: () => ({ role: 'follower', term: 0 }) });";

function project(code: string, ownBytes = 10_000) {
  return write({
    'sim/adapter.ts': `${code}\n${filler(ownBytes)}\n${BOOT}`,
    'node_modules/@big/framework/index.js':
      "require('its-dependency'); exports.Logger = class {}; exports.mark = () => () => {};",
    'node_modules/its-dependency/index.js': filler(200_000),
    'node_modules/small/index.js': filler(1_000),
    'generated.js': filler(200_000),
  });
}

test('names the package whose dependencies dominate a start, with a stub that works', async () => {
  const entry = project(
    "import 'small'; import { Logger, type Level, mark as note } from '@big/framework'; note()(new Logger());",
  );
  const { note, bytes } = (await bundleGuest(entry, {})).weight;
  const [, key, stub] = /stubs: \{ '(.*?)'.*`(export .*)`$/.exec(note!)!;
  expect([key, bytes > 200_000]).toEqual(['@big/framework', true]);
  writeFileSync(join(dirname(entry), 'stub.js'), stub!);
  const { adapterTraits } = await hostRaft({ entry, stubs: { [key!]: './stub.js' } });
  expect(adapterTraits!.startBytes).toBeLessThan(20_000);
  expect(adapterTraits!.notes!.join()).not.toMatch(/Logger|note|@big/);
});

ciTest('names a file by its key, and the peer has the note', async () => {
  const { adapterTraits } = await hostRaft({ entry: project("import '../generated.js';") });
  expect(adapterTraits!.notes!.at(-1)).toContain("{ '../generated.js': false }");
});

test('does not name the package that holds the Raft', async () => {
  const { weight } = await bundleGuest(project("import '@big/framework';", 100), {});
  expect(weight.note).toBeNull();
});
