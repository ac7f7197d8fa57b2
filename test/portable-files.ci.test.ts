/** One failure has the same text and identity in every checkout, and its files hold no absolute path. */
import { readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { portableDigest } from '../campaign/engine/failure-log.ts';
import { projectWith } from './linked-project.ts';
import { PACKAGE } from './program.ts';
import { hasPython } from './python.ts';
import { runInFolder } from './command-in-folder.ts';

const throwing = (message) => `import { raft } from 'raft-sim';
const here = import.meta.filename;
export default { ...raft, name: 'mine', init() { throw new Error(${message}); } };`;

const PEERS = {
  'a message that is cut among its paths': {
    'peer.mjs': throwing('`no ${import.meta.url} ${(here + " ").repeat(200)}`'),
  },
  'the facts of a check': {
    'peer.mjs': `import { raft } from 'raft-sim';
export default { ...raft, name: 'mine', step: (_, state) => ({ state, effects: [{ type: import.meta.filename }] }) };`,
  },
  'a hosted class': {
    'adapter.mjs': `export default () => ({ show: () => ({ role: 'follower', term: 0 }), receive() {}, propose() {},
  start: setTimeout(() => { throw new Error('late'); }, 5) });`,
    'peer.mjs': `import { hostRaft } from 'raft-sim/host';
export default await hostRaft({ name: 'mine', entry: new URL('./adapter.mjs', import.meta.url) });`,
  },
  ...(hasPython && {
    'a traceback of Python': {
      'raft.py': 'import json\ninput()\njson.load(open(__file__))',
      'peer.mjs': `import { processPeer } from 'raft-sim/host';
export default processPeer({ command: ['python3', 'raft.py'], protocol: 2, directory: new URL('.', import.meta.url) });`,
    },
  }),
};

/** A project whose sources are in `folder`. */
function checkout(files, folder) {
  const placed = Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]);
  const root = realpathSync(projectWith(Object.fromEntries(placed)));
  return { root, cwd: join(root, folder) };
}

async function fuzz(cwd, ...options) {
  const campaign = ['fuzz', '--seeds', '1..2', '--servers', '3', '--jobs', '1', '--no-shrink'];
  const args = [...campaign, '--max-failures', '9', '--reporter', 'json=report.json', ...options];
  const { code, err } = await runInFolder(args, { cwd });
  expect(err).not.toContain('E_');
  return { code, ...JSON.parse(readFileSync(join(cwd, 'report.json'), 'utf8')) };
}

test.each(Object.entries(PEERS))('%s', async (_, files) => {
  const [{ root, cwd }, other] = [checkout(files, 'a b/\u00FC'), checkout(files, 'c')];
  const peer = ['--peer', join(cwd, 'peer.mjs')];
  const outputs = ['--failures', join(cwd, 'failures'), '--reporter', 'junit=report.xml'];
  const { failures, baseline } = await fuzz(cwd, ...peer, ...outputs);
  const saved = await runInFolder(['save', failures[0].file, '--as', 'x', ...peer], { cwd });
  expect(saved.code).toBe(0);
  const written = readdirSync(cwd, { recursive: true }).filter((name) => /\.\w+$/.test(name));
  expect(written).toEqual(expect.arrayContaining(['report.xml', failures[0].file]));
  for (const name of written) {
    const text = readFileSync(join(cwd, name), 'utf8');
    const found = [root, PACKAGE].find((it) => text.includes(it)) ?? /[ "]\/\S+\.py/.exec(text);
    expect([name, found]).toEqual([name, null]);
  }
  const again = await fuzz(other.cwd, '--peer', 'peer.mjs');
  expect(again.failures[0].message).toBe(failures[0].message);
  expect(again.baseline.identities[0].identity).toBe(baseline.identities[0].identity);
});

test('a baseline matches from another folder, and so does one whose identity has an absolute path', async () => {
  const { root, cwd } = checkout({ 'peer.mjs': throwing('`no ${here}`') }, 'src');
  const report = await fuzz(cwd, '--peer', 'peer.mjs');
  const path = join(cwd, 'peer.mjs').replaceAll(/\b[0-9a-f]{8}\b|[0-9]+/g, '#');
  const former = portableDigest(`Peer Contract: threw error=Error: no ${path} at peer.mjs:3:1`);
  const [counted] = report.baseline.identities;
  for (const identity of [counted.identity, former]) {
    const baseline = { ...report.baseline, identities: [{ ...counted, identity }] };
    writeFileSync(join(root, 'baseline.json'), JSON.stringify({ ...report, baseline }));
    const { known } = await fuzz(root, '--peer', 'src/peer.mjs', '--known', 'baseline.json');
    expect(known).toMatchObject([{ runs: 2 }]);
  }
});
